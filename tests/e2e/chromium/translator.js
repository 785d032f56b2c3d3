// Replaces text nodes with `<font>` elements, as a browser's translator does. Like Firefox, it skips
// everything inside `translate="no"`, even an element with `translate="yes"`.
new MutationObserver(() => {
  const app = document.getElementById("app");
  if (!app) return;
  const walker = document.createTreeWalker(app, NodeFilter.SHOW_TEXT);
  const nodes = [];
  while (walker.nextNode()) nodes.push(walker.currentNode);
  for (const node of nodes) {
    if (!node.data.trim() || node.parentElement.closest("font, [translate=no]")) continue;
    const font = document.createElement("font");
    font.textContent = `«${node.data}»`;
    node.replaceWith(font);
  }
}).observe(document, { childList: true, subtree: true, attributeFilter: ["translate"] });
