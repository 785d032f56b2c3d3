// Global types for embed.js. See docs/reference/embed-api.md for all attributes,
// requests and events.

/** Attributes of <raft-playground>. Cluster settings such as `stores` are also accepted. */
interface RaftPlaygroundAttributes {
  /** Commands that the reader and the host page may run, such as `crash restart`, or `none`. */
  allow?: string;
  /** The time at which to open the scenario, in seconds. */
  at?: number | string;
  /** A caption below the title. Defaults to the scenario's caption; "" hides it. */
  caption?: string;
  /** The name of the real disks. By default, it follows from the page and the element's `id`. */
  cluster?: string;
  disks?: "real" | "simulated";
  /** The reader's goal, for example `leads(S3); always up(S1 S2 S3)`. */
  goal?: string;
  lang?: "en" | "zh";
  /** A lesson ID, or the URL of a `.toml` lesson file. */
  lesson?: string;
  paused?: boolean | "";
  /** The URL of a recording. Origins other than the playground's must allow CORS. */
  recording?: string;
  /** The ID of the region to show. */
  region?: number | string;
  /** A built-in scenario ID such as `figure-8`, or the URL of a `.toml` file. */
  scenario?: string;
  /** Any of `stage map timeline log client inspector operations controls`. */
  show?: string;
  /** `"auto"`, or the speed relative to real time, from 0.01 to 10. */
  speed?: number | string;
  /** The label or the number of the only stage to show, such as `c` or `3`. */
  stage?: number | string;
  /** The lesson step, starting at 1. */
  step?: number | string;
  /** An error message for the symptom finder. */
  symptom?: string;
  text?: "normal" | "large";
  theme?: "auto" | "light" | "dark";
  title?: string;
  /** Pauses on the first occurrence of this event. */
  until?: "leader" | "vote" | "commit" | "snapshot" | "members" | "split";
  /** A link from "Share". */
  link?: string;
  /** The URL of the playground, if embed.js is hosted elsewhere. */
  src?: string;
}

/** The state of the cluster. */
interface RaftPlaygroundState {
  leader: number | null;
  term: number | null;
  commit: number;
  /** The violated invariant, for example `R7`. */
  broken: string | null;
  stores: {
    id: number;
    runs: boolean;
    role: "leader" | "candidate" | "pre-candidate" | "follower";
    term: number;
    commit: number;
    last: number;
  }[];
}

/** Fields common to all events. */
interface RaftPlaygroundMoment {
  /** Seconds of virtual time. */
  time: number;
  /** Creates a link that replays the run up to this moment. */
  link(): Promise<string>;
}

/** The events of <raft-playground>. */
interface RaftPlaygroundEvents {
  ready: CustomEvent<RaftPlaygroundMoment>;
  state: CustomEvent<RaftPlaygroundState & RaftPlaygroundMoment>;
  goal: CustomEvent<{ reached: boolean } & RaftPlaygroundMoment>;
  answer: CustomEvent<{ step: number; answer: number; correct: boolean } & RaftPlaygroundMoment>;
  step: CustomEvent<{ step: number; steps: number } & RaftPlaygroundMoment>;
}

interface RaftPlaygroundElement extends HTMLElement {
  /** The URL of the frame. It also works in a plain iframe. */
  readonly address: string;
  /** Sends a command such as `crash S2` to the cluster. Resolves when it completes. */
  ask(line: "state"): Promise<RaftPlaygroundState>;
  ask(line: `stage ${string}`): Promise<boolean>;
  ask(line: string): Promise<unknown>;
  addEventListener<Name extends keyof RaftPlaygroundEvents>(
    name: Name,
    listener: (event: RaftPlaygroundEvents[Name]) => void,
    options?: boolean | AddEventListenerOptions,
  ): void;
  addEventListener(
    name: string,
    listener: EventListenerOrEventListenerObject,
    options?: boolean | AddEventListenerOptions,
  ): void;
}

interface HTMLElementTagNameMap {
  "raft-playground": RaftPlaygroundElement;
}
