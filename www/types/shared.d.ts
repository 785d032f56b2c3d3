// Globals that both the page and its workers define.

/** Resolves to a file of this build. See downloads.js. */
declare var loadAsset: (name: string, onProgress?: (fraction: number) => void) => Promise<any>;
/** The URL of the page's directory. */
declare var siteUrl: string;
/** The roles that each worker program implements, by the program's name. */
declare var workerRoles: Record<string, string[]>;
