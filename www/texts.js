// Translations for scripts that run without the app. They are in `locales/scripts.*.ftl`, which may
// use only single-line messages and `{ $name }` placeables.

const loaded = new Map();

/** The language from the URL, the playground's settings, or the browser. */
export function preferredLang() {
  let lang = new URLSearchParams(location.search).get("lang");
  try {
    lang ??= localStorage.getItem("raft-playground-lang");
  } catch {
    // A sandboxed frame has no storage.
  }
  return (lang ?? navigator.language).startsWith("zh") ? "zh-CN" : "en";
}

/** Resolves to a function `(key, args) => text`. It returns the key if the text is unavailable. */
export async function loadTexts(lang) {
  if (!loaded.has(lang)) {
    const file = fetch(new URL(`./scripts.${lang}.ftl`, import.meta.url));
    loaded.set(lang, file.then((response) => response.text()).catch(() => ""));
  }
  const lines = (await loaded.get(lang)).matchAll(/^([\w-]+) = (.*)$/gm);
  const texts = new Map([...lines].map(([, key, text]) => [key, text]));
  return (key, args) => (texts.get(key) ?? key).replace(/\{ \$(\w+) \}/g, (_, name) => args[name]);
}
