// Checks the GitHub workflows, and the examples in the docs, with actionlint.
import { readdirSync, readFileSync } from "node:fs";
import { createRequire } from "node:module";

const { createLinter } = createRequire(import.meta.url)("actionlint");
const lint = await createLinter();
const folder = new URL("../../.github/workflows/", import.meta.url);
// This build of actionlint is older than these runners, this permission and the context vars.
const NEWER = /^(label "(ubuntu-24\.04(-arm)?|macos-15)" is unknown|unknown permission scope "attestations"|undefined variable "vars")/;
const found = readdirSync(folder).flatMap((name) => lint(readFileSync(new URL(name, folder), "utf8"), `.github/workflows/${name}`));
const problems = found.filter(({ message }) => !NEWER.test(message));
for (const name of ["README.md", "docs/guide/pipelines.md"]) {
  const page = readFileSync(new URL(`../../${name}`, import.meta.url), "utf8");
  for (const [, example] of page.matchAll(/```yaml\n(.*?)```/gs)) problems.push(...lint(example, name));
}
for (const { file, line, column, message } of problems) console.error(`${file}:${line}:${column}: ${message}`);
process.exit(problems.length ? 1 : 0);
