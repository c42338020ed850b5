import { parseDurationMs, type Duration } from '../../../src/base/duration.ts'
import {
  ackLatenciesMs,
  chaosBeginMs,
  chaosSpan,
  entriesOf,
  finalValues,
  firstFaultMs,
  lostValues,
  type CompletedSend,
  type Evidence,
  type Mode,
  type ObservedEvent,
} from './evidence.ts'

export interface ExpectationJudgement {
  /** Null if the expectation cannot be checked in this mode. */
  readonly isMet: boolean | null
  /** The observed value. */
  readonly detail: string
}

/** An outcome that a run must produce, which proves that its faults had the intended effect. */
export interface ScenarioExpectation {
  /** Also identifies it in JSON output, so a renamed one needs a row in released-names.ts. */
  readonly name: string
  judge(evidence: Evidence): ExpectationJudgement
}

/** `firstMs` returns the first time at or after `fromMs` when the condition held, or null. */
export interface ExpectedCondition {
  readonly description: string
  firstMs(evidence: Evidence, fromMs: number): number | null
}

/** Expects a probe from scenarios/simulator/probes to be hit. Apache Kafka emits no events, so it is exempt. */
export function sometimes(probe: string): ScenarioExpectation {
  return {
    name: `sometimes ${probe}`,
    judge: ({ mode, probes }) => {
      if (mode === 'kafka') return { isMet: null, detail: 'not checked against Apache Kafka' }
      const hits = probes[probe] ?? 0
      return { isMet: hits > 0, detail: hits === 1 ? 'once' : `${hits} times` }
    },
  }
}

/** The number of values that `listOf` shows. */
const SHOWN = 3
/** Extra time per mode. A JVM restarts slowly on a busy machine. */
const SLACK: Readonly<Record<Mode, Duration>> = { sim: '0s', real: '2s', kafka: '25s' }

export interface WithinOptions {
  /** Measure from this time in the chaos phase. Default: from the first fault that applied. */
  readonly after?: Duration
  /** Extra time allowed outside the simulator. Default: 2 s, or 25 s for Apache Kafka. */
  readonly slack?: Duration
}

/** Expects the condition to hold within `limit` of the first fault, or of `options.after`. */
export function within(
  limit: Duration,
  condition: ExpectedCondition,
  options: WithinOptions = {},
): ScenarioExpectation {
  const limitMs = parseDurationMs(limit)
  return {
    name: `within ${limit}: ${condition.description}`,
    judge: (evidence) => {
      const fromMs =
        options.after === undefined
          ? firstFaultMs(evidence)
          : chaosBeginMs(evidence) + parseDurationMs(options.after)
      if (fromMs === null) return { isMet: false, detail: 'no fault applied' }
      const foundMs = condition.firstMs(evidence, fromMs)
      if (foundMs === null) return { isMet: false, detail: 'never' }
      const tookMs = Math.round(foundMs - fromMs)
      const slackMs = parseDurationMs(options.slack ?? SLACK[evidence.mode])
      const allowedMs = limitMs + (evidence.mode === 'sim' ? 0 : slackMs)

      const usesSlack = tookMs > limitMs && allowedMs > limitMs
      const note = usesSlack ? ` (mode ${evidence.mode} allows ${allowedMs} ms)` : ''
      return { isMet: tookMs <= allowedMs, detail: `after ${tookMs} ms${note}` }
    },
  }
}

type Judge = (evidence: Evidence) => ExpectationJudgement & { readonly isMet: boolean }

/** A custom expectation about the evidence of a run. */
export function shows(name: string, judge: Judge): ScenarioExpectation {
  return { name, judge }
}

/** Like `shows`, for an expectation that only some modes can check. */
export function showsIn(modes: readonly Mode[], name: string, judge: Judge): ScenarioExpectation {
  const unchecked = { isMet: null, detail: 'not checked in this mode' }
  return {
    name,
    judge: (evidence) => (modes.includes(evidence.mode) ? judge(evidence) : unchecked),
  }
}

/** Expects at least one completed send that matches. */
export function showsSend(
  name: string,
  matches: (send: CompletedSend) => boolean,
): ScenarioExpectation {
  return shows(name, (evidence) => {
    const count = entriesOf(evidence, 'send').filter(matches).length
    return { isMet: count > 0, detail: `${count} sends` }
  })
}

