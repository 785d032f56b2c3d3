// Exports part of the page as an image for slides: an SVG file, or a PNG file at twice the size.
// The page adds this script each time the user saves a picture. Its data attributes name the part.
{
  const { part, format, title } = document.currentScript.dataset;
  const TITLE_HEIGHT = 36;

  function renderSvg() {
    const source = document.getElementById(part);
    const { width, height } = source.getBoundingClientRect();
    const copy = source.cloneNode(true);
    // Only the computed style has the current values of animated properties.
    const animated = new Set(source.getAnimations({ subtree: true }).map((a) => a.effect.target));
    const [from, to] = [source, copy].map((top) => [top, ...top.querySelectorAll("*")]);
    from.forEach((element, i) => {
      if (!animated.has(element)) return;
      const { transform, opacity } = getComputedStyle(element);
      Object.assign(to[i].style, { transform, opacity });
    });
    const tools = ".past-bar, .heal, .dk-head :is(.btn, .ib, .in)";
    copy.querySelectorAll(tools).forEach((tool) => tool.remove());
    // A sandboxed iframe cannot read linked styles.
    const sheets = [...document.styleSheets].filter((sheet) => !sheet.href || origin !== "null");
    const rules = sheets.flatMap((sheet) => [...sheet.cssRules]);
    const css = rules.map((rule) => rule.cssText).join("\n");
    const sprite = document.querySelector(".sprite").cloneNode(true);
    const page = document.createElement("div");
    page.style.cssText = "font: 400 13px/1.4 var(--font-ui); color: var(--text); background: var(--bg)";
    const head = document.createElement("p");
    head.style.cssText =
      `height: ${TITLE_HEIGHT}px; margin: 0; padding: 10px 16px; font-weight: 600`;
    head.textContent = title;
    Object.assign(copy.style, { width: `${width}px`, height: `${height}px` });
    page.append(sprite, head, copy);
    const content = new XMLSerializer().serializeToString(page);
    const size = `width="${width}" height="${height + TITLE_HEIGHT}"`;
    // Slides always use the light theme.
    return {
      width,
      height: height + TITLE_HEIGHT,
      text:
        `<svg xmlns="http://www.w3.org/2000/svg" ${size} data-theme="light">` +
        `<style><![CDATA[${css}]]></style>` +
        `<foreignObject ${size}>${content}</foreignObject></svg>`,
    };
  }

  async function toPng({ width, height, text }) {
    const image = new Image();
    image.src = `data:image/svg+xml;charset=utf-8,${encodeURIComponent(text)}`;
    await image.decode();
    const canvas = document.createElement("canvas");
    [canvas.width, canvas.height] = [2 * width, 2 * height];
    canvas.getContext("2d").drawImage(image, 0, 0, canvas.width, canvas.height);
    return new Promise((resolve) => canvas.toBlob(resolve));
  }

  const svg = renderSvg();
  const file = format === "png" ? toPng(svg) : new Blob([svg.text], { type: "image/svg+xml" });
  Promise.resolve(file).then((blob) => {
    const link = document.createElement("a");
    link.href = URL.createObjectURL(blob);
    link.download = `raft-${part}.${format}`;
    link.click();
    setTimeout(() => URL.revokeObjectURL(link.href), 10000);
  });
}
