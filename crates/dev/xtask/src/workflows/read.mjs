// Parses a workflow from stdin with GitHub's parser, whose entry point is the first argument.
// Prints the schema violations and the script of each `run:` step.
import { readFileSync } from "node:fs";
import { register } from "node:module";
import { pathToFileURL } from "node:url";

// The parser targets bundlers and imports its JSON schema without an import attribute.
const hook = `export const load = (url, context, next) =>
  next(url, url.endsWith(".json") ? { ...context, importAttributes: { type: "json" } } : context)`;
register(`data:text/javascript,${encodeURIComponent(hook)}`);
const parser = await import(pathToFileURL(process.argv[2]));

const file = { name: "workflow.yml", content: readFileSync(0, "utf8") };
const { context, value } = parser.parseWorkflow(file, new parser.NoOperationTraceWriter());
const workflow = value && (await parser.convertWorkflowTemplate(context, value));
const steps = (workflow?.jobs ?? []).flatMap((job) => job.steps ?? []);
const scripts = steps.filter((step) => step.run).map((step) => step.run.toString());
const errors = context.errors.getErrors().map((error) => error.message);
console.log(JSON.stringify({ errors, scripts }));
