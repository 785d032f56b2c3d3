// Returns the text layout problems on the page, one per line. Text must not be smaller than
// `arguments[0]` pixels, clipped, wider than its frame, covered by other text, a control or a dial,
// or crossed by a link on the stage. No message may pass over a store name. An ellipsis is allowed
// if a `title` has the full text.
const least = arguments[0];
const found = new Set();
// Dialogs and menus cover the page on purpose. So do the label of the newest moment, and the
// questions below a panel that scrolls.
const OVER = '.dialog, .menu, .toast, .blocking-screen, .card, .about, .ln-now, .own-ask, .mobile .partition-preview';
// Messages pass each other, and the live timeline scrolls below its labels and out of view.
const MOVES = '#messages, #lanes-ground';
// The distance of a message from its link (`geometry::LANE`), and half the size of one with a
// two-digit label, in pixels.
const LANE = 8;
const PILL = { x: 22, y: 10 };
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
const isLarge = (one) => one.right - one.left > 1 && one.bottom - one.top > 1;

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

// The number of screen pixels per CSS pixel of the element.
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
  const padding = parseFloat(look(input).paddingLeft) + parseFloat(look(input).paddingRight);
  const border = input.offsetWidth - input.clientWidth;
  return canvas.measureText(input.placeholder).width + padding + border;
}

// The shape that a text is drawn on: a button, or the rectangle of a log cell or a message.
const frame = (element) =>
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
    // The page truncates very long values itself, before CSS does.
    const hasTitle = element.closest('[title]')?.title.includes(text.split('…')[0]);
    if (part.lost && !(isShort && hasTitle) && !element.closest(MOVES)) {
      found.add(`cut by ${name(part.lost)}: ${what}`);
    }
    const edge = frame(element)?.getBoundingClientRect();
    if (edge && isLarge(part) && Math.max(edge.left - part.left, part.right - edge.right) > 1.5) {
      found.add(`wider than its frame: ${what}`);
    }
    // Line boxes are taller than their glyphs.
    const slack = (part.bottom - part.top) * 0.18;
    const item = { element, what, ...part, top: part.top + slack, bottom: part.bottom - slack };
    // Two SVG labels that touch read as one word.
    if (element instanceof SVGElement && isLarge(part)) item.right += 3;
    items.push(item);
  }
}
// Controls, icons, and panels on the stage hide what is below them.
const SOLID = 'button, input, select, a[href], .ic, .isl-label, .head-tools';
for (const element of document.querySelectorAll(SOLID)) {
  if (element.closest('.store') || !element.checkVisibility(seen)) continue;
  const part = visible(element, element.getBoundingClientRect());
  items.push({ element, what: `control (${name(element)})`, ...part });
  // The text of a form control is not in a text node that has a box.
  const [text, width] = element.matches('select')
    ? [element.selectedOptions[0]?.text, selectWidth]
    : [!element.value && element.placeholder, placeholderWidth];
  if (text && width(element) > element.offsetWidth + 1.5) {
    found.add(`cut by ${name(element)}: "${text}"`);
  }
}

const shown = items.filter(isLarge).sort((a, b) => a.left - b.left);
const over = (one) => (one.over ??= one.element.closest(OVER) ?? document.body);
const moves = (one) => one.element.closest(MOVES) && !one.element.closest('.ln-body.is-past');
shown.forEach((a, at) => {
  for (let next = at + 1; next < shown.length && shown[next].left < a.right - 1.5; next += 1) {
    const b = shown[next];
    const high = Math.min(a.bottom, b.bottom) - Math.max(a.top, b.top);
    if (high < 2 || a.element.contains(b.element) || b.element.contains(a.element)) continue;
    if (over(a) !== over(b) || moves(a) || moves(b)) continue;
    found.add(`${a.what} and ${b.what} overlap`);
  }
});

// Whether a text on the stage has its own background, which covers links and messages.
function isOpaque(element) {
  for (let up = element; up && !up.matches('.store, .stage'); up = up.parentElement) {
    const ground = look(up).backgroundColor;
    if (ground !== 'transparent' && !/, 0\)$|\/ 0\)$/.test(ground)) return true;
  }
  return false;
}

// The horizontal and vertical distance from a box to a point.
const distance = (box, { x, y }) => ({
  x: Math.max(box.left - x, x - box.right, 0),
  y: Math.max(box.top - y, y - box.bottom, 0),
});

// Links are straight lines.
for (const link of document.querySelectorAll('#stage .link')) {
  const matrix = link.getScreenCTM();
  const length = link.getTotalLength();
  const at = (share) => link.getPointAtLength(length * share).matrixTransform(matrix);
  const points = Array.from({ length: 41 }, (_, step) => at(step / 40));
  const named = (one) =>
    one.element.closest('.store-card, .tag-under, .isl-label') && !isOpaque(one.element);
  // Every position that a message can have on this link, whether or not one is there now.
  const [from, to] = [points[0], points[40]];
  const side = { x: ((from.y - to.y) / length) * LANE, y: ((to.x - from.x) / length) * LANE };
  const clear = Math.ceil(40 * Math.min((PILL.x + 5) / length, 0.3));
  const pills = points
    .slice(clear, -clear)
    .flatMap(({ x, y }) => [-1, 1].map((way) => ({ x: x + way * side.x, y: y + way * side.y })));
  for (const one of shown.filter((one) => one.element.matches('.p-name') && named(one))) {
    const covers = (pill) => {
      const { x, y } = distance(one, pill);
      return x < PILL.x * matrix.a && y < PILL.y * matrix.a;
    };
    if (pills.some(covers)) found.add(`messages pass over ${one.what}`);
  }
  for (const one of shown.filter(named)) {
    const inside = ({ x, y }) =>
      x > one.left + 1 && x < one.right - 1 && y > one.top + 1 && y < one.bottom - 1;
    if (points.some(inside)) found.add(`a link runs through ${one.what}`);
  }
}

// Dials are opaque discs.
const onStage = shown.filter((one) => one.element.closest('#stage') && over(one) === document.body);
for (const disc of document.querySelectorAll('#stage .d-bg')) {
  const { x, y, width } = disc.getBoundingClientRect();
  const store = disc.closest('.store');
  for (const one of onStage.filter((one) => !store.contains(one.element) && !moves(one))) {
    const away = distance(one, { x: x + width / 2, y: y + width / 2 });
    if (Math.hypot(away.x, away.y) < width / 2 - 3) {
      found.add(`the dial of S${store.dataset.store} and ${one.what} overlap`);
    }
  }
}
return [...found];
