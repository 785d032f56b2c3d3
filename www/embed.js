// The element <raft-playground>: a running cluster inside any page. It is a frame with the
// playground that this file belongs to. docs/reference/embed-api.md tells how to use it.
//
// It works as a classic script, which any host can serve, and as a module.
{
  const MARK = "raft-playground/";
  const VERSION = "1 ";
  // The same list as in crates/web/app-logic/src/state/embed.rs. Settings of the cluster are attributes, too.
  const PARAMETERS = [
    "allow", "at", "caption", "disks", "goal", "lang", "lesson", "paused", "recording", "region",
    "scenario", "show", "speed", "step", "symptom", "text", "theme", "title", "until",
  ];
  // These name one of ours by its id, or a file by its address.
  const SCENARIOS = ["lesson", "scenario"];
  // Attributes of the element itself.
  const OWN = /^(id|class|style|slot|part|is|hidden|role|dir|tabindex|link|src|(on|aria-|data-).*)$/;
  // Pixels, until the frame tells the height that it needs; and its limits.
  const HEIGHT = 420;
  const [LEAST, MOST] = [100, 2000];
  const EVENTS = ["ready", "state", "goal", "answer", "step"];
  // A module does not know its own element.
  const SCRIPT = document.currentScript ?? document.querySelector('script[src*="embed.js"]');

  /** An address, or nothing if the text is none. */
  function parse(text, base) {
    try {
      return new URL(text, base);
    } catch {
      return null;
    }
  }

  /** The address of the file that an attribute names: beside this page, not beside the playground. */
  function fileOf({ name, value }) {
    const isFile = name === "recording" || (SCENARIOS.includes(name) && value.includes(".toml"));
    return isFile && value ? parse(value, document.baseURI)?.href : undefined;
  }

  // The distance of the lower edge from the top of the page, without transformations: slides are
  // scaled.
  function bottom(element) {
    let edge = element.offsetHeight;
    for (let box = element; box; box = box.offsetParent) {
      edge += box.offsetTop + (box === element ? 0 : box.clientTop);
    }
    return edge;
  }

  class RaftPlayground extends HTMLElement {
    static observedAttributes = [...PARAMETERS, "link", "src"];

    #frame = null;
    // The height that the frame needs, in pixels.
    #height = HEIGHT;
    #isReady = false;
    #isSeen = false;
    #last = 0;
    // Requests without an answer, by number. They are sent when the cluster is ready.
    #waiting = new Map();
    #view = new IntersectionObserver((entries) => this.#see(entries.at(-1).isIntersecting), {
      rootMargin: "100px",
    });
    #hear = (event) => this.#take(event);
    // Our own events are not trusted.
    #resized = (event) => event.isTrusted && this.#fit();

    connectedCallback() {
      if (!this.style.display) this.style.display = "block";
      // Keeps the place until the frame is there.
      this.style.minHeight = `${HEIGHT}px`;
      addEventListener("message", this.#hear);
      addEventListener("resize", this.#resized);
      this.#view.observe(this);
    }

    disconnectedCallback() {
      removeEventListener("message", this.#hear);
      removeEventListener("resize", this.#resized);
      this.#view.disconnect();
      this.#close("the element was removed");
      this.#frame?.remove();
      this.#frame = null;
    }

    attributeChangedCallback(name, before, now) {
      if (!this.#frame || before === now) return;
      this.#close("the cluster was replaced");
      this.#frame.src = this.address;
    }

    /** The address of the frame. A plain iframe with it shows the same. */
    get address() {
      const home = SCRIPT?.src || location.href;
      const url = parse(this.getAttribute("src") || "./", home) ?? new URL("./", home);
      // A link from "Share" names a scene, or has its run after the #.
      const link = this.getAttribute("link");
      const { hash, searchParams } = parse(link ?? "about:blank", document.baseURI) ?? {};
      searchParams?.forEach((value, name) => url.searchParams.set(name, value));
      url.hash = hash ?? "";
      // The playground says that this is no such link.
      if (link !== null && !hash && !searchParams?.size) url.searchParams.set("link", link);
      url.searchParams.set("embed", "1");
      for (const { name, value } of this.attributes) {
        const text = fileOf({ name, value }) ?? (name === "paused" ? value || "1" : value);
        if (!OWN.test(name)) url.searchParams.set(name.replaceAll("-", "_"), text);
      }
      return url.href;
    }

    /** Asks the cluster for something, such as "crash S2". Resolves when it is done. */
    ask(line) {
      return new Promise((resolve, reject) => {
        this.#last += 1;
        this.#waiting.set(this.#last, { line, resolve, reject });
        if (this.#isReady) this.#send(this.#last, line);
      });
    }

    #see(isSeen) {
      this.#isSeen = isSeen;
      if (isSeen && !this.#frame) {
        this.#frame = document.createElement("iframe");
        this.#frame.title = this.title || "Raft Playground";
        this.#frame.allow = "clipboard-write";
        this.#frame.style.cssText = `display: block; width: 100%; height: ${HEIGHT}px; border: 0`;
        this.#frame.src = this.address;
        this.replaceChildren(this.#frame);
        this.style.minHeight = "";
        this.#fit();
      } else if (this.#isReady) {
        // A frame on a hidden slide does not notice by itself that nobody sees it.
        this.#send(0, isSeen ? "back" : "away");
        if (isSeen) this.#fit();
      }
    }

    // Gives the frame the height that it needs, or what there is room for: a slide does not scroll.
    #fit() {
      if (!this.#frame || !this.getClientRects().length) return;
      const { style } = this.#frame;
      const excess = () => {
        style.height = `${this.#height + 1}px`;
        const heights = new Map();
        for (let box = this; box; box = box.parentElement) heights.set(box, box.offsetHeight);
        style.height = `${this.#height}px`;
        return this.#excess((box) => box.offsetHeight !== heights.get(box));
      };
      if (excess() === null) return;
      // A deck that centres its slides moves this one up, and then back.
      dispatchEvent(new Event("resize"));
      style.height = `${Math.max(this.#height - excess(), LEAST)}px`;
      dispatchEvent(new Event("resize"));
    }

    // How many pixels of the frame are cut off, or cover what follows; null if the page scrolls.
    // `grows` tells whether a box is as high as what is in it.
    #excess(grows) {
      let inner = this.#frame;
      for (let box = this; box; box = box.parentElement) {
        const { overflowY } = getComputedStyle(box);
        const isCut = overflowY !== "visible";
        const isRoot = box === document.documentElement;
        if (/auto|scroll/.test(overflowY) || (isRoot && !isCut)) return null;
        // Browsers apply what the body says to the window.
        const edge = isCut && box.contains(document.body) ? innerHeight : bottom(box);
        // What follows the embed on the same slide needs room, too.
        const rest = box === this.parentElement ? box.scrollHeight - box.clientHeight : 0;
        const excess = Math.max(bottom(inner) - edge, rest);
        // Nothing follows a box that is as high as the window: the whole page scrolls.
        const isPage = box.offsetHeight === innerHeight && !box.nextElementSibling?.offsetHeight;
        if (excess > 0 && (isCut || !isPage)) return excess;
        if (excess <= 0 && !grows(box)) return 0;
        if (excess <= 0) inner = box;
      }
      return null;
    }

    #send(number, line) {
      const text = `${MARK}${VERSION}${number} ${line}`;
      this.#frame.contentWindow.postMessage(text, new URL(this.#frame.src).origin);
    }

    #close(reason) {
      this.#isReady = false;
      for (const { reject } of this.#waiting.values()) reject(new Error(reason));
      this.#waiting.clear();
    }

    #take({ source, origin, data, ports }) {
      if (!this.#frame || source !== this.#frame.contentWindow) return;
      // The frame may have gone to another site.
      if (origin !== new URL(this.#frame.src).origin) return;
      if (typeof data !== "string" || !data.startsWith(MARK)) return;
      const text = data.slice(MARK.length);
      let message = null;
      try {
        if (text.startsWith(VERSION)) message = JSON.parse(text.slice(VERSION.length));
      } catch {
        // Reported below.
      }
      if (typeof message !== "object" || !message) {
        console.warn("<raft-playground> cannot read a message; embed.js may be of another version.");
      } else if (this.#waiting.has(message.answer)) {
        const { resolve, reject } = this.#waiting.get(message.answer);
        this.#waiting.delete(message.answer);
        if ("error" in message) reject(new Error(message.error));
        else resolve(message.value);
      } else if (message.event === "size") {
        this.#height = Math.min(Math.max(Number(message.height) || HEIGHT, LEAST), MOST);
        this.#fit();
      } else if (message.event === "file" && ports.length) {
        this.#lend(message.address, ports[0]);
      } else if (/^key(down|up)$/.test(message.event)) {
        this.#press(message);
      } else if (EVENTS.includes(message.event)) {
        this.#tell(message);
      }
    }

    // The frame gets the files that the attributes name, and no others of this site.
    async #lend(address, port) {
      const isNamed = address && [...this.attributes].map(fileOf).includes(address);
      port.postMessage("fetching");
      const response = isNamed ? await fetch(address).catch(() => null) : null;
      port.postMessage(response?.ok ? await response.blob().catch(() => null) : null);
    }

    // A key that the cluster does not use belongs to this page: a presenter's remote control goes
    // on to the next slide. It is not for another element of this page that has the focus. Firefox
    // says that none has it while a hidden slide comes back, or right after the click.
    #press({ event, key, code, keyCode, repeat, shiftKey, ctrlKey, altKey, metaKey }) {
      if (![this.#frame, document.body].includes(document.activeElement)) return;
      const modifiers = { shiftKey, ctrlKey, altKey, metaKey };
      // Older decks look at the number of the key.
      const press = { key, code, keyCode, which: keyCode, repeat, ...modifiers };
      this.dispatchEvent(new KeyboardEvent(event, { ...press, bubbles: true, cancelable: true }));
    }

    #tell({ event, time, detail }) {
      if (event === "ready" && !this.#isReady) {
        this.#isReady = true;
        for (const [number, { line }] of this.#waiting) this.#send(number, line);
        if (!this.#isSeen) this.#send(0, "away");
      }
      const link = () => this.ask(`link ${time}`);
      this.dispatchEvent(new CustomEvent(event, { detail: { ...detail, time, link } }));
    }
  }

  if (!customElements.get("raft-playground")) {
    customElements.define("raft-playground", RaftPlayground);
  }
}
