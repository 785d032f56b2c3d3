// Runs a role of `lab-worker` in Node. Standard input carries the user's program and then the
// requests, and standard output the responses. Each message is preceded by its 4-byte length.
import { readFileSync, readSync, writeSync } from "node:fs";
import { pathToFileURL } from "node:url";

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

globalThis.name = role;
globalThis.postMessage = (buffer) => {
  write(new Uint8Array(Uint32Array.of(buffer.byteLength).buffer));
  write(new Uint8Array(buffer));
};

const script = await import(pathToFileURL(`${dir}/lab-worker.js`));
script.initSync({ module: readFileSync(`${dir}/lab-worker_bg.wasm`) });
let module;
try {
  module = new WebAssembly.Module(receive());
} catch (error) {
  console.error(`${name}: ${error.message}`);
  process.exit(2);
}
globalThis.onmessage({ data: module });
for (let bytes = receive(); bytes; bytes = receive()) globalThis.onmessage({ data: bytes.buffer });
