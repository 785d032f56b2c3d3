// Shows "Run your own Raft". The page adds this script each time the user opens it, or drops a file
// there. `files` is a list of them, or whether to open the lesson. The program asks for runs on the
// stage by `ask`. It is fetched the first time, and lives on in `window.ownRaft` while the page
// shows the cluster.
{
  const { files, ask, src } = document.currentScript;
  const root = document.documentElement;

  const load = async (page) => {
    const style = document.createElement("link");
    const styled = new Promise((resolve, reject) => {
      Object.assign(style, { rel: "stylesheet", onload: resolve, onerror: reject });
      style.href = new URL("./own-raft.css", src);
    });
    document.head.append(style);
    const program = await import("./own-raft.js");
    await styled;
    await program.default({ module_or_path: new URL("./own-raft_bg.wasm", src) });
    const translate = () => page.translate(root.lang);
    new MutationObserver(translate).observe(root, { attributeFilter: ["lang"] });
  };

  const open = async () => {
    // The page draws this place as soon as it has its texts.
    let place = null;
    while (!(place = document.getElementById("own-raft"))) await new Promise(requestAnimationFrame);
    const page = (window.ownRaft ??= { root: document.createElement("div") });
    if (!page.root.hasAttribute("role")) page.root.setAttribute("role", "main");
    place.replaceChildren(page.root);
    page.ask = ask;
    try {
      await (page.loaded ??= load(page));
      page.open(files);
    } catch (error) {
      console.warn(error);
      // The next time it is fetched again.
      delete window.ownRaft;
      const isChinese = root.lang.startsWith("zh");
      page.root.textContent = isChinese
        ? "无法加载这一页，它需要网络连接。"
        : "This page could not be loaded. It needs a network.";
    }
  };
  open();
}
