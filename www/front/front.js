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

  function row(engine, clusters, t) {
    const isHere = engines.includes(engine);
    const target = parent === self ? "" : "_blank";
    const link = (text, rest) =>
      isHere ? element("a", [text], { href: address(`e${engine}/${rest}`), target }) : text;
    const note = engine === newest ? t("front-newest") : isHere ? "" : t("front-missing");
    const links = clusters.flatMap((name) => [", ", link(name, `?cluster=${name}`)]).slice(1);
    const saved = links.length ? [element("p", [t("front-saved"), " ", ...links])] : [];
    return element("li", [link(t("front-engine", { engine }), ""), " ", note, ...saved]);
  }

  async function list() {
    const { loadTexts, preferredLang } = await import(address("texts.js"));
    const t = await loadTexts((document.documentElement.lang = preferredLang()));
    const keys = dataset.gone ? ["front-gone", "front-gone-help"] : ["front-title", "front-intro"];
    const [title, more] = keys.map((key) => t(key, { engine: dataset.gone }));
    const main = document.querySelector("main");
    main.append(element("h1", [title]), element("p", [more]));
    const saved = await savedClusters();
    const all = [...new Set([...engines, ...saved.keys()])].sort((one, other) => other - one);
    main.append(element("ul", all.map((engine) => row(engine, saved.get(engine) ?? [], t))));
  }

  if ("forward" in dataset) forward();
  else list();
}
