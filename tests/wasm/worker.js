// The tests' counterpart of www/worker.js. It runs the workers from the test binary, so the page
// does not have to be built. The first message is the compiled module, or null.
import init, { start_worker } from "/wasm-bindgen-test";

const queued = [];
await new Promise((resolve) => {
  self.onmessage = (event) => resolve(queued.push(event));
});
await init({ module_or_path: queued.shift().data ?? "/wasm-bindgen-test_bg.wasm" });
start_worker();
for (const event of queued.splice(0)) self.onmessage(event);
