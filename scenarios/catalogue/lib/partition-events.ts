import { chaosSpan, during, inSpan, type Evidence, type Span } from './evidence.ts'
import { shows, type ScenarioExpectation } from './expectation.ts'

/** The state of a partition as reported by one event. */
export interface PartitionMoment {
  readonly atMs: number
  readonly name: string
  readonly leader: number
  readonly epoch: number
  readonly isr: readonly number[]
}

const KINDS: ReadonlySet<string> = new Set([
  'partition.leader-changed',
  'partition.isr-shrunk',
  'partition.isr-expanded',
  'watch.partition',
])

/** A topic's leaders and ISRs as the nodes reported them. `leader` is -1 if an event has none. */
export function momentsOf({ events }: Evidence, topic: string): readonly PartitionMoment[] {
  const moments: PartitionMoment[] = []
  for (const { atMs, event } of events) {
    const { fields, kind } = event
    if (!KINDS.has(kind) || fields['topic'] !== topic) continue
    moments.push({
      atMs,
      name: `${topic}-${String(fields['partition'])}`,
      leader: typeof fields['leader'] === 'number' ? fields['leader'] : -1,
      epoch: Number(fields['leaderEpoch'] ?? -1),
      isr: Array.isArray(fields['isr']) ? fields['isr'].map(Number) : [],
    })
  }
  return moments
}

/** Expects ISR reports in the chaos phase, none of which has fewer than `minimum` replicas. */
export function keepsIsr(name: string, topic: string, minimum: number): ScenarioExpectation {
  return shows(name, (evidence) => {
    const moments = momentsOf(during(evidence, chaosSpan(evidence)), topic)
    if (moments.length === 0) return { isMet: false, detail: 'no ISR was reported' }
    const size = Math.min(...moments.map(({ isr }) => isr.length))
    return { isMet: size >= minimum, detail: `the smallest ISR size was ${size}` }
  })
}

/** The moves of a partition's leadership to another broker. A new epoch alone is not a move. */
export function leaderMoves(
  evidence: Evidence,
  topic: string,
  span: Span | null,
): readonly PartitionMoment[] {
  const latest = new Map<string, PartitionMoment>()
  const moves = momentsOf(evidence, topic).filter((moment) => {
    const before = latest.get(moment.name)
    if (moment.leader < 0 || moment.epoch <= (before?.epoch ?? -1)) return false
    latest.set(moment.name, moment)
    return before !== undefined && before.leader !== moment.leader
  })
  return inSpan(moves, span)
}
