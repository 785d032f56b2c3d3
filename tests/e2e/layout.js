// Returns the problems of the text on the page, one line each. Text must not be smaller than
// `arguments[0]` pixels, cut off, covered by another text or control, or crossed by a link of the
// stage. Shortened text is allowed if its `title` has the rest.
const least = arguments[0];
const found = new Set();
// Dialogs and menus cover the page on purpose. So do the label of the newest moment, and the
// questions below a panel that scrolls.
const OVER = '.dialog, .menu, .toast, .blocking-screen, .card, .about, .ln-now, .own-ask, .mobile .partition-preview';
// These move by themselves: messages on the stage, and the background of the timeline.
const MOVES = '#messages, #lanes-ground';
const style = new Map();
const look = (element) => {
  if (!style.has(element)) style.set(element, getComputedStyle(element));
  return style.get(element);
};
const name = (element) => {
  const named = element.closest('[data-testid], [class]');
  return `${named?.dataset?.testid ?? ''}.${named?.getAttribute('class') ?? ''}`;
};
const seen = { opacityProperty: true, visibilityProperty: true };

// The part of a box that its parents do not clip. The text is cut off if scrolling cannot show the
// rest. Only the window clips `fixed` boxes.
function visible(element, box) {
  let { left, top, right, bottom } = box;
  let lost = null;
  const within = (edge, scrolls, who) => {
    const over = [edge.left - left, edge.top - top, right - edge.right, bottom - edge.bottom];
    const [x, y] = [Math.max(over[0], over[2]), Math.max(over[1], over[3])];
    if (!lost && ((x > 1.5 && !scrolls.x) || (y > 3 && !scrolls.y))) lost = who;
    [left, top] = [Math.max(left, edge.left), Math.max(top, edge.top)];
    [right, bottom] = [Math.min(right, edge.right), Math.min(bottom, edge.bottom)];
  };
  const scrolls = { x: false, y: false };
  for (let up = element; up && up !== document.body; up = up.parentElement) {
    const { overflowX, overflowY, position } = look(up);
    if (overflowX !== 'visible' || overflowY !== 'visible') {
      scrolls.x ||= /auto|scroll/.test(overflowX);
      scrolls.y ||= /auto|scroll/.test(overflowY);
      within(up.getBoundingClientRect(), scrolls, up);
    }
    if (position === 'fixed') break;
  }
  within({ left: 0, top: 0, right: innerWidth, bottom: innerHeight }, scrolls, document.body);
  return { left, top, right, bottom, lost };
}

// How many screen pixels one pixel of the element takes.
function scale(element) {
  if (element instanceof SVGElement) {
    const matrix = element.getScreenCTM?.();
    return matrix ? Math.hypot(matrix.a, matrix.b) : 1;
  }
  const { width } = element.getBoundingClientRect();
  const { offsetWidth } = element;
  // `offsetWidth` is rounded, which matters for narrow text: this is the largest possible scale.
  return Math.abs(width - offsetWidth) < 1 ? 1 : width / Math.max(offsetWidth - 0.5, 0.5);
}

const items = [];
const walker = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT);
for (let node = walker.nextNode(); node; node = walker.nextNode()) {
  const element = node.parentElement;
  const text = node.data.trim();
  if (!text || element.closest('script, style, noscript, title, select, .heard, #boot, #failed')) {
    continue;
  }
  // Chromium reports the text of a hidden SVG as visible.
  if (!element.checkVisibility(seen) || !element.getBoundingClientRect().width) continue;
  const range = document.createRange();
  range.selectNodeContents(node);
  const what = `"${text.slice(0, 40)}" (${name(element)})`;
  const size = parseFloat(look(element).fontSize) * scale(element);
  if (size < least - 0.1) found.add(`${size.toFixed(1)} px: ${what}`);
  for (const box of range.getClientRects()) {
    if (box.width < 1 || box.height < 1) continue;
    const part = visible(element, box);
    const isShort = part.lost && look(part.lost).textOverflow === 'ellipsis';
    if (part.lost && !(isShort && element.closest('[title]')) && !element.closest(MOVES)) {
      found.add(`cut by ${name(part.lost)}: ${what}`);
    }
    // Lines are higher than their letters.
    const slack = (part.bottom - part.top) * 0.18;
    items.push({ element, what, ...part, top: part.top + slack, bottom: part.bottom - slack });
  }
}
for (const element of document.querySelectorAll('button, input, select, a[href], .ic')) {
  if (element.closest('.store') || !element.checkVisibility(seen)) continue;
  const part = visible(element, element.getBoundingClientRect());
  items.push({ element, what: `control (${name(element)})`, ...part });
}

const isLarge = (one) => one.right - one.left > 1 && one.bottom - one.top > 1;
const shown = items.filter(isLarge).sort((a, b) => a.left - b.left);
const over = (one) => (one.over ??= one.element.closest(OVER) ?? document.body);
const moves = (one) => one.element.closest(MOVES) !== null;
shown.forEach((a, at) => {
  for (let next = at + 1; next < shown.length && shown[next].left < a.right - 1.5; next += 1) {
    const b = shown[next];
    const high = Math.min(a.bottom, b.bottom) - Math.max(a.top, b.top);
    if (high < 2 || a.element.contains(b.element) || b.element.contains(a.element)) continue;
    if (over(a) !== over(b) || moves(a) || moves(b)) continue;
    found.add(`${a.what} and ${b.what} overlap`);
  }
});

// Whether a text on the stage has its own background, which covers links.
function isOpaque(element) {
  for (let up = element; up && !up.matches('.store, .stage'); up = up.parentElement) {
    const ground = look(up).backgroundColor;
    if (ground !== 'transparent' && !/, 0\)$|\/ 0\)$/.test(ground)) return true;
  }
  return false;
}

// Links are straight lines.
for (const link of document.querySelectorAll('#stage .link')) {
  const matrix = link.getScreenCTM();
  const length = link.getTotalLength();
  const at = (share) => link.getPointAtLength(length * share).matrixTransform(matrix);
  const points = Array.from({ length: 41 }, (_, step) => at(step / 40));
  const named = (one) =>
    one.element.closest('.store-card, .tag-under, .isl-label') && !isOpaque(one.element);
  for (const one of shown.filter(named)) {
    const inside = ({ x, y }) =>
      x > one.left + 1 && x < one.right - 1 && y > one.top + 1 && y < one.bottom - 1;
    if (points.some(inside)) found.add(`a link runs through ${one.what}`);
  }
}
return [...found];
