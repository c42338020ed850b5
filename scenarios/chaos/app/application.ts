// The one interface through which the runner reaches a service or Connect workers.
import { KafketteError } from '../../../src/base/errors.ts'
import type { RunEnvironment } from '../environment.ts'
import { hasFired, isActive } from '../history/fault-record.ts'
import type { Recorder } from '../history/recorder.ts'
import type { FaultStep } from '../report.ts'
import type { RunClock } from '../run-clock.ts'
import { hasInvalidInput } from '../scenario-fields.ts'
import type { RunContext, Scenario } from '../scenario.ts'
import type { Conclusion, RunJudgement } from '../verdict/judge.ts'
import { exponentialBackoffMs } from '../../../src/base/backoff.ts'
import type { Address } from '../../../src/ports/network.ts'
import { foldOutput } from './fold-output.ts'

/** The default `terminationGracePeriodSeconds` of Kubernetes. */
export const GRACE_MS = 30_000
/** The runner logs a fault from a poll, so a process can exit before its fault is logged. */
const LOG_DELAY_MS = 200
const MAX_CRASHES_IN_A_ROW = 5
const FIRST_BACKOFF_MS = 250
/** A process that has run this long did not crash during its start. */
const STABLE_MS = 5000

/** The application under test. It records its processes' starts and exits in the history. */
export interface Application {
  readonly pacing: Pacing
  /** How often the application has crashed and been restarted. */
  readonly crashes: number
  /** Patterns of the topics in which its runtime keeps offsets and heartbeats. */
  readonly ownTopics: readonly string[]
  /** Creates what the sinks need before they are first read. */
  prepare?(): Promise<void>
  /** `env` has the variables that lead to the cluster and the proxies. */
  start(env: Readonly<Record<string, string>>): Promise<void>
  /** Called between the first output and the faults. `read` takes a reading of the outputs. */
  awaitSteady(read: () => Promise<void>): Promise<void>
  /** A new fault may cause a new crash, which is not part of a crash loop. */
  onFault?(): void
  /** Whether every consumer has shown since `sinceMs` that it works. */
  checkConsumers?(sinceMs: number): Promise<'working' | 'waiting' | 'restarted'>
  /** Names a process whose consumer is silent since `sinceMs`. `isFetching` is true if any fetched. */
  findSilent?(sinceMs: number, isFetching: boolean): string | undefined
  /** Ends every process and starts it again. Returns false if one is down or has a fault. */
  restart(how: Restart): Promise<boolean>
  /** Gives the next processes the current login of the cluster's first user. */
  renewLogin?(): Promise<void>
  /** Stops for good, by force after `graceMs`. Safe to call twice. */
  stop(graceMs: number): Promise<void>
  /** Removes what `prepare` has created. */
  cleanUp?(): Promise<void>
  /** The end of the output of this process, or of the last to fail, as a paragraph. */
  describeOutput(name?: string): readonly string[]
  /** Adds what only the application knows, such as the setting that caused a violation. */
  explain?(judgement: RunJudgement): Conclusion
  /** The process groups that it runs in, if they are its own. */
  listProcesses?(): readonly number[]
  listPorts?(): readonly number[]
  /** Call this after `stop`. */
  findClues?(): Clues
}

/** Observations that help to diagnose a mistake in the command's setup. */
export interface Clues {
  /** The end of its output. */
  readonly output: string
  /** `{port}` stands for the port in its variable `PORT`. */
  readonly listeningPorts: readonly string[]
  /** In real time on Linux, the remote ports of its last connections. */
  readonly peerPorts: readonly number[]
  /** Its connections to addresses that the simulation does not have. */
  readonly strays: readonly Stray[]
}

export interface Stray extends Address {
  /** `server` has a protocol that a simulation may support, and `foreign` has another. */
  readonly kind: 'broker' | 'registry' | 'server' | 'foreign'
  /** The URL scheme of its protocol, if the client has spoken first. */
  readonly scheme?: string | null
  /** Whether its first request is an HTTP write. */
  readonly isWrite?: boolean
}

export interface Restart {
  /** The time between SIGTERM and SIGKILL. With 0, the processes are killed at once. */
  readonly graceMs: number
  readonly log: (step: FaultStep, text: string) => void
  /** The reason for the restart, which is appended to the log line about the signal. */
  readonly reason: string
  /** Called between the exit and the start. */
  readonly whileDown?: () => unknown
}

/** How fast the runner proceeds. No verdict depends on these. */
export interface Pacing {
  /** The shortest pause between two reads of the outputs. */
  readonly pollMs: number
  /** The input slows down above this backlog, unless there has been no progress for `quietMs`. */
  readonly backlog: { readonly records: number; readonly quietMs: number }
  /** How long a fault of a dependency or the registry waits for a request to affect. */
  readonly hitTimeoutMs: number
  /** How often `kill-if-ahead` may fire in a run. */
  readonly maxKillsIfAhead: number
}

export interface ApplicationOptions {
  readonly scenario: Scenario
  readonly environment: RunEnvironment
  readonly clock: RunClock
  readonly history: Recorder
  readonly run: RunContext
  readonly timeoutMs: number
  /** Reports a failure and its restart. */
  readonly log: (text: string) => void
  readonly onOutput: ((text: string) => void) | undefined
}

/** The application cannot continue after a fault. */
export class AppFailure extends KafketteError {
  constructor(message: string) {
    super('APPLICATION', message)
  }
}

export function withOutput(app: Application, message: string): string {
  return [message, ...app.describeOutput()].join('\n')
}

/** Throws unless a fault, or undecodable input, can have caused this failure. */
export async function requireFault(
  app: Application,
  { clock, history, scenario }: ApplicationOptions,
  failure: string,
): Promise<void> {
  const hasFault = (): boolean =>
    history.faults.some(hasFired) ||
    (hasInvalidInput(scenario) && history.events.some(({ kind }) => kind === 'fetch'))

  if (await clock.until(LOG_DELAY_MS, hasFault)) return
  throw new KafketteError('APPLICATION', withOutput(app, `${failure} before the first fault`))
}

/** Whether a fault is active that can keep the application from starting. */
export function isUnderFault({ faults }: Recorder): boolean {
  return faults.some((each) => isActive(each) && !each.actsOnApp)
}

export function quoteOutput(output: string): readonly string[] {
  const folded = foldOutput(output)
  return folded === '' ? [] : [`Its output ends with:\n${folded}`]
}

/** Formats `Clues.listeningPorts`. If the service listens on its `PORT`, other ports are omitted. */
export function namePorts(ports: Iterable<number>, own: number | undefined): readonly string[] {
  const all = [...ports]
  return own !== undefined && all.includes(own) ? ['{port}'] : all.map(String)
}

interface Life {
  readonly startedMs: number
  crashesInARow: number
}

export function countCrash(life: Life, nowMs: number, isExcused: boolean): void {
  const isFresh = nowMs - life.startedMs > STABLE_MS || isExcused
  life.crashesInARow = isFresh ? 1 : life.crashesInARow + 1
}

/** Throws `AppFailure` for a crash loop. */
export function restartDelayMs(app: Application, { crashesInARow }: Life, failure: string): number {
  if (crashesInARow >= MAX_CRASHES_IN_A_ROW) {
    const text = `${failure}, after ${MAX_CRASHES_IN_A_ROW - 1} restarts that all failed`
    throw new AppFailure(withOutput(app, text))
  }

  return exponentialBackoffMs(Math.max(0, crashesInARow - 1), FIRST_BACKOFF_MS)
}
