import { ackLatenciesMs, after, faultOverlap, type Evidence, type Span } from '../lib/evidence.ts'
import { isrSize, LOSES_NOTHING, shows, sometimes, within } from '../lib/expectation.ts'
import { at, c3, followerOf, producers, readers, topic } from '../lib/plan-builders.ts'
import { scenario } from '../lib/scenario.ts'

/** The lag timeout plus the time to detect it. */
const ISR_SHRINK_MS = 5000
const LOW_LATENCY_MS = 300

/**
 * A follower's disk stalls for ten seconds, which blocks its single thread. Its session does not
 * expire, so it is not fenced. Write latency must recover once `replica.lag.time.max.ms` removes it
 * from the ISR.
 */
export const slowDisk = scenario('slow-disk', {
  section: 'B',
  number: 21,
  summary: 'A follower’s disk stalls for ten seconds; writes are slow until it leaves the ISR',
  lesson:
    'A slow broker can hurt more than a dead one, because it keeps its session (a gray failure).',
  modes: ['sim', 'real'],
  cluster: c3({ 'broker.session.timeout.ms': '15000' }),
  topics: [topic('t', { partitions: 1, configs: { 'internal.segment.bytes': '8000' } })],
  workload: [
    producers(3, { partitions: [0], requestTimeoutMs: 8000 }),
    readers(1, { partitions: [0] }),
  ],
  faults: [
    at('2s', 'disk-delay', followerOf('t', 0), { until: '12s', params: { stallMs: 10_000 } }),
    at('2s', 'slow-node', followerOf('t', 0), { until: '12s', params: { factor: 200_000 } }),
  ],
  chaos: '18s',
  expect: [
    shows('writes wait for the slow follower', (evidence) => {
      const waitedMs = slowestMs(evidence, stall(evidence))
      return { isMet: waitedMs > LOW_LATENCY_MS, detail: `up to ${waitedMs} ms` }
    }),
    within(`${ISR_SHRINK_MS}ms`, isrSize('t', 0, 2)),
    shows('latency recovers once it leaves the ISR', (evidence) => {
      const waitedMs = slowestMs(evidence, after(stall(evidence), ISR_SHRINK_MS))
      return {
        isMet: waitedMs >= 0 && waitedMs <= LOW_LATENCY_MS,
        detail: `at most ${waitedMs} ms`,
      }
    }),
    within('6s', isrSize('t', 0, 3), { after: '11300ms' }),
    sometimes('isr.shrunk'),
    sometimes('isr.whole-again'),
    LOSES_NOTHING,
  ],
  invariants: [
    'valid-isr-changes',
    'cluster-goes-idle',
    'acknowledged-writes-survive',
    'leader-waits-for-isr',
    'high-watermark-bounded',
  ],
  figures: [
    {
      name: 'p99 of acks in the stall',
      value: (evidence) => `${percentile99Ms(evidence, stall(evidence))} ms`,
    },
    {
      name: 'p99 after it left the ISR',
      value: (evidence) => `${percentile99Ms(evidence, after(stall(evidence), ISR_SHRINK_MS))} ms`,
    },
  ],
})

function stall(evidence: Evidence): Span | null {
  return faultOverlap(evidence, 'slow-node')
}

/** Returns -1 if there were no sends. */
function slowestMs(evidence: Evidence, span: Span | null): number {
  return Math.round(ackLatenciesMs(evidence, span).at(-1) ?? -1)
}

function percentile99Ms(evidence: Evidence, span: Span | null): number {
  const waits = ackLatenciesMs(evidence, span)
  return Math.round(waits[Math.floor((waits.length * 99) / 100)] ?? -1)
}
