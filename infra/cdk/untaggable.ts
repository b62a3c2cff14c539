// Prints the resource types whose L1 construct `Tags.of` does not reach. `make untaggable` writes them to
// functions/catalog/untaggable.txt, and `make cdk` fails when that file differs.
import * as cdk from "aws-cdk-lib";

/** An instance of an L1 construct. CDK names one missing property at a time, and a token stands for each. */
function instance(construct: any): cdk.CfnResource {
  const props: Record<string, unknown> = {};
  for (;;) {
    try {
      return new construct(stack, `Resource${count++}`, props);
    } catch (error) {
      const missing = /missing required property: (\w+)/.exec(String(error))?.[1];
      if (!missing || missing in props) throw error;
      props[missing] = /tags$/i.test(missing) ? cdk.Token.asAny(cdk.Aws.NO_VALUE) : cdk.Aws.NO_VALUE;
    }
  }
}

const stack = new cdk.Stack();
let count = 0;
const untaggable = new Set<string>();
for (const [, service] of Object.entries<any>(cdk).filter(([name]) => /^(aws|alexa)_/.test(name))) {
  for (const construct of Object.values<any>(service).filter((member) => member?.CFN_RESOURCE_TYPE_NAME)) {
    const resource = instance(construct);
    if (!cdk.TagManager.isTaggable(resource) && !cdk.TagManager.isTaggableV2(resource)) {
      untaggable.add(construct.CFN_RESOURCE_TYPE_NAME);
    }
  }
}
console.log([...untaggable].sort().join("\n"));
