// Generates the HTML for the chosen embed, and previews it.
import { loadTexts, preferredLang } from "../texts.js";

const byId = (id) => document.getElementById(id);
const [choices, lines, copied] = [byId("choices"), byId("lines"), byId("copied")];
const texts = loadTexts((document.documentElement.lang = preferredLang()));

function update() {
  const values = new FormData(choices);
  const scenario = values.get("scenario");
  for (const field of choices.querySelectorAll("[data-for]")) {
    field.hidden = field.dataset.for !== scenario;
    if (field.hidden) values.delete(field.querySelector("input").name);
  }
  if (scenario === "link") values.delete("scenario");

  const embed = document.createElement("raft-playground");
  for (const [name, value] of values) {
    if (name === "paused") embed.toggleAttribute(name, true);
    else if (value) embed.setAttribute(name, value);
  }
  const checkedValues = (list) => [...list.querySelectorAll(":checked")].map((box) => box.value);
  const parts = checkedValues(byId("parts"));
  if (parts.length) embed.setAttribute("show", parts.join(" "));
  const allowed = byId("allowed");
  if (allowed.querySelector(":not(:checked)[type=checkbox]")) {
    embed.setAttribute("allow", checkedValues(allowed).join(" ") || "none");
  }
  const script = new URL("../embed.js", location.href).href;
  const element = embed.outerHTML.replaceAll('=""', "");
  lines.textContent = `<script src="${script}" defer></script>\n${element}`;
  copied.textContent = "";
  byId("shown").replaceChildren(embed);
}

choices.addEventListener("change", update);
choices.addEventListener("submit", (event) => event.preventDefault());
byId("copy").addEventListener("click", async () => {
  await navigator.clipboard.writeText(lines.textContent);
  copied.textContent = (await texts)("builder-copied");
});
update();

const t = await texts;
document.title = t("builder-title");
for (const element of document.querySelectorAll("[data-text]")) {
  const property = element.matches("optgroup") ? "label" : "textContent";
  element[property] = t(`builder-${element.dataset.text}`);
}
