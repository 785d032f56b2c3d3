// Drives the playground in an iframe, so that a case outlives the page's reloads.

const TIMEOUT_MS = 600_000;

let iframe;
/** The latest file that the page has downloaded. */
let downloaded;

export const sleep = (ms) => new Promise((resolve) => setTimeout(resolve, ms));
export const times = (count, make) => Array.from({ length: count }, (_, nth) => make(nth));
export const find = (id, more = '') =>
  iframe.contentDocument?.querySelector(`[data-testid="${id}"]${more}`);

/** Polls until `get` returns something, and returns that. */
export async function until(get, what = get) {
  for (const end = Date.now() + TIMEOUT_MS; Date.now() < end;) {
    const found = await get();
    if (found) return found;
    await sleep(50);
  }
  throw new Error(`timed out: ${what}, with the notice: ${find('notice')?.textContent}`);
}

export const see = (id, more = '') => until(() => find(id, more), id + more);
export const click = async (id) => (await see(id, ':enabled:not([aria-disabled=true])')).click();

/** Waits until the page has drawn the result of the latest input. */
export async function settle() {
  await sleep(100);
  await until(() => !find('job') && !find('past', '[data-seeking=true]'));
  await new Promise(requestAnimationFrame);
}

async function navigate(go) {
  await new Promise((resolve) => { iframe.onload = resolve; go(); });
  const page = iframe.contentWindow;
  page.focus();
  const { createObjectURL } = page.URL;
  page.URL.createObjectURL = (blob) => createObjectURL(downloaded = blob);
  // The browser's own work on a download is not the page's.
  page.HTMLAnchorElement.prototype.click = () => {};
}

export function open(query) {
  document.body.replaceChildren(iframe = document.createElement('iframe'));
  Object.assign(iframe, { width: 1280, height: 640 });
  return navigate(() => { iframe.src = `/?hooks=1&welcome=0&speed=1&${query}`; });
}

export async function reload() {
  await navigate(() => iframe.contentWindow.location.reload());
  await ready();
}

const hooks = () => iframe.contentWindow.playground;
export const frame = () => JSON.parse(hooks()?.frame() ?? 'null');
export const run = (command) => hooks().run(JSON.stringify(command));
export const leader = () => frame()?.stores.find(({ role }) => role === 'Leader');

/** Waits until the cluster runs and has a leader. */
export async function ready() {
  await until(frame);
  await run('Play');
  await until(leader);
}

export async function pause() {
  await run('Pause');
  await see('live-pill', '[data-state=paused]');
}

export async function act(action) {
  const result = JSON.parse(await hooks().act(JSON.stringify(action)));
  if (result.Err) throw new Error(JSON.stringify(result));
  return result.Ok;
}

/** Lets `seconds` of virtual time pass. */
export async function pass(seconds, speed = 1) {
  const end = frame().now + seconds * 1e6;
  await run({ Speed: speed * 1_000 });
  await run('Play');
  await sleep(seconds * 1_000 / speed);
  await until(() => frame().now >= end);
  await run({ Speed: 1_000 });
}

/** Waits until every store has saved and applied the leader's log. */
export function converge() {
  return until(() => {
    const { stores } = frame();
    const last = Math.max(...stores.map((store) => store.last.index));
    return stores.every(({ status, flushed }) => status === 'Up' && flushed === last);
  });
}

export async function fill(id, text) {
  const field = await see(id);
  field.value = text;
  field.dispatchEvent(new iframe.contentWindow.InputEvent('input', { bubbles: true }));
  await new Promise(requestAnimationFrame);
}

/** Appends one character at a time. */
export async function type(id, text) {
  for (const character of text) await fill(id, (await see(id)).value + character);
  await settle();
}

export async function paste(id, text) {
  const clipboardData = new DataTransfer();
  clipboardData.setData('text', text);
  const options = { clipboardData, bubbles: true, cancelable: true };
  const event = new iframe.contentWindow.ClipboardEvent('paste', options);
  if ((await see(id)).dispatchEvent(event)) await fill(id, text);
}

export function press(key, target = iframe.contentDocument.body) {
  const options = { key, bubbles: true, cancelable: true };
  target.dispatchEvent(new iframe.contentWindow.KeyboardEvent('keydown', options));
}

export function drop(name, content) {
  // The page checks the classes of these objects.
  const { DataTransfer, DragEvent, File } = iframe.contentWindow;
  const dataTransfer = new DataTransfer();
  dataTransfer.items.add(new File([content], name));
  const event = new DragEvent('drop', { dataTransfer, bubbles: true, cancelable: true });
  iframe.contentDocument.body.dispatchEvent(event);
}

export async function chooseSetting(id) {
  await click('settings-open');
  await click(`menu-${id}`);
}

/** Returns the file that the page downloads in response to `request`. */
export async function download(request) {
  downloaded = null;
  await request();
  return until(() => downloaded);
}

/** Returns the link from *Share*, or an empty string if the run is too long for one. */
export async function share() {
  await click('share-open');
  await until(() => find('share-link') || find('notice')?.textContent.includes('too long'));
  return find('share-link')?.value ?? '';
}

/** Replaces the iframe with an embed. */
export async function embed(attributes) {
  await import('/embed.js');
  const element = document.createElement('raft-playground');
  for (const entry of Object.entries({ src: '/', ...attributes })) element.setAttribute(...entry);
  document.body.replaceChildren(element);
  await element.ask('state');
  return element;
}
