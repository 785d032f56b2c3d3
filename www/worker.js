// Worker entry point, loaded as a module or imported by a classic script from a blob. Browsers drop
// messages that arrive before there is a listener, so this script buffers them. The first message
// is the compiled WebAssembly module, or null if the worker must compile it.
const role = self.name.split("|")[0];
const ROLES = {
  "cluster-worker": ["conductor", "simulated", "store"],
  "replay-worker": ["replay", "continued", "submissions", "checker"],
  "teach-worker": ["lesson", "finder"],
  "lab-worker": ["runner", "trace"],
};
const program = Object.keys(ROLES).find((name) => ROLES[name].includes(role));
const buffered = (self.kept ??= []);
const firstMessage = new Promise((resolve) => {
  if (buffered.length > 0) resolve();
  // If the compiled module cannot be transferred, a `messageerror` event without data arrives
  // instead.
  self.onmessage = self.onmessageerror = (event) => {
    buffered.push(event);
    resolve();
  };
});
try {
  const loading = import(`./${program}.js`);
  await firstMessage;
  const compiled = buffered.shift().data;
  const wasm = compiled ?? fetch(new URL(`./${program}_bg.wasm`, import.meta.url));
  await (await loading).default({ module_or_path: wasm });
  for (const event of buffered.splice(0)) self.onmessage(event);
} catch (error) {
  postMessage(String(error));
}
