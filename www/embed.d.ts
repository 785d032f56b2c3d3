// Types for embed.js, all of them global. docs/reference/embed-api.md explains each attribute,
// request and event.

/** The attributes of <raft-playground>. Settings of the cluster, such as `stores`, work, too. */
interface RaftPlaygroundAttributes {
  /** What the reader and this page may do, for example `crash restart`; `none` for nothing. */
  allow?: string;
  /** Another moment of the scenario, in seconds. It shows a recording. */
  at?: number | string;
  /** A sentence below the title. By default a scenario says what to notice; "" hides that. */
  caption?: string;
  disks?: "real" | "simulated";
  /** What the reader should reach, for example `leads(S3); always up(S1 S2 S3)`. */
  goal?: string;
  lang?: "en" | "zh";
  /** The id of a lesson, or the address of a `.toml` file with one. */
  lesson?: string;
  paused?: boolean | "";
  /** The address of a recording. Another site than the playground's must allow it by CORS. */
  recording?: string;
  /** The number of the region to show. */
  region?: number | string;
  /** The id of a prepared situation, for example `figure-8`, or the address of a `.toml` file. */
  scenario?: string;
  /** Any of `stage timeline log client inspector controls`. */
  show?: string;
  /** A factor of real time, 0.01 to 10. */
  speed?: number | string;
  /** The step of the lesson, counted from 1. */
  step?: number | string;
  /** An error message for the symptom finder. */
  symptom?: string;
  text?: "normal" | "large";
  theme?: "auto" | "light" | "dark";
  title?: string;
  /** Time pauses when this happens for the first time. */
  until?: "leader" | "vote" | "commit" | "snapshot" | "members" | "split";
  /** A link from "Share". */
  link?: string;
  /** The address of the playground, if embed.js is elsewhere. */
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

/** What every event has. */
interface RaftPlaygroundMoment {
  /** Seconds of virtual time. */
  time: number;
  /** Makes a link that replays the run up to this moment. */
  link(): Promise<string>;
}

/** The events of <raft-playground>. */
interface RaftPlaygroundEvents {
  ready: CustomEvent<RaftPlaygroundMoment>;
  state: CustomEvent<RaftPlaygroundState & RaftPlaygroundMoment>;
  goal: CustomEvent<{ reached: boolean } & RaftPlaygroundMoment>;
  answer: CustomEvent<{ step: number; answer: number; right: boolean } & RaftPlaygroundMoment>;
  step: CustomEvent<{ step: number; steps: number } & RaftPlaygroundMoment>;
}

interface RaftPlaygroundElement extends HTMLElement {
  /** The address of the frame. A plain iframe with it shows the same. */
  readonly address: string;
  /** Asks the cluster for something, such as `crash S2`. Resolves when it is done. */
  ask(line: "state"): Promise<RaftPlaygroundState>;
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
