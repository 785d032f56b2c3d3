// The pages of a release that belong to no engine. An attribute of this script says what to do:
//
// - `data-forward`: open this page of the newest engine.
// - `data-gone`: say that this engine is missing, and list the others.
// - none: list the engines, with the clusters that each has saved in this browser.
//
// It is a classic script, because a sandboxed frame may not load modules.
{
  const { dataset, src } = document.currentScript;
  const engines = dataset.engines.split(" ").map(Number);
  const [newest] = engines;
  const query = new URLSearchParams(location.search);
  const address = (path) => new URL(path, src).href;
  const savedClusters = () =>
    import(address("versions.js")).then((it) => it.savedClusters()).catch(() => new Map());

  const TEXTS = {
    en: {
      title: "Versions of Raft Playground",
      why: "Links, recordings and saved clusters open in the engine that made them.",
      gone: (engine) => `This address needs engine ${engine}, which this site does not have.`,
      ask: (engine) => `Ask the owner of this site for a release with the folder e${engine}.`,
      engine: (engine) => `Engine ${engine}`,
      newest: " (newest)",
      missing: " (not on this site)",
      saved: "Saved in this browser: ",
    },
    "zh-CN": {
      title: "Raft Playground 的版本",
      why: "链接、录制和已保存的集群都在生成它们的引擎中打开。",
      gone: (engine) => `此地址需要引擎 ${engine}，但本站没有该版本。`,
      ask: (engine) => `请联系本站的维护者，部署包含 e${engine} 文件夹的发行版。`,
      engine: (engine) => `引擎 ${engine}`,
      newest: "（最新）",
      missing: "（本站没有）",
      saved: "保存在此浏览器中：",
    },
  };

  /** The newest engine that has saved the cluster of this address, or else the newest of all. */
  async function chooseEngine() {
    const others = ["embed", "lesson", "new", "recording"];
    const isAboutMore = location.hash || others.some((name) => query.has(name));
    if (!query.has("cluster") || isAboutMore) return newest;
    const has = ([engine, names]) => engine <= newest && names.includes(query.get("cluster"));
    return [...(await savedClusters())].find(has)?.[0] ?? newest;
  }

  async function forward() {
    const url = new URL(address(`e${await chooseEngine()}/${dataset.forward}`));
    [url.search, url.hash] = [location.search, location.hash];
    // The address may name files beside this page.
    for (const [name, value] of query) {
      const isToml = /^(scenario|playlist|lesson)$/.test(name) && value.endsWith(".toml");
      const isRelative = (isToml || name === "recording") && /^[^:/][^:]*$/.test(value);
      if (isRelative) url.searchParams.set(name, new URL(value, location.href));
    }
    location.replace(url);
  }

  function element(name, content, properties) {
    const made = Object.assign(document.createElement(name), properties);
    made.append(...content);
    return made;
  }

  function language() {
    let kept = null;
    try {
      kept = localStorage.getItem("raft-playground-lang");
    } catch {
      // A frame may have no storage.
    }
    return (query.get("lang") ?? kept ?? navigator.language).startsWith("zh") ? "zh-CN" : "en";
  }

  function row(engine, clusters, texts) {
    const isHere = engines.includes(engine);
    const target = parent === self ? "" : "_blank";
    const link = (text, rest) =>
      isHere ? element("a", [text], { href: address(`e${engine}/${rest}`), target }) : text;
    const note = engine === newest ? texts.newest : isHere ? "" : texts.missing;
    const links = clusters.flatMap((name) => [", ", link(name, `?cluster=${name}`)]).slice(1);
    const saved = links.length ? [element("p", [texts.saved, ...links])] : [];
    return element("li", [link(texts.engine(engine), ""), note, ...saved]);
  }

  async function list() {
    const texts = TEXTS[(document.documentElement.lang = language())];
    const { gone } = dataset;
    const [title, more] = gone ? [texts.gone(gone), texts.ask(gone)] : [texts.title, texts.why];
    const main = document.querySelector("main");
    main.append(element("h1", [title]), element("p", [more]));
    const saved = await savedClusters();
    const all = [...new Set([...engines, ...saved.keys()])].sort((one, other) => other - one);
    main.append(element("ul", all.map((engine) => row(engine, saved.get(engine) ?? [], texts))));
  }

  if ("forward" in dataset) forward();
  else list();
}
