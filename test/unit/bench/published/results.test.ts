import { expect, it } from 'vitest'
import { measurementsOf } from '../../../../bench/published/results.ts'
import { caseResult, type Report } from '../../../../bench/report/report.ts'
import { pairRatios } from '../../../../bench/support/measurement.ts'

function side(name: string, rates: number[], isPlateau: boolean) {
  const runs = rates.map((rate) => ({ figures: { mbPerSecond: rate, latencyP99Ms: 600 / rate } }))
  return { name, runs, warmUp: { loadedMs: 1, isPlateau, mbPerSecond: [] } }
}

it("keeps a report's pairs, the direction of each figure and a missing plateau", () => {
  const sides = [side('Kafkette', [200, 300], true), side('Apache Kafka', [100, 600], false)]
  const cases = [caseResult({ name: 'produce 1 KiB records', settings: {} }, sides)]

  const measurements = measurementsOf({ benchmark: 'throughput', cases } as unknown as Report)

  expect(measurements).toMatchObject([
    { id: 'throughput.produce-1-kib-records.mbPerSecond', values: [200, 300], isPlateau: false },
    { id: 'throughput.produce-1-kib-records.latencyP99Ms', values: [3, 2], unit: 'ms' },
  ])
  expect(measurements.map(pairRatios)).toEqual([
    [2, 0.5],
    [2, 0.5],
  ])
})
