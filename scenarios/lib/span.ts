import type { FiredFault } from '../../simulator/run/run-result.ts'
import { chaosBeginMs, completedSends, type CompletedSend, type Evidence } from './evidence.ts'

/** An interval, in milliseconds since the start of the run. */
export interface Span {
  readonly fromMs: number
  readonly untilMs: number
}

/** The interval in which all matching faults were active, or null if they never overlapped. */
export function faultOverlap(
  { fired }: Evidence,
  matches: (fault: FiredFault) => boolean,
): Span | null {
  const faults = fired.filter((fault) => !fault.isIdle && matches(fault))
  if (faults.length === 0) return null
  const fromMs = Math.max(...faults.map(({ atMs }) => atMs))
  const untilMs = Math.min(...faults.map((fault) => fault.atMs + lengthMs(fault)))
  return fromMs < untilMs ? { fromMs, untilMs } : null
}

export function chaosSpan(evidence: Evidence): Span {
  const fromMs = chaosBeginMs(evidence)
  return { fromMs, untilMs: fromMs + evidence.plan.chaosMs }
}

/** The span without its first `skippedMs`. */
export function after(span: Span | null, skippedMs: number): Span | null {
  if (span === null) return null
  const fromMs = span.fromMs + skippedMs
  return fromMs < span.untilMs ? { fromMs, untilMs: span.untilMs } : null
}

/** The sends that were acknowledged within the span. */
export function acksIn(
  evidence: Evidence,
  span: Span | null,
  matches: (send: CompletedSend) => boolean = () => true,
): readonly CompletedSend[] {
  if (span === null) return []
  return completedSends(evidence).filter(
    (send) =>
      send.kind === 'ok' && send.atMs >= span.fromMs && send.atMs < span.untilMs && matches(send),
  )
}

function lengthMs({ row }: FiredFault): number {
  return row.untilMs === undefined ? Infinity : row.untilMs - row.atMs
}
