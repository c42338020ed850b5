import { expect, it } from 'vitest'
import { APPLICATION_KINDS } from '../../../../scenarios/chaos/faults/fault-kinds.ts'
import { productionFaults } from '../../../../scenarios/chaos/index.ts'
import type { ProductionFaultOptions, Scenario } from '../../../../scenarios/chaos/index.ts'
import { scheduleOf } from '../../../../scenarios/chaos/validate-faults.ts'

const TOPICS: Scenario = {
  app: ['node', 'app.js'],
  input: 'orders',
  faults: [],
  expect: { output: 'invoices', guarantee: 'at-least-once' },
}
const SHAPES = {
  topics: TOPICS,
  sink: {
    ...TOPICS,
    cluster: { registry: true },
    expect: { sink: { http: 0 }, guarantee: 'at-least-once' },
  },
  workload: { ...TOPICS, input: undefined, workload: () => true },
} satisfies Record<string, Scenario>

const schedule = (scenario: Scenario, seed = 1, options?: ProductionFaultOptions) =>
  scheduleOf({ ...scenario, faults: productionFaults(options) }, seed)
const kindsOf = (...args: Parameters<typeof schedule>) =>
  new Set(schedule(...args).map(({ kind }) => kind))

it.each(Object.entries(SHAPES))('depends only on the seed, and is valid for %s', (_, scenario) => {
  for (let seed = 1; seed <= 5; seed += 1) {
    expect(schedule(scenario, seed)).toEqual(schedule(scenario, seed))
    expect(schedule(scenario, seed)).not.toEqual(schedule(scenario, seed + 1))
  }
})

it('has every kind, but duplicates the input only on request', () => {
  expect(kindsOf(SHAPES.sink, 1, { schedule: 3, duplicateInput: true })).toEqual(
    new Set(APPLICATION_KINDS),
  )
  expect(kindsOf(SHAPES.sink)).not.toContain('duplicate-input')
})

it('selects and skips kinds', () => {
  const options = { kinds: ['outage', 'scale'], skip: ['scale'] } as const
  expect(kindsOf(TOPICS, 1, options)).toEqual(new Set(['outage']))
  expect(() => productionFaults({ skip: ['outag' as never] })).toThrow('did you mean "outage"?')
})

it('applies the length of an outage to the registry', () => {
  const options = { kinds: ['registry-outage'], outage: '30s' } as const
  expect(schedule(SHAPES.sink, 1, options)).toMatchObject([{ for: '30s' }])
})

it('never signals an application that is a function', () => {
  expect(schedule({ ...TOPICS, app: () => undefined })).not.toContainEqual(
    expect.objectContaining({ target: 'app' }),
  )
})

// Rerun lines select faults by position, so a released schedule must not change.
it('keeps the schedules of seed 1', async () => {
  const lines = Object.entries(SHAPES).flatMap(([name, scenario]) =>
    schedule(scenario).map((fault, index) => `${name} ${index + 1} ${JSON.stringify(fault)}\n`),
  )
  await expect(lines.join('')).toMatchFileSnapshot('production-faults.seed-1.txt')
})

it('keeps schedule 3 of seed 1', async () => {
  const lines = Object.entries(SHAPES).flatMap(([name, scenario]) =>
    schedule(scenario, 1, { schedule: 3 }).map(
      (fault, index) => `${name} ${index + 1} ${JSON.stringify(fault)}\n`,
    ),
  )
  await expect(lines.join('')).toMatchFileSnapshot('schedule-3.seed-1.txt')
})

it('does not inject a skipped kind as a part of another', () => {
  const faults = schedule(TOPICS, 1, {
    schedule: 3,
    skip: ['aborted-input', 'app-kill', 'rebalance'],
  })

  expect(JSON.stringify(faults)).not.toMatch(/abort|rebalance|"interrupt":"kill"|"cause":"restart"/)
  expect(faults).toContainEqual(expect.objectContaining({ kind: 'committed-input' }))
})
