import { during, type Evidence, type Span } from './evidence.ts'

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

/** The smallest ISR of any partition within the span, or Infinity if none was reported. */
export function smallestIsr(evidence: Evidence, topic: string, span: Span): number {
  const sizes = momentsOf(during(evidence, span), topic)
    .filter(({ isr }) => isr.length > 0)
    .map(({ isr }) => isr.length)
  return Math.min(Infinity, ...sizes)
}

/** How many leader epochs began within the span, over all partitions of the topic. */
export function epochsBegun(evidence: Evidence, topic: string, span: Span | null): number {
  const led = momentsOf(during(evidence, span), topic).filter(({ leader }) => leader >= 0)
  return new Set(led.map(({ name, epoch }) => `${name} ${epoch}`)).size
}
