// Generates and previews the embed code.

const find = (id) => document.getElementById(id);
const [choices, lines, copied] = [find("choices"), find("lines"), find("copied")];
const isChinese = navigator.language.startsWith("zh");

if (isChinese) {
  document.documentElement.lang = "zh-CN";
  for (const element of document.querySelectorAll("[data-zh]")) {
    const { zh } = element.dataset;
    if (element.matches("optgroup")) element.label = zh;
    else element.textContent = zh;
  }
  document.title = document.querySelector("h1").textContent;
}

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
  const chosen = (list) => [...list.querySelectorAll(":checked")].map((box) => box.value);
  const parts = chosen(find("parts"));
  if (parts.length) embed.setAttribute("show", parts.join(" "));
  const allowed = find("allowed");
  if (allowed.querySelector(":not(:checked)[type=checkbox]")) {
    embed.setAttribute("allow", chosen(allowed).join(" ") || "none");
  }
  const script = new URL("../embed.js", location.href).href;
  const element = embed.outerHTML.replaceAll('=""', "");
  lines.textContent = `<script src="${script}" defer></script>\n${element}`;
  copied.textContent = "";
  find("shown").replaceChildren(embed);
}

choices.addEventListener("change", update);
choices.addEventListener("submit", (event) => event.preventDefault());
find("copy").addEventListener("click", async () => {
  await navigator.clipboard.writeText(lines.textContent);
  copied.textContent = isChinese ? "已复制" : "Copied";
});
update();
