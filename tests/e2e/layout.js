// Returns a list of the text layout problems on the page. Text must be at least `arguments[0]`
// pixels in size and fit its background shape. It must not be clipped, except by an ellipsis if a
// `title` has the full text. It must not overlap other text, a control, a store's dial or a network
// link on the stage. No message may pass over a store name.
const minFontSize = arguments[0];
const problems = new Set();
// Elements that may cover other content: dialogs, menus, the timeline's current time label, and the
// buttons pinned below a scrolling panel.
const OVERLAYS = '.dialog, .menu, .toast, .blocking-screen, .card, .about, .ln-now, .own-ask, .mobile .partition-preview';
// Moving elements, which may overlap or be clipped: messages cross each other, and the live
// timeline scrolls under its labels and out of view.
const MOVING_ELEMENTS = '#messages, #lanes-ground';
// Distance in pixels between a message and the line of its network link (`geometry::LANE_OFFSET`).
const LANE_OFFSET = 8;
// Half the width and height, in pixels, of a message with a two-digit label.
const MESSAGE_HALF_SIZE = { x: 22, y: 10 };
const style = new Map();
const styleOf = (element) => {
  if (!style.has(element)) style.set(element, getComputedStyle(element));
  return style.get(element);
};
const describe = (element) => {
  const ancestor = element.closest('[data-testid], [class]');
  return `${ancestor?.dataset?.testid ?? ''}.${ancestor?.getAttribute('class') ?? ''}`;
};
const VISIBILITY_OPTIONS = { opacityProperty: true, visibilityProperty: true };
const hasArea = (item) => item.right - item.left > 1 && item.bottom - item.top > 1;

// Returns the part of `box` that the element's ancestors do not clip. `clippedBy` is the ancestor
// that hides content which scrolling cannot reveal. Only the window clips `fixed` boxes.
function visiblePart(element, box) {
  let { left, top, right, bottom } = box;
  let clippedBy = null;
  const clipTo = (edge, scrolls, clipper) => {
    const excess = [edge.left - left, edge.top - top, right - edge.right, bottom - edge.bottom];
    const [x, y] = [Math.max(excess[0], excess[2]), Math.max(excess[1], excess[3])];
    if (!clippedBy && ((x > 1.5 && !scrolls.x) || (y > 3 && !scrolls.y))) clippedBy = clipper;
    [left, top] = [Math.max(left, edge.left), Math.max(top, edge.top)];
    [right, bottom] = [Math.min(right, edge.right), Math.min(bottom, edge.bottom)];
  };
  const scrolls = { x: false, y: false };
  for (let el = element; el && el !== document.body; el = el.parentElement) {
    const { overflowX, overflowY, position } = styleOf(el);
    if (overflowX !== 'visible' || overflowY !== 'visible') {
      scrolls.x ||= /auto|scroll/.test(overflowX);
      scrolls.y ||= /auto|scroll/.test(overflowY);
      clipTo(el.getBoundingClientRect(), scrolls, el);
    }
    if (position === 'fixed') break;
  }
  clipTo({ left: 0, top: 0, right: innerWidth, bottom: innerHeight }, scrolls, document.body);
  return { left, top, right, bottom, clippedBy };
}

// The number of screen pixels per CSS pixel of the element.
function screenScale(element) {
  if (element instanceof SVGElement) {
    const matrix = element.getScreenCTM?.();
    return matrix ? Math.hypot(matrix.a, matrix.b) : 1;
  }
  const { width } = element.getBoundingClientRect();
  const { offsetWidth } = element;
  // `offsetWidth` is rounded, which matters for narrow text, so assume the largest possible scale.
  return Math.abs(width - offsetWidth) < 1 ? 1 : width / Math.max(offsetWidth - 0.5, 0.5);
}

