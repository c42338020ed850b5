// Explains an application that has stopped making progress, or keeps crashing.
import type { CrashLoopEntry, TimeoutEntry } from '../history/evidence.ts'
import { hasFired } from '../history/fault-record.ts'
import type { History } from '../history/history.ts'
import { formatMs } from '../format-ms.ts'
import type { Cause, Violation } from '../report.ts'
import { evidenceOf, plainViolation } from './explain.ts'
import type { Rules } from './rules.ts'

export function explainStall(history: History, rules: Rules, timeout: TimeoutEntry): Violation {
  const { quietMs, silent, details } = timeout
  const text =
    silent === null
      ? `The application made no progress for ${formatMs(quietMs)}, although the cluster was healthy and input remained`
      : `${silent} is still running, but has stopped consuming: it made no progress for ${formatMs(quietMs)}, and sends no heartbeats`
  const cause = silent === null ? causeWithoutFault(history, rules) : 'consumer-stopped'

  // The application had recovered from the earlier faults that have a kind.
  const fired = history.faults.filter(hasFired)
  const last = fired.at(-1)
  const faults = fired.filter(({ step, fault }) => step === last?.step || fault.kind === undefined)
  const run = evidenceOf({ ...history, faults }, rules)
  const sinceMs = Math.min(...run.faults.map(({ firedMs }) => firedMs ?? Infinity))
  const evidence = run.evidence.filter(({ atMs }) => atMs >= sinceMs && atMs <= timeout.atMs)

  return plainViolation('stalled', [text, ...details].join('\n'), { ...run, evidence }, cause)
}

export function explainCrashLoop(history: History, rules: Rules, entry: CrashLoopEntry): Violation {
  const text = entry.message.charAt(0).toUpperCase() + entry.message.slice(1)
  const cause = causeWithoutFault(history, rules)
  return plainViolation('crashed', text, evidenceOf(history, rules), cause)
}

function causeWithoutFault({ faults }: History, { hasUndecodable }: Rules): Cause {
  return hasUndecodable && !faults.some(hasFired) ? 'undecodable-input' : 'unknown'
}
