// Writes and reads the IndexedDB dumps of `tests/corpus`. This is the start of a test's script.

const result = (request) => new Promise((resolve, reject) => {
  request.onsuccess = () => resolve(request.result);
  request.onerror = () => reject(request.error);
});

const databaseNames = async () => (await indexedDB.databases()).map(({ name }) => name).sort();

const mapValues = (object, convert) =>
  Object.fromEntries(Object.entries(object).map(([key, value]) => [key, convert(value)]));

function decode(value) {
  // Firefox runs a test's script in a sandbox, whose own buffers are no valid keys.
  const bytes = (text) =>
    new window.Uint8Array(Array.from(atob(text), (char) => char.charCodeAt(0)));
  if (value === null || typeof value !== "object") return value;
  if (Array.isArray(value)) return value.map(decode);
  if ("Uint8Array" in value) return bytes(value.Uint8Array);
  if ("ArrayBuffer" in value) return bytes(value.ArrayBuffer).buffer;
  return mapValues(value, decode);
}

function encode(value) {
  // `instanceof` fails for a buffer from another realm.
  const type = Object.prototype.toString.call(value).slice(8, -1);
  if (type === "Array") return value.map(encode);
  if (type === "Object") return mapValues(value, encode);
  if (type !== "Uint8Array" && type !== "ArrayBuffer") return value;
  const chars = Array.from(new Uint8Array(value), (byte) => String.fromCharCode(byte));
  return { [type]: btoa(chars.join("")) };
}

async function restore(text) {
  for (const { name, version, stores } of JSON.parse(text).databases) {
    const request = indexedDB.open(name, version);
    request.onupgradeneeded = () => {
      for (const { name, rows } of stores) {
        const store = request.result.createObjectStore(name);
        for (const [key, value] of rows) store.put(decode(value), decode(key));
      }
    };
    (await result(request)).close();
  }
  return null;
}

async function dump(prefix) {
  const databases = [];
  for (const name of (await databaseNames()).filter((name) => name.startsWith(prefix))) {
    const database = await result(indexedDB.open(name));
    const stores = [];
    for (const table of Array.from(database.objectStoreNames)) {
      const store = database.transaction(table).objectStore(table);
      const [keys, values] = await Promise.all([store.getAllKeys(), store.getAll()].map(result));
      stores.push({ name: table, rows: keys.map((key, at) => [encode(key), encode(values[at])]) });
    }
    databases.push({ name, version: database.version, stores });
    database.close();
  }
  return JSON.stringify({ databases });
}
