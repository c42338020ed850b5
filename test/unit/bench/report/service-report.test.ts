import { expect, it } from 'vitest'
import { caseResult, type Report } from '../../../../bench/report/report.ts'
import { serviceSections } from '../../../../bench/report/service-report.ts'

function caseOf(name: string, settings: Record<string, number>) {
  return caseResult({ name, settings }, [
    { name: 'service', warmUp: null, runs: [{ figures: {}, details: {} }] },
  ])
}

it('marks a latency that the benchmark itself may have raised', () => {
  const cases = [
    caseOf('backlog', {}),
    caseOf('slow', { rate: 10 }),
    { ...caseOf('fast', { rate: 900 }), lowerBound: 'the generator' },
  ]
  const service = {
    name: 'relay',
    recordsPerSecond: 1000,
    lowerBound: null,
    sinkIntervalMs: null,
    limit: null,
  }
  const [, latency] = serviceSections({ cases } as unknown as Report, service)

  expect(latency!.notes).toEqual(['fast: the latency is an upper bound, because of the generator'])
})
