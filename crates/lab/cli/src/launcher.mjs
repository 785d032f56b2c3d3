// Runs a role of `lab-worker` in Node. Standard input carries the user's program and then the
// requests, and standard output the responses. Each message is preceded by its 4-byte length.
import { readdirSync, readFileSync, readSync, writeSync } from "node:fs";
import { Worker } from "node:worker_threads";

const [dir, name, role = "runner"] = process.argv.slice(1);

function write(bytes) {
  for (let at = 0; at < bytes.length; ) at += writeSync(1, bytes, at);
}

/** Reads `length` bytes, or returns null at end of input. */
function read(length) {
  const bytes = new Uint8Array(length);
  for (let at = 0; at < length; ) {
    const count = readSync(0, bytes, at, length - at, null);
    if (count === 0) return null;
    at += count;
  }
  return bytes;
}

/** Reads the next message, or returns null at end of input. */
function receive() {
  const head = read(4);
  return head && read(new Uint32Array(head.buffer)[0]);
}

/**
 * Ends the process if it computes for too long without sending a message. This measures CPU time,
 * so that a busy machine is never mistaken for an infinite loop. Runs in its own thread.
 */
function watch(messageCount) {
  const MAX_SILENT_CPU_US = 30_000_000;
  let last = { count: 0, usage: process.cpuUsage() };
  setInterval(() => {
    const count = Atomics.load(messageCount, 0);
    if (count !== last.count) last = { count, usage: process.cpuUsage() };
    const { user, system } = process.cpuUsage(last.usage);
    if (user + system > MAX_SILENT_CPU_US) process.kill(process.pid, "SIGKILL");
  }, 1000);
}

const messageCount = new Int32Array(new SharedArrayBuffer(4));
const watchdog = `(${watch})(require("node:worker_threads").workerData)`;
// Without `stdout` and `stderr`, Node would open ours as streams, which makes them non-blocking.
const options = { eval: true, execArgv: [], stdout: true, stderr: true, workerData: messageCount };
new Worker(watchdog, options).unref();

globalThis.name = role;
globalThis.postMessage = (buffer) => {
  Atomics.add(messageCount, 0, 1);
  write(new Uint8Array(Uint32Array.of(buffer.byteLength).buffer));
  write(new Uint8Array(buffer));
};

const hash = readdirSync(`${dir}/assets`).find((name) => /^[0-9a-f]+$/.test(name));
const program = `${dir}/assets/${hash}/lab-worker`;
const bindings = new Function(`${readFileSync(`${program}.js`)}\nreturn wasm_bindgen;`)();
bindings.initSync({ module: readFileSync(`${program}_bg.wasm`) });
let module;
try {
  module = new WebAssembly.Module(receive());
} catch (error) {
  console.error(`${name}: ${error.message}`);
  process.exit(2);
}
globalThis.onmessage({ data: module });
for (let bytes = receive(); bytes; bytes = receive()) globalThis.onmessage({ data: bytes.buffer });
