// Checks of www/examples/snippets.js, on a site whose path looks like a character reference.
import * as snippets from "/a&copy/examples/snippets.js";
import { assertEqual } from "./support.js";

const SITE = `${origin}/a&copy/`;
const TEXT = '"><b>&amp;#';
const FIGURE = { title: TEXT, attributes: { scenario: TEXT, allow: "crash" } };

const parse = (html) => new DOMParser().parseFromString(html, "text/html");

function assertUrl(text, parameters) {
  const url = new URL(text);
  assertEqual(url.origin + url.pathname, SITE);
  for (const [name, value] of Object.entries(parameters)) {
    assertEqual(url.searchParams.get(name), value);
  }
}

export async function iframeKeepsTextAsText() {
  const page = parse(snippets.iframeHtml(FIGURE));
  const [frame, link] = page.querySelectorAll("iframe, a");
  assertEqual([frame.title, link.textContent], [TEXT, TEXT]);
  assertUrl(frame.src, FIGURE.attributes);
  assertUrl(link.href, { scenario: TEXT, allow: null });
}

export async function elementKeepsTextAsText() {
  const page = parse(snippets.scriptHtml(FIGURE));
  const [script, element] = page.querySelectorAll("script, raft-playground");
  assertEqual([script.src, element.getAttribute("scenario")], [`${SITE}embed.js`, TEXT]);
}

export async function snippetIsShownAsText() {
  const block = snippets.createSnippet(String, "iframe", TEXT);
  assertEqual(block.querySelector("pre").textContent, TEXT);
}
