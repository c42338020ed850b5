import { completedSends, finalValues, firstFaultMs, lostValues, type Evidence } from './evidence.ts'
import { shows, type Expectation } from './expectation.ts'
import { chaosSpan } from './span.ts'

const SHOWN = 3

/** Expects data loss, for scenarios that demonstrate an unsafe configuration. */
export function losesAcked(acks?: -1 | 0 | 1): Expectation {
  return shows('acknowledged records are lost', (evidence) => {
    const lost = lostValues(evidence, acks)
    return { isMet: lost.length > 0, detail: listOf(lost) }
  })
}

export const LOSES_NOTHING: Expectation = shows('no acknowledged record is lost', (evidence) => {
  const lost = lostValues(evidence)
  return { isMet: lost.length === 0, detail: listOf(lost) }
})

/** Every send is acknowledged, possibly after retries. */
export const NO_SEND_FAILS: Expectation = shows('no send fails', (evidence) => {
  const failed = completedSends(evidence).filter(({ kind }) => kind !== 'ok')
  const [first] = failed
  const cause = first === undefined ? '' : `, the first with ${first.operation.error ?? first.kind}`
  return { isMet: failed.length === 0, detail: `${failed.length} unacknowledged${cause}` }
})

/**
 * Limits the latency of sends that start between the first fault and the end of the chaos phase.
 */
export function acksWithin(limitMs: number): Expectation {
  return shows(
    `every ack within ${limitMs} ms`,
    (evidence) => {
      const waitedMs = longestWaitMs(evidence)
      return { isMet: waitedMs <= limitMs, detail: `the longest wait was ${waitedMs} ms` }
    },
    // A busy real machine can stall for longer than the limit.
    { modes: ['sim'] },
  )
}

/** Values that are in the log more than once. */
export function repeatedValues(evidence: Evidence): readonly string[] {
  const seen = new Set<string>()
  const repeated = new Set<string>()
  for (const value of finalValues(evidence)) {
    if (seen.has(value)) repeated.add(value)
    seen.add(value)
  }
  return [...repeated]
}

/** `3: a, b, c` or `12: a, b, c and 9 more`. */
export function listOf(values: readonly string[]): string {
  if (values.length === 0) return 'none'
  const more = values.length > SHOWN ? ` and ${values.length - SHOWN} more` : ''
  return `${values.length}: ${values.slice(0, SHOWN).join(', ')}${more}`
}

function longestWaitMs(evidence: Evidence): number {
  const { untilMs } = chaosSpan(evidence)
  const fromMs = firstFaultMs(evidence) ?? 0
  const begun = new Map<number, number>()
  let longestMs = 0
  for (const { index, of, atMs, kind, operation } of evidence.history) {
    if (operation.op !== 'send') continue
    if (kind === 'invoke') begun.set(index, atMs)
    const beganMs = begun.get(of)
    if (kind !== 'ok' || beganMs === undefined || beganMs < fromMs || beganMs > untilMs) continue
    longestMs = Math.max(longestMs, atMs - beganMs)
  }
  return Math.round(longestMs)
}
