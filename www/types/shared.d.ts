// Globals that both the page and its workers define.

/** Resolves to a file of this build. See downloads.js. */
declare var loadAsset: (name: string, onProgress?: (fraction: number) => void) => Promise<any>;
/** The URL of the playground's directory. */
declare var siteUrl: string;
