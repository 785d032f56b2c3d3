// Gives a worker in Node what it gets in a browser: first the user's program, then messages. It is
// the runner, or another worker that is named.
// Here they come by standard input, and its answers leave by standard output, each as its length in
// four bytes and its bytes.
import { readFileSync, readSync, writeSync } from "node:fs";
import { pathToFileURL } from "node:url";

const [folder, name, worker = "runner"] = process.argv.slice(1);

function write(bytes) {
  for (let at = 0; at < bytes.length; ) at += writeSync(1, bytes, at);
}

/** The next `length` bytes; null if the other side is gone. */
function read(length) {
  const bytes = new Uint8Array(length);
  for (let at = 0; at < length; ) {
    const count = readSync(0, bytes, at, length - at, null);
    if (count === 0) return null;
    at += count;
  }
  return bytes;
}

/** The next message; null if the other side is gone. */
function receive() {
  const head = read(4);
  return head && read(new Uint32Array(head.buffer)[0]);
}

globalThis.postMessage = (buffer) => {
  write(new Uint8Array(Uint32Array.of(buffer.byteLength).buffer));
  write(new Uint8Array(buffer));
};

const script = await import(pathToFileURL(`${folder}/${worker}.js`));
script.initSync({ module: readFileSync(`${folder}/${worker}_bg.wasm`) });
let module;
try {
  module = new WebAssembly.Module(receive());
} catch (error) {
  console.error(`${name}: ${error.message}`);
  process.exit(2);
}
globalThis.onmessage({ data: module });
for (let bytes = receive(); bytes; bytes = receive()) globalThis.onmessage({ data: bytes.buffer });
