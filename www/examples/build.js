// Generates the HTML for the chosen embed, and previews it.
import { loadTexts, preferredLang } from "../texts.js";
import { createSnippet, elementHtml, iframeHtml, scriptHtml } from "./snippets.js";

const byId = (id) => document.getElementById(id);
const choices = byId("choices");
const t = await loadTexts((document.documentElement.lang = preferredLang()));

function update() {
  const values = new FormData(choices);
  const scenario = values.get("scenario");
  for (const field of choices.querySelectorAll("[data-for]")) {
    field.hidden = field.dataset.for !== scenario;
    if (field.hidden) values.delete(field.querySelector("input").name);
  }
  if (scenario === "link") values.delete("scenario");

  const attributes = Object.fromEntries([...values].filter(([, value]) => value));
  const checkedValues = (list) => [...list.querySelectorAll(":checked")].map((box) => box.value);
  const parts = checkedValues(byId("parts")).join(" ");
  if (parts && parts !== "stage log") attributes.show = parts;
  const allowed = byId("allowed");
  if (allowed.querySelector(":not(:checked)[type=checkbox]")) {
    attributes.allow = checkedValues(allowed).join(" ") || "none";
  }
  const name = choices.elements.scenario.selectedOptions[0].textContent;
  const figure = { title: attributes.title ?? t("snippet-title", { name }), attributes };
  byId("snippets").replaceChildren(
    createSnippet(t, "iframe", iframeHtml(figure)),
    createSnippet(t, "script", scriptHtml(figure)),
  );
  byId("shown").innerHTML = elementHtml(figure);
}

document.title = t("builder-title");
for (const element of document.querySelectorAll("[data-text]")) {
  const property = element.matches("optgroup") ? "label" : "textContent";
  element[property] = t(`builder-${element.dataset.text}`);
}
choices.addEventListener("change", update);
choices.addEventListener("submit", (event) => event.preventDefault());
update();
