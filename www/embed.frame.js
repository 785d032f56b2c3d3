// What an embed tells the page around it: the height that it needs, and the keys that it does not
// use. It asks that page for the files beside it. It also tells the embed itself when nobody can
// see it. `boot.js` loads this in embeds.

const MARK = "raft-playground/1";
// The height of the stage as a part of its width, and its limits in pixels.
const [PART, LEAST, MOST] = [0.55, 260, 420];
// At most this often the height is measured, in milliseconds.
const PAUSE = 150;

// Around a plain iframe no element answers. After this many milliseconds that is assumed.
const PATIENCE = 5_000;

const tell = (message, ports) => {
  if (parent !== self) parent.postMessage(`${MARK} ${JSON.stringify(message)}`, "*", ports);
};

/** Lets the element fetch a file that one of its attributes names. Otherwise fails with `error`. */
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

// The height does not depend on the present one, so the two windows never answer each other
// forever.
function neededHeight() {
  const embed = document.querySelector(".app.embed");
  if (!embed) return 0;
  const sum = (boxes) => boxes.reduce((all, box) => all + box.offsetHeight, 0);
  const stage = document.getElementById("stage");
  const wanted = Math.min(Math.max(embed.clientWidth * PART, LEAST), MOST);
  const boxes = [...embed.querySelectorAll(":scope > :not(.card, .em-side), .em-side > *")];
  const height = (box) => {
    if (box === stage) return wanted;
    // Its own box is as high as the stage beside it.
    return box.matches(".lesson") ? sum([...box.children]) : box.offsetHeight;
  };
  // Boxes of the whole width, and those in the left and the right column.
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

// Browsers compare with the window of the outermost page, even from a frame of another site.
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

// The app has seen each key before this, and prevents the default of those that it uses. The
// browser uses others itself: to press a button, and to type.
const USED = { "button, a, summary": /^(Enter| )$/, "input, select, textarea": /./ };
function isUsed({ target, key, defaultPrevented, isComposing }) {
  const uses = ([elements, keys]) => target.matches?.(elements) && keys.test(key);
  return defaultPrevented || isComposing || key === "Tab" || Object.entries(USED).some(uses);
}

// The keys that are down, and that the page around the embed got.
const passed = new Set();
function passOn(event) {
  const { type, key, code, keyCode, repeat, shiftKey, ctrlKey, altKey, metaKey } = event;
  // Whoever got the begin of a press gets its repetitions and its end.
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
