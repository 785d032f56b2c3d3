// Runs the checks that a module exports. Each gets the directory of the build's assets.

/** Resolves to the failures. */
export async function run(module, assets) {
  const failures = [];
  for (const [name, check] of Object.entries(await import(`./${module}.js`))) {
    await check(assets).catch((error) => failures.push(`${module}.js, ${name}: ${error}`));
    document.body.replaceChildren();
  }
  return failures;
}

export function assertEqual(actual, expected) {
  const [left, right] = [actual, expected].map((value) => JSON.stringify(value));
  if (left !== right) throw new Error(`${left} is not ${right}`);
}

export const nextTask = () => new Promise((resolve) => setTimeout(resolve));

const nextEvent = (target, type) =>
  new Promise((resolve) => target.addEventListener(type, resolve, { once: true }));

/** Resolves to the first truthy result of `find`. */
export async function until(find) {
  for (const end = Date.now() + 20_000; Date.now() < end; await nextTask()) {
    const found = find();
    if (found) return found;
  }
  throw new Error(`timed out: ${find}`);
}

/**
 * Resolves to the window of a new frame with `html`. Its `errors` are the uncaught ones, and its
 * `timers` fire only when a check calls them.
 */
export async function openWindow(html, suffix = "") {
  const frame = Object.assign(document.createElement("iframe"), { src: `/blank.html${suffix}` });
  frame.style.cssText = "position: fixed; inset: 0; width: 600px; height: 400px";
  await nextEvent(document.body.appendChild(frame), "load");
  const page = Object.assign(frame.contentWindow, { errors: [], timers: new Map() });
  page.document.body.innerHTML = html;
  page.addEventListener("error", ({ message }) => page.errors.push(message));
  let lastTimer = 0;
  page.setTimeout = (callback, _, ...args) => {
    page.timers.set(++lastTimer, () => callback(...args));
    return lastTimer;
  };
  page.clearTimeout = (id) => page.timers.delete(id);
  return page;
}

export const addScript = (page, properties) =>
  page.document.head.appendChild(Object.assign(page.document.createElement("script"), properties));

export const loadScript = (page, properties) => nextEvent(addScript(page, properties), "load");

/** Resolves once the intersection observers of `page` have seen its current layout. */
export async function afterLayout(page) {
  await new Promise((resolve) => {
    new page.IntersectionObserver(resolve).observe(page.document.documentElement);
  });
  await nextTask();
}