// The width that a `select` needs for its selected option, including the browser's arrow.
function selectWidth(select) {
  const copy = select.cloneNode();
  copy.append(new Option(select.selectedOptions[0]?.text));
  copy.style.cssText = 'position: fixed; width: auto; min-width: 0; max-width: none';
  select.after(copy);
  const width = copy.offsetWidth;
  copy.remove();
  return width;
}

// The width that an `input` needs for its placeholder.
const canvas = document.createElement('canvas').getContext('2d');
function placeholderWidth(input) {
  const { fontWeight, fontSize, fontFamily } = getComputedStyle(input, '::placeholder');
  canvas.font = `${fontWeight} ${fontSize} ${fontFamily}`;
  const padding = parseFloat(styleOf(input).paddingLeft) + parseFloat(styleOf(input).paddingRight);
  const border = input.offsetWidth - input.clientWidth;
  return canvas.measureText(input.placeholder).width + padding + border;
}

// The shape that a text is drawn on: a button, or the rectangle of a log cell or a message.
const backingShape = (element) =>
  element.closest('.btn') ??
  element.closest('.lm-c, .lm-before, .carry')?.querySelector('rect:last-of-type');

const items = [];
const walker = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT);
for (let node = walker.nextNode(); node; node = walker.nextNode()) {
  const element = node.parentElement;
  const text = node.data.trim();
  if (!text || element.closest('script, style, noscript, title, select, .heard, #boot, #failed')) {
    continue;
  }
  // Chromium reports the text of a hidden SVG as visible, so also check the width.
  if (!element.checkVisibility(VISIBILITY_OPTIONS)) continue;
  if (!element.getBoundingClientRect().width) continue;
  const range = document.createRange();
  range.selectNodeContents(node);
  const what = `"${text.slice(0, 40)}" (${describe(element)})`;
  const size = parseFloat(styleOf(element).fontSize) * screenScale(element);
  if (size < minFontSize - 0.1) problems.add(`${size.toFixed(1)} px: ${what}`);
  for (const box of range.getClientRects()) {
    if (box.width < 1 || box.height < 1) continue;
    const part = visiblePart(element, box);
    const hasEllipsis = part.clippedBy && styleOf(part.clippedBy).textOverflow === 'ellipsis';
    // The page itself shortens very long values with "…", so compare only the text before it.
    const hasTitle = element.closest('[title]')?.title.includes(text.split('…')[0]);
    if (part.clippedBy && !(hasEllipsis && hasTitle) && !element.closest(MOVING_ELEMENTS)) {
      problems.add(`cut by ${describe(part.clippedBy)}: ${what}`);
    }
    const edge = backingShape(element)?.getBoundingClientRect();
    if (edge && hasArea(part) && Math.max(edge.left - part.left, part.right - edge.right) > 1.5) {
      problems.add(`wider than its frame: ${what}`);
    }
    // Line boxes are taller than their glyphs, so trim the top and bottom.
    const slack = (part.bottom - part.top) * 0.18;
    const item = { element, what, ...part, top: part.top + slack, bottom: part.bottom - slack };
    // Require a gap after SVG labels, because two labels that touch read as one word.
    if (element instanceof SVGElement && hasArea(part)) item.right += 3;
    items.push(item);
  }
}
// Controls, icons, and panels on the stage hide what is below them.
const OPAQUE_ELEMENTS = 'button, input, select, a[href], .ic, .isl-label';
for (const element of document.querySelectorAll(OPAQUE_ELEMENTS)) {
  if (element.closest('.store') || !element.checkVisibility(VISIBILITY_OPTIONS)) continue;
  const part = visiblePart(element, element.getBoundingClientRect());
  items.push({ element, what: `control (${describe(element)})`, ...part });
  // Measure form controls separately, because their text has no text node with a layout box.
  const [text, width] = element.matches('select')
    ? [element.selectedOptions[0]?.text, selectWidth]
    : [!element.value && element.placeholder, placeholderWidth];
  if (text && width(element) > element.offsetWidth + 1.5) {
    problems.add(`cut by ${describe(element)}: "${text}"`);
  }
}

