import type { Subject } from '../subject.ts'
import type { SearchSession } from './session.ts'

/** Starts the line in which a worker says why it is about to kill itself. */
export const FATAL_PREFIX = 'kafkette-worker: '

export type WorkerCalls = {
  /** Begins a session. Every subject of a worker must have the same command. */
  learn(
    subject: Subject,
    ...args: Parameters<SearchSession['learn']>
  ): ReturnType<SearchSession['learn']>
  run: SearchSession['run']
  /** Call this after the baseline, which must not hit breakpoints. A run is too short to attach later. */
  awaitDebugger(flags: readonly string[]): void
  measure(): { readonly cpuMs: number; readonly heapBytes: number; readonly rssBytes: number }
}
