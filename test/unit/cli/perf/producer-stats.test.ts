import { describe, expect, it } from 'vitest'
import { ProducerStats } from '../../../../cli/perf/producer-stats.ts'

function setUp(isSteadyState = false) {
  const lines: string[] = []
  const print = (line: string): void => void lines.push(line)
  const stats = new ProducerStats({ startMs: 0, reportingIntervalMs: 1000, isSteadyState, print })
  return { stats, lines }
}

describe('ProducerStats', () => {
  it('prints each interval, and percentiles over all records', () => {
    const { stats, lines } = setUp()
    for (let index = 1; index <= 1000; index += 1) stats.add(index, 2048, index * 2)
    stats.printTotal(4000)
    expect(lines).toEqual([
      '500 records sent, 500.0 records/sec (0.98 MB/sec), 250.5 ms avg latency, 500.0 ms max latency.',
      '500 records sent, 500.0 records/sec (0.98 MB/sec), 750.5 ms avg latency, 1000.0 ms max latency.',
      '1000 records sent, 250.000000 records/sec (0.49 MB/sec), 500.50 ms avg latency, 1000.00 ms max latency, 501 ms 50th, 951 ms 95th, 991 ms 99th, 1000 ms 99.9th.',
    ])
  })

  it('announces the steady state once', () => {
    const { stats, lines } = setUp(true)
    for (const nowMs of [1000, 2000]) stats.add(1, 1, nowMs)
    stats.printTotal(2000)
    expect(lines.map((line) => line.split(',')[0])).toEqual([
      'In steady state.',
      '1 records sent',
      '1 records sent',
      '2 steady state records sent',
    ])
  })

  it("prints Kafka's line if nothing was acknowledged", () => {
    const { stats, lines } = setUp()
    stats.printTotal(10)
    expect(lines).toEqual([
      '0 records sent, 0.000000 records/sec (0.00 MB/sec), NaN ms avg latency, 0.00 ms max latency, 0 ms 50th, 0 ms 95th, 0 ms 99th, 0 ms 99.9th.',
    ])
  })
})
