// Checks infra/*.asl.json with AWS's language service for the Amazon States Language.
import { readdirSync, readFileSync } from "node:fs";
import asl from "amazon-states-language-service";

// CloudFormation replaces each ${Name}. One that stands outside a string is a number.
function substituted(text) {
  return text
    .replaceAll("${Partition}", "aws")
    .replace(/(?<=":\s*)\$\{\w+\}/g, "10")
    .replace(/"\$\{(\w+)\}"/g, '"arn:aws:lambda:us-east-1:123456789012:function:$1"');
}

const service = asl.getLanguageService({});
const folder = new URL("../../infra/", import.meta.url);
const names = readdirSync(folder).filter((name) => name.endsWith(".asl.json"));
const problems = names.length ? [] : ["infra/ has no *.asl.json"];
for (const name of names) {
  const document = asl.TextDocument.create(name, "asl", 1, substituted(readFileSync(new URL(name, folder), "utf8")));
  for (const { range, message } of await service.doValidation(document, service.parseJSONDocument(document))) {
    problems.push(`infra/${name}:${range.start.line + 1}: ${message}`);
  }
}
for (const problem of problems) console.error(problem);
process.exit(problems.length ? 1 : 0);
