// The tests' counterpart of www/worker.js and www/spawn.js. It runs the workers from the test
// binary, so the page does not have to be built. The first message is the compiled module.
import "./controls.js";
import init, { start_worker } from "/wasm-bindgen-test";

const queued = [];
await new Promise((resolve) => {
  self.onmessage = (event) => resolve(queued.push(event));
});
const module = queued.shift().data;
self.startWorker = (name) => {
  const worker = new Worker(import.meta.url, { type: "module", name });
  worker.postMessage(module);
  return worker;
};
await init({ module_or_path: module });
start_worker();
for (const event of queued.splice(0)) self.onmessage(event);