/** The partition has a leader in a higher epoch. */
export function leaderChange(topic: string, partition: number): ExpectedCondition {
  return {
    description: `${topic}-${partition} has a new leader`,
    firstMs: ({ events }, fromMs) => {
      const changes = events
        .filter(({ event }) => ['partition.leader-changed', 'watch.partition'].includes(event.kind))
        .filter((each) => isAbout(each, topic, partition))
        .map(({ atMs, event: { fields } }) => ({
          atMs,
          epoch: Number(fields['leaderEpoch']),
          leader: Number(fields['leader']),
        }))
      const before = changes.filter(({ atMs }) => atMs < fromMs)
      const known = Math.max(-1, ...before.map(({ epoch }) => epoch))
      const found = changes.find(
        ({ atMs, epoch, leader }) => atMs >= fromMs && leader >= 0 && epoch > known,
      )
      return found?.atMs ?? null
    },
  }
}

export function isrSize(topic: string, partition: number, size: number): ExpectedCondition {
  return {
    description: `the ISR of ${topic}-${partition} has ${size}`,
    firstMs: ({ events }, fromMs) => {
      const found = events.find((each) => {
        const { isr } = each.event.fields
        const hasSize = Array.isArray(isr) && isr.length === size
        return hasSize && each.atMs >= fromMs && isAbout(each, topic, partition)
      })
      return found?.atMs ?? null
    },
  }
}

/** A send to the partition is acknowledged with acks=all. */
export function ackedBy(topic: string, partition: number): ExpectedCondition {
  return {
    description: `${topic}-${partition} acknowledges acks=all`,
    firstMs: (evidence, fromMs) =>
      entriesOf(evidence, 'send', 'ok').find(
        ({ atMs, operation }) =>
          atMs >= fromMs &&
          operation.acks === -1 &&
          operation.topic === topic &&
          operation.partition === partition,
      )?.atMs ?? null,
  }
}

function isAbout({ event: { fields } }: ObservedEvent, topic: string, partition: number): boolean {
  return fields['topic'] === topic && fields['partition'] === partition
}

/** Expects data loss, for scenarios that demonstrate an unsafe configuration. */
export function losesAcked(acks?: -1 | 0 | 1): ScenarioExpectation {
  return shows('acknowledged records are lost', (evidence) => judgeLoss(evidence, 'some', acks))
}

export const LOSES_NOTHING: ScenarioExpectation = shows(
  'no acknowledged record is lost',
  (evidence) => judgeLoss(evidence, 'none'),
)

/** A run without a complete final read shows neither a loss nor its absence. */
export function judgeLoss(
  evidence: Evidence,
  expected: 'some' | 'none',
  acks?: -1 | 0 | 1,
): ExpectationJudgement & { readonly isMet: boolean } {
  const lost = lostValues(evidence, acks)
  if (lost === null)
    return { isMet: false, detail: 'unknown, because the final read did not finish' }

  const found = lost.length === 0 ? 'none' : 'some'
  return { isMet: found === expected, detail: listOf(lost) }
}

/** Every send is acknowledged, possibly after retries. */
export const NO_SEND_FAILS: ScenarioExpectation = shows('no send fails', (evidence) => {
  const failed = entriesOf(evidence, 'send').filter(({ kind }) => kind !== 'ok')
  const [first] = failed
  const cause = first === undefined ? '' : `, the first with ${first.operation.error ?? first.kind}`
  return { isMet: failed.length === 0, detail: `${failed.length} unacknowledged${cause}` }
})

/**
 * Limits the latency of sends that start between the first fault and the end of the chaos phase.
 */
export function acksWithin(limitMs: number): ScenarioExpectation {
  // A busy real machine can stall for longer than the limit.
  return showsIn(['sim'], `every ack within ${limitMs} ms`, (evidence) => {
    const span = { ...chaosSpan(evidence), fromMs: firstFaultMs(evidence) ?? 0 }
    const waitedMs = Math.round(ackLatenciesMs(evidence, span).at(-1) ?? 0)
    return { isMet: waitedMs <= limitMs, detail: `the longest wait was ${waitedMs} ms` }
  })
}

export const NO_DUPLICATES: ScenarioExpectation = shows(
  'every value is in the log once',
  (evidence) => {
    const repeated = repeatedValues(evidence)
    return { isMet: repeated.length === 0, detail: `duplicates: ${listOf(repeated)}` }
  },
)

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
