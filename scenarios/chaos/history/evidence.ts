import { fetchesOf, type JournalEntry } from '../../../failures/history/journal/index.ts'
import type { RecordPosition } from '../report.ts'
import type { Reading } from './reading.ts'
import type { RunState } from './run-state.ts'

/** Something that a fault or the runner did. */
export interface ActionEntry {
  readonly kind: 'action'
  readonly atMs: number
  readonly text: string
  /** The number of the responsible fault. */
  readonly fault: number | null
  /** Whether it undoes that fault. */
  readonly isUndo?: boolean
}

/** In a simulation: a statement, a file write or an HTTP call. */
export interface EffectEntry {
  readonly kind: 'effect'
  readonly atMs: number
  readonly medium: 'statement' | 'file' | 'http' | 'response'
  /** A key that is equal for the effects that one line of code has for different records. */
  readonly signature: string
  readonly site: string | undefined
  readonly description: string
  readonly isWrite: boolean
  /** Its text and its parameters, which may contain the ID of a record. */
  readonly data: string
}

/** The period between a signal and the end of a process. */
export interface Shutdown {
  readonly isGraceful: boolean
  readonly fromMs: number
  readonly toMs: number
}

export interface ProcessEntry {
  readonly kind: 'process'
  readonly atMs: number
  /** The process, such as "instance 1" or "worker 2". The name stays the same across restarts. */
  readonly name: string
  /** `stopping` and `killed` are signals, and `exited` follows them. */
  readonly change: 'started' | 'stopping' | 'killed' | 'exited'
  /** Present if it exited without a signal. */
  readonly crash?: { readonly message: string; readonly output: string }
}

/** The runner has given up waiting for the application. A reading precedes this entry. */
export interface TimeoutEntry {
  readonly kind: 'timeout'
  readonly atMs: number
  readonly quietMs: number
  /** The instance whose consumer has also stopped sending requests. */
  readonly silent: string | null
  /** Paragraphs for the report, such as the end of the application's output. */
  readonly details: readonly string[]
}

export interface CheckEntry {
  readonly kind: 'check'
  readonly atMs: number
  readonly name: string
  readonly result: 'passed' | 'failed' | 'undecided'
  readonly detail: string
}

/** In a simulation: the service has relied on the clock of a real server. */
export interface ServerClockEntry {
  readonly kind: 'server-clock'
  readonly atMs: number
  readonly server: string
  /** The operation that used the clock, which is usually a quoted statement. */
  readonly use: string
}

interface MessageEntry<Kind> {
  readonly kind: Kind
  readonly atMs: number
  readonly message: string
}

/** The runner has given up restarting the application. */
export type CrashLoopEntry = MessageEntry<'crash-loop'>

export type EvidenceEntry =
  | JournalEntry
  | ActionEntry
  | EffectEntry
  | ProcessEntry
  | Reading
  | TimeoutEntry
  | CheckEntry
  | CrashLoopEntry
  | ServerClockEntry
  | MessageEntry<'error'>
  | MessageEntry<'warning'>
  | MessageEntry<'untested'>
  /** The runner had to end the application, and could only kill it. */
  | { readonly kind: 'forced-stop'; readonly atMs: number }
  | { readonly kind: 'state'; readonly atMs: number; readonly state: RunState }

export function wasReadUncommitted(
  evidence: readonly EvidenceEntry[],
  record: RecordPosition,
): boolean {
  return fetchesOf(evidence, record).some(({ isReadCommitted }) => !isReadCommitted)
}
