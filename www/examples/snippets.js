// The HTML that an author copies into a course page. A figure is `{ title, attributes }`, where the
// attributes are those of <raft-playground>.

// On a site that has a permanent copy of this release, `cargo xtask release` points this at it.
const PLAYGROUND_URL = new URL("../", import.meta.url).href;
// MDX rejects a `style` string, hence `frameborder`. `data-external` keeps Pandoc from inlining
// the playground.
const IFRAME_ATTRIBUTES =
  'width="100%" height="520" frameborder="0" ' +
  'allow="clipboard-write" loading="lazy" data-external="1"';

function escapeHtml(text) {
  return text.replaceAll("&", "&amp;").replaceAll("<", "&lt;").replaceAll('"', "&quot;");
}

/** The URL of the playground with these attributes as parameters. */
function playgroundUrl(parameters) {
  const url = new URL(PLAYGROUND_URL);
  for (const [name, value] of Object.entries(parameters)) url.searchParams.set(name, value);
  return url.href;
}

function linkHtml({ title, attributes }) {
  // The other attributes only affect an embed.
  const url = playgroundUrl({ scenario: attributes.scenario });
  return `<a href="${escapeHtml(url)}">${escapeHtml(title)}</a>`;
}

/** Works wherever iframes are allowed. The link remains in print, and where they are not. */
export function iframeHtml(figure) {
  // An iframe cannot know its page, so its disks need a name of their own.
  const cluster = `figure-${crypto.getRandomValues(new Uint32Array(1))[0].toString(16)}`;
  const name = figure.attributes.disks === "real" && { cluster };
  const url = escapeHtml(playgroundUrl({ ...name, ...figure.attributes, embed: "1" }));
  const title = escapeHtml(figure.title);
  const iframe = `<iframe src="${url}" title="${title}" ${IFRAME_ATTRIBUTES}></iframe>`;
  return `${iframe}\n<p>${linkHtml(figure)}</p>`;
}

/** The element alone, for a page that has loaded embed.js. */
export function elementHtml(figure) {
  const attributes = Object.entries(figure.attributes)
    .map(([name, value]) => ` ${name}="${escapeHtml(value)}"`)
    .join("");
  return `<raft-playground${attributes}>${linkHtml(figure)}</raft-playground>`;
}

/** Needs scripts, but adapts its height on any page. */
export function scriptHtml(figure) {
  const url = escapeHtml(`${PLAYGROUND_URL}embed.js`);
  return `<script src="${url}" defer></script>\n${elementHtml(figure)}`;
}

/** Creates a block with a label, the text `html` and a button that copies it. */
export function createSnippet(t, kind, html) {
  const create = (tag, properties) => Object.assign(document.createElement(tag), properties);
  const code = create("pre", { textContent: html });
  const status = create("span", { role: "status" });
  const button = create("button", { type: "button", textContent: t(`snippet-copy-${kind}`) });
  button.addEventListener("click", async () => {
    try {
      await navigator.clipboard.writeText(html);
      status.textContent = t("snippet-copied");
    } catch {
      // There is no clipboard API without HTTPS.
      getSelection().selectAllChildren(code);
      status.textContent = t("snippet-selected");
    }
  });
  const block = create("div", { className: `snippet snippet--${kind}` });
  block.append(create("p", { textContent: t(`snippet-${kind}`) }), code, button, " ", status);
  return block;
}
