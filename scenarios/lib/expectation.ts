import { parseDurationMs, type Duration } from '../../src/base/duration.ts'
import {
  chaosBeginMs,
  completedSends,
  firstFaultMs,
  type CompletedSend,
  type Evidence,
  type Mode,
} from './evidence.ts'

export interface Judgement {
  /** Null if the expectation cannot be checked in this mode. */
  readonly isMet: boolean | null
  /** The observed value. */
  readonly detail: string
}

/** An outcome that a run must produce, which proves that its faults had the intended effect. */
export interface Expectation {
  /** Also identifies it in JSON output, so a renamed one needs a row in released-names.ts. */
  readonly name: string
  judge(evidence: Evidence): Judgement
}

/** `firstMs` returns the first time at or after `fromMs` when the condition held, or null. */
export interface Condition {
  readonly description: string
  firstMs(evidence: Evidence, fromMs: number): number | null
}

/** Expects a probe from simulator/probes to be hit. Apache Kafka emits no events, so it is exempt. */
export function sometimes(probe: string): Expectation {
  return {
    name: `sometimes ${probe}`,
    judge: ({ mode, probes }) => {
      if (mode === 'kafka') return { isMet: null, detail: 'not checked against Apache Kafka' }
      const hits = probes[probe] ?? 0
      return { isMet: hits > 0, detail: hits === 1 ? 'once' : `${hits} times` }
    },
  }
}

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
  condition: Condition,
  options: WithinOptions = {},
): Expectation {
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
      return { isMet: tookMs <= allowedMs, detail: `after ${tookMs} ms` }
    },
  }
}

/** A custom expectation about the evidence of a run. */
export function shows(
  name: string,
  judge: (evidence: Evidence) => { readonly isMet: boolean; readonly detail: string },
  options: { readonly modes?: readonly Mode[] } = {},
): Expectation {
  return {
    name,
    judge: (evidence) => {
      const applies = options.modes?.includes(evidence.mode) ?? true
      return applies ? judge(evidence) : { isMet: null, detail: 'not checked in this mode' }
    },
  }
}

/** Expects at least one completed send that matches. */
export function showsSend(name: string, matches: (send: CompletedSend) => boolean): Expectation {
  return shows(name, (evidence) => {
    const count = completedSends(evidence).filter(matches).length
    return { isMet: count > 0, detail: `${count} sends` }
  })
}

/** The partition has a leader in a higher epoch. */
export function leaderChange(topic: string, partition: number): Condition {
  return {
    description: `${topic}-${partition} has a new leader`,
    firstMs: ({ events }, fromMs) => {
      const before = leaderEpochs(events, topic, partition).filter(({ atMs }) => atMs < fromMs)
      const known = Math.max(-1, ...before.map(({ epoch }) => epoch))
      const found = leaderEpochs(events, topic, partition).find(
        ({ atMs, epoch, leader }) => atMs >= fromMs && leader >= 0 && epoch > known,
      )
      return found?.atMs ?? null
    },
  }
}

export function isrSize(topic: string, partition: number, size: number): Condition {
  return {
    description: `the ISR of ${topic}-${partition} has ${size}`,
    firstMs: ({ events }, fromMs) => {
      const found = events.find(({ atMs, event }) => {
        const { fields } = event
        const isSamePartition = fields['topic'] === topic && fields['partition'] === partition
        return (
          atMs >= fromMs &&
          isSamePartition &&
          Array.isArray(fields['isr']) &&
          fields['isr'].length === size
        )
      })
      return found?.atMs ?? null
    },
  }
}

/** A send to the partition is acknowledged with acks=all. */
export function ackedBy(topic: string, partition: number): Condition {
  return {
    description: `${topic}-${partition} acknowledges acks=all`,
    firstMs: (evidence, fromMs) =>
      completedSends(evidence).find(
        ({ atMs, kind, operation }) =>
          atMs >= fromMs &&
          kind === 'ok' &&
          operation.acks === -1 &&
          operation.topic === topic &&
          operation.partition === partition,
      )?.atMs ?? null,
  }
}

function leaderEpochs(
  events: Evidence['events'],
  topic: string,
  partition: number,
): readonly { readonly atMs: number; readonly epoch: number; readonly leader: number }[] {
  const found = []
  for (const { atMs, event } of events) {
    const { fields, kind } = event
    if (kind !== 'partition.leader-changed' && kind !== 'watch.partition') continue
    if (fields['topic'] !== topic || fields['partition'] !== partition) continue
    found.push({ atMs, epoch: Number(fields['leaderEpoch']), leader: Number(fields['leader']) })
  }
  return found
}
