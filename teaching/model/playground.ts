// The interface between the playground's page and the Web Worker that runs its cluster.
import type { FeedItem, FramePatch, RecordedOutcome } from '../../dashboard/model/index.ts'
import type { LessonAction, LessonState, LessonSummary } from './lesson-state.ts'
import type { SandboxAction, SandboxState } from './sandbox.ts'
import type { MessageDetail } from '../../failures/history/traffic.ts'

/** The initial configuration of a run. */
export type Setup =
  /** The first screen. */
  | { readonly kind: 'welcome' }
  | { readonly kind: 'sandbox' }
  | { readonly kind: 'challenge' | 'scenario'; readonly name: string }
  | {
      readonly kind: 'lesson'
      readonly name: string
      /** The settings that the student has changed. */
      readonly settings?: Readonly<Record<string, string>>
    }

export type Action = SandboxAction | LessonAction

export interface Catalogue {
  readonly lessons: readonly LessonSummary[]
  readonly challenges: readonly CatalogueEntry[]
  readonly scenarios: readonly (CatalogueEntry & { readonly section: string })[]
}

export interface CatalogueEntry {
  readonly name: string
  readonly title: string
  readonly summary: string
}

/** The panels of a run. A challenge and a scenario are also sandboxes. */
export interface ActivityState {
  readonly lesson?: LessonState
  readonly sandbox?: SandboxState
  readonly scenario?: ScenarioState
}

export interface ScenarioState {
  readonly name: string
  readonly summary: string
  /** How this run differs from `kafkette scenario`. */
  readonly notes: readonly string[]
  /** Null until the scenario has ended. */
  readonly outcome: RecordedOutcome | null
}

/** The state at the playhead. */
export interface Update {
  readonly setup: Setup
  readonly seed: number
  /** Encodes the setup, the seed and the actions, in characters that are safe in a URL. */
  readonly link: string
  /** The playhead, with fractions. `open` with this time and `link` repeats the run up to here. */
  readonly atMs: number
  /** The time at which the run was prepared, and the latest time that it has reached. */
  readonly startMs: number
  readonly endMs: number
  /**
   * `seeking`: the worker is still preparing the run or repeating it up to `targetMs`; call
   * `advance` until it is done. `waiting`: nothing of interest happens until the next action, so the
   * page pauses when the phase changes to this one. `failed`: the run has ended with `error`.
   */
  readonly phase: 'seeking' | 'running' | 'waiting' | 'failed'
  readonly targetMs: number | null
  readonly error: string | null
  /** Set if the link was made by another version of the page, whose run may have differed. */
  readonly warning: string | null
  /** The difference from the frame of the previous update, which is at first the empty frame. */
  readonly patch: FramePatch
  /** Replaces the feed; null if it is unchanged. */
  readonly feed: readonly FeedItem[] | null
  /** Null if it is unchanged. */
  readonly activity: ActivityState | null
  /** The message at whose arrival `step` or `back` stopped. */
  readonly message: number | null
  /** The ID of the new incident at which `advance` stopped. A burst of incidents stops it once. */
  readonly incident: number | null
}

/** The worker has no timer: simulated time passes only in these calls, which run one at a time. */
export interface PlaygroundApi {
  catalogue(): Promise<Catalogue>
  start(setup: Setup, seed: number): Promise<Update>
  /** Rejects a malformed or oversized link. Without `atMs`, it stops after the last action. */
  open(link: string, atMs?: number): Promise<Update>
  /** Moves the playhead forward by at most `ms`. It stops early at a wait or an incident. */
  advance(ms: number): Promise<Update>
  /** Moves to the arrival of the next or the previous message. */
  step(includesRoutine: boolean): Promise<Update>
  back(includesRoutine: boolean): Promise<Update>
  seek(atMs: number): Promise<Update>
  /** Acts at the playhead, and discards any later actions. Rejects an invalid action. */
  act(action: Action): Promise<Update>
  /** Null if the message is no longer kept. */
  inspect(message: number): Promise<MessageDetail | null>
  /** The hash of the simulation's trace up to the playhead. */
  traceHash(): Promise<string>
}

/** The page posts a `WorkerCall`, and the worker posts a `WorkerReply` with the same `id`. */
export interface WorkerCall<Method extends keyof PlaygroundApi = keyof PlaygroundApi> {
  readonly id: number
  readonly method: Method
  readonly args: Parameters<PlaygroundApi[Method]>
}

export type WorkerReply =
  | { readonly id: number; readonly result: unknown }
  | { readonly id: number; readonly error: string }
