// Globals that the page's scripts share with each other and with the app.

declare var downloadProblem:
  | { file: string; kind: "stalled" | "failed" | "outdated"; detail: string }
  | undefined;
declare var fetchFile: (url: string, limit: number) => Promise<Response>;
declare var firstTexts: { tag: string; source: string };
declare var isOutdated: () => Promise<boolean>;
declare var loadTexts: (tag: string) => Promise<string>;
declare var startWorker: (role: string) => unknown;
/** Defined by reveal.js, in the example slides. */
declare var Reveal: {
  initialize(options: object): void;
  on(name: string, listener: (event: Record<string, HTMLElement>) => void): void;
  getSlides(): HTMLElement[];
  getCurrentSlide(): HTMLElement;
  isOverview(): boolean;
  isPaused(): boolean;
  next(): void;
  prev(): void;
};

// The build generates these modules.
declare module "*/app.js" {
  export default function init(options: { module_or_path: WebAssembly.Module }): Promise<unknown>;
}
declare module "*/sizes.js" {
  const sizes: Record<string, number>;
  export default sizes;
}
