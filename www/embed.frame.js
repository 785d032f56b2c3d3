// Runs inside an embed, loaded by `boot.js`. It reports the required height and unhandled keys to
// the host page, fetches files through that page, and notifies the app when it is not visible.

const MARK = "raft-playground/1";
// The stage height as a fraction of its width, and its limits in pixels.
const [PART, LEAST, MOST] = [0.55, 260, 420];
// Minimum interval between height measurements, in milliseconds.
const PAUSE = 150;

// Timeout in milliseconds for the host element's response. A plain iframe never gets one.
const PATIENCE = 5_000;

const tell = (message, ports) => {
  if (parent !== self) parent.postMessage(`${MARK} ${JSON.stringify(message)}`, "*", ports);
};

/** Fetches a file named in an attribute through the host element, or rejects with `error`. */
export function fetchThroughPage(address, error) {
  return new Promise((resolve, reject) => {
    const { port1, port2 } = new MessageChannel();
    const timer = setTimeout(reject, PATIENCE, error);
    port1.onmessage = ({ data }) => {
      clearTimeout(timer);
      if (data instanceof Blob) resolve(new Response(data));
      else if (data !== "fetching") reject(error);
    };
    tell({ event: "file", address }, [port2]);
  });
}

// The result does not depend on the current height, which prevents a resize loop with the host.
function neededHeight() {
  const embed = document.querySelector(".app.embed");
  if (!embed) return 0;
  const sum = (boxes) => boxes.reduce((all, box) => all + box.offsetHeight, 0);
  const stage = document.getElementById("stage");
  const wanted = Math.min(Math.max(embed.clientWidth * PART, LEAST), MOST);
  const boxes = [...embed.querySelectorAll(":scope > :not(.card, .em-side), .em-side > *")];
  const height = (box) => {
    if (box === stage) return wanted;
    // The lesson's own box stretches to the height of the stage, so measure its children.
    return box.matches(".lesson") ? sum([...box.children]) : box.offsetHeight;
  };
  // Heights of the full-width boxes, the left column and the right column.
  const columns = [0, 0, 0];
  for (const box of boxes) {
    const isWhole = box.offsetWidth > embed.clientWidth - 2;
    columns[isWhole ? 0 : box.offsetLeft < 2 ? 1 : 2] += height(box);
  }
  const zoom = Number(getComputedStyle(document.documentElement).getPropertyValue("--ui-zoom"));
  const line = document.getElementById("engine-line")?.offsetHeight ?? 0;
  return Math.ceil((columns[0] + Math.max(columns[1], columns[2])) * (zoom || 1)) + line;
}

let [told, timer, isOld] = [0, 0, false];
function measure() {
  isOld = false;
  const height = neededHeight();
  if (!height || height === told) return;
  told = height;
  tell({ event: "size", height });
}
function measureSoon() {
  isOld = true;
  if (timer) return;
  measure();
  timer = setTimeout(() => {
    timer = 0;
    if (isOld) measureSoon();
  }, PAUSE);
}
const changes = { childList: true, characterData: true, subtree: true };
new MutationObserver(measureSoon).observe(document.getElementById("app"), changes);
measureSoon();
addEventListener("resize", measureSoon);

// Intersection is computed against the top-level viewport, even in a cross-origin frame.
let [isInside, wasSeen] = [true, true];
function see() {
  const isSeen = isInside && !document.hidden;
  if (isSeen !== wasSeen) postMessage(`${MARK} 0 ${isSeen ? "back" : "away"}`, "*");
  wasSeen = isSeen;
}
document.addEventListener("visibilitychange", see);
new IntersectionObserver((entries) => {
  isInside = entries.at(-1).isIntersecting;
  see();
}).observe(document.documentElement);

// The app handles each key first and calls `preventDefault` on those that it uses. The browser
// needs some others to activate buttons and to type.
const USED = { "button, a, summary": /^(Enter| )$/, "input, select, textarea": /./ };
function isUsed({ target, key, defaultPrevented, isComposing }) {
  const uses = ([elements, keys]) => target.matches?.(elements) && keys.test(key);
  return defaultPrevented || isComposing || key === "Tab" || Object.entries(USED).some(uses);
}

// Keys that are currently down and were forwarded to the host page.
const passed = new Set();
function passOn(event) {
  const { type, key, code, keyCode, repeat, shiftKey, ctrlKey, altKey, metaKey } = event;
  // Repeats and the keyup go to the same recipient as the initial keydown.
  if (type === "keydown" && !repeat) {
    if (isUsed(event)) passed.delete(code);
    else passed.add(code);
  }
  if (!passed.has(code)) return;
  if (type === "keyup") passed.delete(code);
  tell({ event: type, key, code, keyCode, repeat, shiftKey, ctrlKey, altKey, metaKey });
}
addEventListener("keydown", passOn);
addEventListener("keyup", passOn);
