import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { caseResult, type CaseResult, type Report } from '../../../../bench/report/report.ts'
import { serviceSections } from '../../../../bench/report/service-report.ts'
import { textReport } from '../../../../bench/report/text-report.ts'
import { conclude, diagnose } from '../../../../bench/service/experiments.ts'
import { reportOf } from './reports.ts'

const RELAY = {
  name: 'relay',
  recordsPerSecond: 1000,
  lowerBound: null,
  sinkIntervalMs: null,
  limit: null,
}
const PLAIN = {
  ownLimit: null,
  blindSpot: null,
  members: 1,
  idleMembers: 0,
  hotShare: 1,
  spreadGain: 1,
  rebalances: 0,
  repeatedShare: 0,
}

function caseOf(name: string, settings: Record<string, number>) {
  return caseResult({ name, settings }, [
    { name: 'service', warmUp: null, runs: [{ figures: {}, details: {} }] },
  ])
}

/** The notes on the latency of a service that drains 1,000 records per second. */
function latencyNotes(paced: readonly CaseResult[], lowerBound: string | null = null) {
  const cases = [caseOf('backlog', {}), ...paced]
  const service = { ...RELAY, lowerBound }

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

it('opens with the rate and the limit, and then the warnings', () => {
  const service = { ...RELAY, lowerBound: 'the generator', warnings: ['It is SQLite'] }

  expect(textReport({ ...reportOf([caseOf('backlog', {})]), service })).toMatch(
    /^The service handled at least 1,000 records\/s, and the limit was not examined.*\.\n\nWARNING: It is SQLite\.\n/,
  )
})

it('prints shares that add up to at most 100%, whatever the experiments have measured', async () => {
  const between = (min: number, max: number) => fc.double({ min, max, noNaN: true })
  const trial = fc.record({
    kind: fc.constantFrom('send', 'commit', 'transaction', 'dependency'),
    meanMs: between(0.1, 50),
    // A drain without outputs has no rate.
    rate: fc.oneof(between(200, 1200), fc.constantFrom(0, Number.NaN)),
  })

  await fc.assert(
    fc.property(fc.array(trial, { maxLength: 5 }), between(0, 1), (trials, cpuShare) => {
      const results = trials.map(({ rate, ...rest }) =>
        conclude({ ...rest, name: 'request', perRecord: 1, addedMs: 100 }, 1000, rate),
      )
      const estimates = results.map(({ experiment }) => experiment)
      const service = { ...PLAIN, cpuShare, waits: results.map(({ wait }) => wait) }
      const limit = diagnose(service, estimates, null)
      const [sentence, ...rest] = textReport({
        ...reportOf([caseOf('backlog', {})]),
        service: { ...RELAY, limit },
      }).split('\n')

      const table = rest
        .join()
        .match(/\S+(?=% │)/g)!
        .map(Number)
      expect(table).toHaveLength(trials.length + 2)
      expect(Math.min(...table)).toBeGreaterThanOrEqual(0)
      expect(table.reduce((sum, percent) => sum + percent)).toBeLessThanOrEqual(100)
      expect(Number(/(\w+)%/.exec(sentence!)?.[1] ?? 0)).toBeLessThanOrEqual(100)
    }),
    { numRuns: 300 },
  )
})
