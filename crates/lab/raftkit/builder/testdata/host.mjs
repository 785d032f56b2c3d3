// Runs the tests in a raft.wasm in virtual time, and prints the trace along with their output:
//
//   node host.mjs raft.wasm PATTERN SEED NAME=VALUE…
//
// A setting such as "@1500=crash 2" sends a command after 1500 virtual milliseconds, and
// "@9000=end" ends the run.
//
// This is a minimal host for tests. The page and `cargo xtask check-raft` use crates/lab/wasi-host.
import { readFileSync } from 'node:fs';

const [file, pattern, seed, ...given] = process.argv.slice(2);
const settings = given.filter((setting) => !setting.startsWith('@'));
const commands = given
  .filter((setting) => setting.startsWith('@'))
  .map((setting) => /^@(\d+)=(.*)$/s.exec(setting).slice(1));
const ENOSYS = 52;
const EBADF = 8;
const ENOENT = 44;
const EPOCH_NS = 1_700_000_000_000_000_000n;

/** Thrown when the program exits. */
class Exit extends Error {
  constructor(code) {
    super(`exit ${code}`);
    this.code = code;
  }
}

let now = 0; // ns
let random = (Number(seed) * 2654435761 + 1) >>> 0;
let output = '';
let rest = '';
let input = '';
let memory;

function nextRandom() {
  random ^= random << 13;
  random ^= random >>> 17;
  random ^= random << 5;
  return random >>> 0;
}

const view = () => new DataView(memory.buffer);
const bytes = (at, length) => new Uint8Array(memory.buffer, at, length);
const text = (at, length) => new TextDecoder().decode(bytes(at, length));

function list(items) {
  const all = items.map((item) => new TextEncoder().encode(`${item}\0`));
  return {
    sizes: (count, size) => {
      view().setUint32(count, all.length, true);
      view().setUint32(size, all.reduce((sum, item) => sum + item.length, 0), true);
      return 0;
    },
    get: (pointers, at) => {
      for (const item of all) {
        view().setUint32(pointers, at, true);
        bytes(at, item.length).set(item);
        pointers += 4;
        at += item.length;
      }
      return 0;
    },
  };
}

const args = list(['raft.test', `-test.run=${pattern}`, '-test.v', '-test.timeout=600s']);
const environ = list(settings);

const wasi = {
  args_sizes_get: args.sizes,
  args_get: args.get,
  environ_sizes_get: environ.sizes,
  environ_get: environ.get,
  clock_time_get: (id, _, at) => {
    now += 500;
    view().setBigUint64(at, BigInt(now) + (id === 0 ? EPOCH_NS : 0n), true);
    return 0;
  },
  random_get: (at, length) => {
    for (const i of bytes(at, length).keys()) bytes(at, length)[i] = nextRandom();
    return 0;
  },
  // All goroutines are asleep, so advance the clock to the earliest timer.
  poll_oneoff: (subscriptions, events, count, eventCount) => {
    let wait = Infinity;
    for (let i = 0; i < count; i++) {
      const timeout = Number(view().getBigUint64(subscriptions + 48 * i + 24, true));
      if (view().getUint8(subscriptions + 48 * i + 8) === 0) wait = Math.min(wait, timeout);
      bytes(events + 32 * i, 32).fill(0);
      bytes(events + 32 * i, 8).set(bytes(subscriptions + 48 * i, 8));
    }
    if (wait !== Infinity) now += wait + (nextRandom() % 50_000);
    view().setUint32(eventCount, count, true);
    return 0;
  },
  fd_write: (fd, vectors, count, written) => {
    let size = 0;
    for (let i = 0; i < count; i++) {
      const length = view().getUint32(vectors + 8 * i + 4, true);
      rest += text(view().getUint32(vectors + 8 * i, true), length);
      size += length;
    }
    view().setUint32(written, size, true);
    const lines = rest.split('\n');
    rest = lines.pop();
    for (const line of lines) output += `${line}\n`;
    return 0;
  },
  fd_read: (_, vectors, __, read) => {
    const encoded = new TextEncoder().encode(input);
    input = '';
    bytes(view().getUint32(vectors, true), encoded.length).set(encoded);
    view().setUint32(read, encoded.length, true);
    return 0;
  },
  fd_fdstat_get: (fd, at) => {
    bytes(at, 24).fill(0);
    return fd > 2 ? EBADF : 0;
  },
  // The file system supports directories but not files.
  fd_prestat_get: (fd, at) => {
    if (fd !== 3) return EBADF;
    view().setUint32(at, 0, true);
    view().setUint32(at + 4, 1, true);
    return 0;
  },
  fd_prestat_dir_name: (_, at) => {
    bytes(at, 1)[0] = '/'.charCodeAt(0);
    return 0;
  },
  path_create_directory: () => 0,
  path_filestat_get: () => ENOENT,
  sched_yield: () => 0,
  proc_exit: (code) => {
    throw new Exit(code);
  },
};

const raftkit = {
  trace: (at, length) => {
    output += `{"us":${Math.floor(now / 1000)},${text(at, length).slice(1)}\n`;
  },
  spin: () => {
    now += 20_000;
  },
  save: (size) => {
    now += 40 * size;
  },
};

const module = new WebAssembly.Module(readFileSync(file));
const imports = { wasi_snapshot_preview1: {}, raftkit };
for (const { module: from, name } of WebAssembly.Module.imports(module)) {
  if (from !== 'raftkit') imports[from][name] = wasi[name] ?? (() => ENOSYS);
}
const { exports } = new WebAssembly.Instance(module, imports);
memory = exports.memory;
try {
  exports._initialize();
  exports.raftkit_begin();
  for (const [ms, command] of commands) {
    const left = () => Math.ceil((ms * 1e6 - now) / 1000);
    while (left() > 0) exports.raftkit_step(Math.min(left(), 100_000));
    if (command === 'end') throw new Exit(0);
    input = command;
    exports.raftkit_read_commands();
  }
  for (;;) exports.raftkit_step(100_000);
} catch (error) {
  // After printing a panic, Go exits with a trap.
  const hasPanicked = error instanceof WebAssembly.RuntimeError && output.includes('panic: ');
  if (!(error instanceof Exit || hasPanicked)) throw error;
  process.exitCode = hasPanicked ? 2 : error.code;
  process.stdout.write(output + rest);
}
