// The page "Check hand-ins": its form, its table and its workers. Everything that reads, judges or
// words a hand-in is in crates/teach/submissions. It is a classic script, to set the theme before the first
// paint.
{
  const WORKERS_MAX = 8;
  const root = document.documentElement;
  const query = new URLSearchParams(location.search);

  /** What the address names, or what the user chose in the playground. */
  const chosen = (name) => {
    try {
      return query.get(name) || localStorage.getItem(`raft-playground-${name}`);
    } catch {
      return null;
    }
  };
  root.dataset.theme = chosen("theme") || "auto";
  const isChinese = (chosen("lang") || navigator.language).startsWith("zh");
  const TEXTS = isChinese
    ? {
        progress: (done, all) => `正在检查：${done} / ${all}`,
        waiting: "等待中",
        open: "打开",
        everything: "全部",
        noLinks: "列表中没有指向运行的链接。这样的链接包含 #run=。",
        failed: (reason) => `检查无法运行。它需要 WebAssembly 和网络连接。（${reason}）`,
        copied: "已复制",
        copyByHand: "浏览器不允许复制。请复制下面选中的文字。",
      }
    : {
        progress: (done, all) => `Checking: ${done} of ${all}`,
        waiting: "Waiting",
        open: "Open",
        everything: "everything",
        noLinks: "The list has no link to a run. Such a link has #run= in it.",
        failed: (reason) => `The check cannot run. It needs WebAssembly and a network. (${reason})`,
        copied: "Copied",
        copyByHand: "The browser does not allow copying. Copy the selected text below.",
      };

  const find = (id) => document.getElementById(id);

  /** The worker has ended, and cannot be asked again. */
  class WorkerEnded extends Error {}

  /** A worker that answers one request at a time. After `signal` it never answers. */
  class Checker {
    #worker = new Worker("./handins.worker.js", { type: "module", name: "handins" });

    /** Starts a worker, and prepares the exercise in it. */
    static async open(task, signal) {
      signal.throwIfAborted();
      const checker = new Checker();
      signal.addEventListener("abort", () => checker.end());
      await checker.#answer();
      checker.exercise = await checker.ask({ Open: task });
      return checker;
    }

    ask(request) {
      this.#worker.postMessage([request, isChinese ? "Zh" : "En"]);
      return this.#answer();
    }

    end() {
      this.#worker.onmessage = null;
      this.#worker.terminate();
    }

    #answer() {
      return new Promise((resolve, reject) => {
        const fail = (reason) => {
          this.end();
          reject(new WorkerEnded(reason));
        };
        this.#worker.onerror = (event) => {
          event.preventDefault();
          fail(event.message ?? "handins.worker.js");
        };
        this.#worker.onmessage = ({ data }) => {
          if ("Ok" in data) resolve(data.Ok);
          else if ("Err" in data) reject(new Error(data.Err));
          else fail(data.Panicked);
        };
      });
    }
  }

  // The lecturer's file, as `{ name, bytes }`.
  let file = null;
  // Ends the workers of the check that runs.
  let running = null;

  function showRow(nth, { name, status, verdict, at, story, duplicate, run }) {
    const row = find("row").content.firstElementChild.cloneNode(true);
    const put = (selector, text) => (row.querySelector(selector).textContent = text ?? "");
    row.dataset.status = status;
    row.querySelector("use").setAttribute("href", `#i-${status}`);
    put("th", name || String(nth + 1));
    put(".hi-verdict span", verdict);
    put(".hi-at", at && `${at} s`);
    put(".hi-story span", story);
    put(".hi-story b", duplicate);
    put("a span", TEXTS.open);
    // Always in this playground: a student's address could show anything.
    const href = `./${location.search}${run}`;
    if (run) Object.assign(row.querySelector("a"), { href, hidden: false });
    const old = find("rows").children[nth];
    if (old) old.replaceWith(row);
    else find("rows").append(row);
  }

  function showResult(list, { goal, allow }) {
    find("goal-shown").textContent = goal;
    find("allow-shown").textContent = allow ?? TEXTS.everything;
    find("summary").textContent = TEXTS.progress(0, list.length);
    find("said").textContent = "";
    find("rows").replaceChildren();
    list.forEach(({ name }, nth) => {
      showRow(nth, { name, status: "waiting", verdict: TEXTS.waiting });
    });
    find("result").dataset.state = "running";
    find("copy").disabled = find("table").hidden = find("new").hidden = true;
    find("result").hidden = false;
    find("summary").focus();
  }

  function showForm(error) {
    running?.abort();
    find("check").disabled = find("new").hidden = false;
    find("result").hidden = true;
    Object.assign(find("error"), { textContent: error ?? "", hidden: !error });
  }

  /** Checks all hand-ins in several workers, and shows each row as its run ends. */
  async function checkAll(list, first, open) {
    const rows = [];
    let [next, done] = [0, 0];
    const work = async (checker) => {
      for (let nth = next++; nth < list.length; nth = next++) {
        try {
          rows[nth] = await checker.ask({ Check: list[nth] });
        } catch (error) {
          console.warn(error);
          checker = await open();
          rows[nth] = await checker.ask({ GiveUp: list[nth] });
        }
        showRow(nth, rows[nth]);
        done += 1;
        find("summary").textContent = TEXTS.progress(done, list.length);
      }
      return checker;
    };
    const count = Math.min(navigator.hardwareConcurrency || 2, WORKERS_MAX, list.length);
    const others = Array.from({ length: count - 1 }, () => open().then(work));
    const [checker] = await Promise.all([work(first), ...others]);
    return checker.ask({ Finish: rows });
  }

  async function check() {
    running = new AbortController();
    const { signal } = running;
    const [embed, goal, allow] = ["embed", "goal", "allow"].map((id) => find(id).value);
    const task = { embed, file, goal, allow };
    const open = () => Checker.open(task, signal);
    find("check").disabled = find("error").hidden = true;
    try {
      const first = await open();
      const list = await first.ask({ Read: find("list").value });
      if (!list.some(({ runs }) => runs.length)) return showForm(TEXTS.noLinks);
      showResult(list, first.exercise);
      const { rows, summary, table } = await checkAll(list, first, open);
      rows.forEach((row, nth) => row.duplicate && showRow(nth, row));
      find("summary").textContent = summary;
      find("table").value = table;
      find("copy").disabled = false;
      find("result").dataset.state = "done";
      running.abort();
    } catch (error) {
      if (signal.aborted) return;
      showForm(error instanceof WorkerEnded ? TEXTS.failed(error.message) : error.message);
    }
  }

  async function copy() {
    try {
      await navigator.clipboard.writeText(find("table").value);
      find("said").textContent = TEXTS.copied;
    } catch {
      // Browsers have a clipboard only for pages from https and localhost.
      find("said").textContent = TEXTS.copyByHand;
      find("table").hidden = false;
      find("table").select();
    }
  }

  /** Spreadsheets also write UTF-16, and the older encoding of their country. */
  function decode(bytes) {
    const encoding = bytes[0] === 0xff && bytes[1] === 0xfe ? "utf-16le" : "utf-8";
    try {
      return new TextDecoder(encoding, { fatal: true }).decode(bytes);
    } catch {
      return new TextDecoder(isChinese ? "gb18030" : "windows-1252").decode(bytes);
    }
  }

  function setFile(next) {
    file = next;
    find("file-name").textContent = file?.name ?? "";
    find("chosen").hidden = !file;
  }

  /** Takes the file of the exercise, or adds a file to the list. */
  async function take(given, isExercise = /\.(toml|raftrec)$/i.test(given.name)) {
    const bytes = new Uint8Array(await given.arrayBuffer());
    const list = find("list");
    if (isExercise) setFile({ name: given.name, bytes });
    else list.value = [list.value.trimEnd(), decode(bytes)].filter(Boolean).join("\n");
    showForm();
  }

  addEventListener("dragover", (event) => event.preventDefault());
  addEventListener("drop", (event) => {
    const files = [...event.dataTransfer.files];
    if (files.length) event.preventDefault();
    files.forEach((dropped) => take(dropped).catch((error) => showForm(error.message)));
  });

  addEventListener("DOMContentLoaded", () => {
    if (isChinese) {
      root.lang = "zh-CN";
      for (const one of document.querySelectorAll("[data-zh]")) {
        one[one.matches("input") ? "placeholder" : "textContent"] = one.dataset.zh;
      }
      document.title = document.querySelector("h1").textContent;
    }
    find("form").onsubmit = (event) => {
      event.preventDefault();
      check();
    };
    find("choose").onclick = () => find("file").click();
    find("file").onchange = async ({ target }) => {
      if (target.files.length) await take(target.files[0], true);
      // The same file can be chosen again after a change.
      target.value = "";
    };
    find("remove").onclick = () => {
      setFile(null);
      find("choose").focus();
    };
    find("copy").onclick = copy;
    for (const button of document.querySelectorAll("[data-edits]")) {
      button.onclick = () => {
        showForm();
        find(button.dataset.edits).focus();
      };
    }
  });
}