const shown = items.filter(hasArea).sort((a, b) => a.left - b.left);
const layerOf = (item) => (item.layer ??= item.element.closest(OVERLAYS) ?? document.body);
const isMoving = (item) =>
  item.element.closest(MOVING_ELEMENTS) && !item.element.closest('.ln-body.is-past');
shown.forEach((a, index) => {
  for (let next = index + 1; next < shown.length && shown[next].left < a.right - 1.5; next += 1) {
    const b = shown[next];
    const overlap = Math.min(a.bottom, b.bottom) - Math.max(a.top, b.top);
    if (overlap < 2 || a.element.contains(b.element) || b.element.contains(a.element)) continue;
    if (layerOf(a) !== layerOf(b) || isMoving(a) || isMoving(b)) continue;
    problems.add(`${a.what} and ${b.what} overlap`);
  }
});

// Whether a text on the stage has its own background, which covers links and messages.
function isOpaque(element) {
  for (let el = element; el && !el.matches('.store, .stage'); el = el.parentElement) {
    const background = styleOf(el).backgroundColor;
    if (background !== 'transparent' && !/, 0\)$|\/ 0\)$/.test(background)) return true;
  }
  return false;
}

// The horizontal and vertical distance from a box to a point.
const distance = (box, { x, y }) => ({
  x: Math.max(box.left - x, x - box.right, 0),
  y: Math.max(box.top - y, y - box.bottom, 0),
});

// Check that no link or message crosses a label, by sampling points along each straight link.
const bareLabels = shown.filter(
  ({ element }) => element.closest('.store-card, .tag-under, .isl-label') && !isOpaque(element),
);
const bareNames = bareLabels.filter(({ element }) => element.matches('.p-name'));
for (const link of document.querySelectorAll('#stage .link')) {
  const matrix = link.getScreenCTM();
  const length = link.getTotalLength();
  const pointAt = (fraction) => link.getPointAtLength(length * fraction).matrixTransform(matrix);
  const points = Array.from({ length: 41 }, (_, step) => pointAt(step / 40));
  // Every position that a message can have on this link, whether or not one is there now.
  const [from, to] = [points[0], points[40]];
  const side = {
    x: ((from.y - to.y) / length) * LANE_OFFSET,
    y: ((to.x - from.x) / length) * LANE_OFFSET,
  };
  const clear = Math.ceil(40 * Math.min((MESSAGE_HALF_SIZE.x + 5) / length, 0.3));
  const pills = points
    .slice(clear, -clear)
    .flatMap(({ x, y }) => [-1, 1].map((sign) => ({ x: x + sign * side.x, y: y + sign * side.y })));
  for (const item of bareNames) {
    const covers = (pill) => {
      const { x, y } = distance(item, pill);
      return x < MESSAGE_HALF_SIZE.x * matrix.a && y < MESSAGE_HALF_SIZE.y * matrix.a;
    };
    if (pills.some(covers)) problems.add(`messages pass over ${item.what}`);
  }
  for (const item of bareLabels) {
    const inside = ({ x, y }) =>
      x > item.left + 1 && x < item.right - 1 && y > item.top + 1 && y < item.bottom - 1;
    if (points.some(inside)) problems.add(`a link runs through ${item.what}`);
  }
}

// Check that no store's dial, which is an opaque disc, covers other content on the stage.
const onStage = shown.filter(
  (item) => item.element.closest('#stage') && layerOf(item) === document.body,
);
for (const disc of document.querySelectorAll('#stage .d-bg')) {
  const { x, y, width } = disc.getBoundingClientRect();
  const store = disc.closest('.store');
  for (const item of onStage.filter((item) => !store.contains(item.element) && !isMoving(item))) {
    const away = distance(item, { x: x + width / 2, y: y + width / 2 });
    if (Math.hypot(away.x, away.y) < width / 2 - 3) {
      problems.add(`the dial of S${store.dataset.store} and ${item.what} overlap`);
    }
  }
}
return [...problems];
