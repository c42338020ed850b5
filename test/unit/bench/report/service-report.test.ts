import { expect, it } from 'vitest'
import { caseResult, type CaseResult, type Report } from '../../../../bench/report/report.ts'
import { serviceSections } from '../../../../bench/report/service-report.ts'

function caseOf(name: string, settings: Record<string, number>) {
  return caseResult({ name, settings }, [
    { name: 'service', warmUp: null, runs: [{ figures: {}, details: {} }] },
  ])
}

/** The notes on the latency of a service that drains 1,000 records per second. */
function latencyNotes(paced: readonly CaseResult[], lowerBound: string | null = null) {
  const cases = [caseOf('backlog', {}), ...paced]
  const service = {
    name: 'relay',
    recordsPerSecond: 1000,
    lowerBound,
    sinkIntervalMs: null,
    limit: null,
  }

  return serviceSections({ cases } as unknown as Report, service)[1]!.notes
}

it('marks a latency that the benchmark itself may have raised', () => {
  const paced = [
    caseOf('slow', { rate: 10 }),
    { ...caseOf('fast', { rate: 900 }), boundReason: 'the generator' },
  ]

  expect(latencyNotes(paced)).toEqual([
    'fast: the latency is an upper bound, because of the generator',
  ])
})

it('says that a rate exceeds the capacity only if the capacity is known', () => {
  const paced = [caseOf('fast', { rate: 2000 })]

  expect(latencyNotes(paced)).toEqual(['fast exceeds the capacity, so its latency keeps growing'])
  expect(latencyNotes(paced, 'the generator')).toEqual([])
})
