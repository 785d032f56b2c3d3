// Script for a release's version-independent pages. A data attribute selects the mode:
//
// - `data-forward`: open this page of the newest engine.
// - `data-gone`: report that this engine is missing, and list the others.
// - none: list the engines, with the clusters that each has saved in this browser.
//
// This is a classic script because a sandboxed iframe cannot load modules.
{
  const { dataset, src } = document.currentScript;
  const engines = dataset.engines.split(" ").map(Number);
  const [newest] = engines;
  const query = new URLSearchParams(location.search);
  const resolveUrl = (path) => new URL(path, src).href;
  const savedClusters = () =>
    import(resolveUrl("versions.js")).then((it) => it.savedClusters()).catch(() => new Map());

  /** The newest engine that has saved the cluster in this URL, or else the newest of all. */
  async function chooseEngine() {
    const others = ["embed", "lesson", "new", "recording"];
    const opensOtherContent = location.hash || others.some((name) => query.has(name));
    if (!query.has("cluster") || opensOtherContent) return newest;
    const has = ([engine, names]) => engine <= newest && names.includes(query.get("cluster"));
    return [...(await savedClusters())].find(has)?.[0] ?? newest;
  }

  async function forwardToEngine() {
    const url = new URL(resolveUrl(`e${await chooseEngine()}/${dataset.forward}`));
    [url.search, url.hash] = [location.search, location.hash];
    // The URL may refer to files relative to this page.
    for (const [name, value] of query) {
      const isToml = /^(scenario|playlist|lesson)$/.test(name) && value.endsWith(".toml");
      const isRelative = (isToml || name === "recording") && /^[^:/][^:]*$/.test(value);
      if (isRelative) url.searchParams.set(name, new URL(value, location.href));
    }
    location.replace(url);
  }

  function createElement(name, content, properties) {
    const node = Object.assign(document.createElement(name), properties);
    node.append(...content);
    return node;
  }

  function renderRow(engine, clusters, t) {
    const isAvailable = engines.includes(engine);
    const target = parent === self ? "" : "_blank";
    const link = (text, rest) =>
      isAvailable
        ? createElement("a", [text], { href: resolveUrl(`e${engine}/${rest}`), target })
        : text;
    const note = engine === newest ? t("front-newest") : isAvailable ? "" : t("front-missing");
    const links = clusters.flatMap((name) => [", ", link(name, `?cluster=${name}`)]).slice(1);
    const saved = links.length ? [createElement("p", [t("front-saved"), " ", ...links])] : [];
    return createElement("li", [link(t("front-engine", { engine }), ""), " ", note, ...saved]);
  }

  async function listEngines() {
    const { loadTexts, preferredLang } = await import(resolveUrl("texts.js"));
    const t = await loadTexts((document.documentElement.lang = preferredLang()));
    const keys = dataset.gone ? ["front-gone", "front-gone-help"] : ["front-title", "front-intro"];
    const [title, intro] = keys.map((key) => t(key, { engine: dataset.gone }));
    const main = document.querySelector("main");
    main.append(createElement("h1", [title]), createElement("p", [intro]));
    const saved = await savedClusters();
    const all = [...new Set([...engines, ...saved.keys()])].sort((a, b) => b - a);
    const rows = all.map((engine) => renderRow(engine, saved.get(engine) ?? [], t));
    main.append(createElement("ul", rows));
  }

  if ("forward" in dataset) forwardToEngine();
  else listEngines();
}
