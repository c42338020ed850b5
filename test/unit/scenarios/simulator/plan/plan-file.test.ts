import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { ConfigError } from '../../../../../src/base/errors.ts'
import { FAULT_KINDS, faultName, FAULTS } from '../../../../../failures/faults/table.ts'
import type { Fault } from '../../../../../scenarios/simulator/plan/fault.ts'
import { parseSchedule, printSchedule } from '../../../../../scenarios/simulator/plan/plan-file.ts'
import type { Plan } from '../../../../../scenarios/simulator/plan/plan.ts'
import { validatePlan } from '../../../../../scenarios/simulator/plan/validate-plan.ts'
import { chaosPlan } from '../../../../support/simulator/chaos-plan.ts'

const EXPECT = { verdict: 'fail', invariant: 'safe-truncation' }
const REQUIRED = {
  ms: 5,
  permille: 900,
  count: 3,
  name: 'retention.ms',
  value: '1',
  replicas: '1 2',
} as const

const OTHER_TARGETS: Record<string, string> = { client: 'producer', topic: 't', cluster: 'all' }

const fault: fc.Arbitrary<Fault> = fc
  .record({
    atMs: fc.nat(5000),
    kind: fc.constantFrom(...FAULT_KINDS),
    nodeTarget: fc.constantFrom('b1', 'c3', 'leader(t-0)', 'follower(t-1,1)', 'controller'),
    lengthMs: fc.integer({ min: 1, max: 5000 }),
    probe: fc.option(fc.record({ name: fc.constant('replica.truncated'), hit: fc.nat(3) })),
  })
  .map(({ atMs, kind, nodeTarget, lengthMs, probe }) => {
    const { targets, lasts, params: schemas = {} } = FAULTS[kind]
    const requires = Object.keys(schemas).filter((name) => schemas[name]?.type !== 'optional')
    const params = Object.fromEntries(
      requires.map((name) => [name, REQUIRED[name as keyof typeof REQUIRED]]),
    )
    const target = OTHER_TARGETS[targets] ?? nodeTarget
    return {
      atMs,
      kind,
      target,
      ...(lasts ? { untilMs: atMs + lengthMs } : {}),
      ...(requires.length > 0 ? { params } : {}),
      ...(probe === null ? {} : { atProbe: { ...probe, hit: probe.hit + 1 } }),
    } as Fault
  })

describe('a schedule', () => {
  it('is read as it was printed', async () => {
    await fc.assert(
      fc.property(fc.array(fault, { maxLength: 12 }), fc.nat(), (rows, seed) => {
        const faults = rows.toSorted((a, b) => a.atMs - b.atMs)
        const schedule = { plan: chaosPlan({ seed, faults }), expect: EXPECT }
        const text = printSchedule(schedule)
        expect(parseSchedule(text)).toEqual(schedule)
        expect(printSchedule(parseSchedule(text))).toBe(text)
      }),
    )
  })

  it('accepts a fault by name and stores its kind', async () => {
    await fc.assert(
      fc.property(fault, (row) => {
        const text = printSchedule({ plan: chaosPlan({ faults: [row] }), expect: EXPECT })
        const byName = text.replace(`"kind": "${row.kind}"`, `"kind": "${faultName(row.kind)}"`)
        expect(printSchedule(parseSchedule(byName))).toBe(text)
      }),
    )
  })

  it('may start with a byte order mark', () => {
    const text = printSchedule({ plan: chaosPlan(), expect: EXPECT })
    expect(printSchedule(parseSchedule(`\uFEFF${text}`))).toBe(text)
  })

  it('keeps the order of parameters, which is part of the trace', () => {
    const params = { peers: 'nodes', direction: 'in' } as const
    const plan = validatePlan(
      chaosPlan({ faults: [{ atMs: 0, kind: 'cut', target: 'b1', params }] }),
    )
    expect(Object.keys(plan.faults[0]?.params ?? {})).toEqual(['peers', 'direction'])
  })

  it('reports a deeply nested value without printing it', () => {
    const nested = '['.repeat(100_000) + ']'.repeat(100_000)
    expect(() => parseSchedule(`{"format":${nested}}`)).toThrow(
      'schedule.format: expected kafkette-schedule, found an array',
    )
  })

  it('has one text, whatever the order of its fields', () => {
    const plan = chaosPlan()
    const turned = Object.fromEntries(Object.entries(plan).toReversed()) as unknown as Plan
    expect(printSchedule({ plan: turned, expect: EXPECT })).toBe(
      printSchedule({ plan, expect: EXPECT }),
    )
  })

  it.each([
    ['', 'schedule: invalid JSON ('],
    ['{', 'schedule: invalid JSON ('],
    ['[]', 'schedule: expected an object, found an empty array'],
    ['{"format":"kafkette-schedule","version":1,"plan":{}}', 'schedule: missing field "expect"'],
    ['{"format":"x","version":1}', 'schedule.format: expected kafkette-schedule, found "x"'],
    [
      '{"format":"kafkette-schedule","version":2,"plan":{},"expect":{}}',
      'schedule.version: expected 1, found 2',
    ],
    ['{"formt":"x"}', 'schedule: unknown field "formt" (did you mean "format"?)'],
  ])('rejects %j', (text, message) => {
    expect(() => parseSchedule(text)).toThrow(ConfigError)
    expect(() => parseSchedule(text)).toThrow(message)
  })

  it('rejects any prefix of its text, and never with another error', () => {
    const text = printSchedule({ plan: chaosPlan(), expect: EXPECT })
    for (let length = 0; length < text.length - 1; length += 7) {
      let problem: unknown = null
      try {
        parseSchedule(text.slice(0, length))
      } catch (error) {
        problem = error
      }
      expect(problem).toBeInstanceOf(ConfigError)
      expect((problem as ConfigError).message).not.toContain('\n')
    }
  })
})

describe('a plan', () => {
  const withFault = (row: object): unknown => ({ ...chaosPlan(), faults: [row] })
  const crash = { atMs: 5, kind: 'crash', target: 'b1' }

  it.each<[string, object, string]>([
    [
      'an unknown kind',
      { ...crash, kind: 'crsh' },
      'plan.faults[0].kind: unknown value "crsh" (did you mean "crash"?)',
    ],
    ['an unknown node', { ...crash, target: 'b9' }, 'unknown node or client "b9"'],
    [
      'an invalid selector',
      { ...crash, target: 'leader(t)' },
      'any-broker(0), all, found "leader(t)"',
    ],
    ['an unknown topic', { ...crash, target: 'leader(u-0)' }, 'unknown topic "u"'],
    ['an unknown group', { ...crash, target: 'coordinator(g)' }, 'unknown group "g"'],
    ['a client where a node must be', { ...crash, target: 'reader' }, '"reader" is a client'],
    [
      'a node where a client must be',
      { ...crash, kind: 'client-crash' },
      'client-kill applies to clients, but "b1" is a node',
    ],
    [
      'an end before its start',
      { ...crash, untilMs: 5 },
      'untilMs: expected a time after atMs (5), found 5',
    ],
    [
      'an end for an instantaneous fault',
      { ...crash, kind: 'reset', untilMs: 9 },
      'reset has no duration; remove untilMs',
    ],
    [
      'a parameter of another kind',
      { ...crash, params: { factor: 3 } },
      'params: unknown field "factor"; known fields: isSilent, afterOperations',
    ],
    [
      'a parameter of the wrong type',
      { ...crash, kind: 'slow-node', params: { factor: 'x' } },
      'params.factor: expected a number, found "x"',
    ],
    ['a parameter that is missing', { ...crash, kind: 'clock-jump' }, 'params: missing field "ms"'],
    ['an array of parameters', { ...crash, params: [] }, 'params: expected an object'],
    [
      'a misspelt required field',
      { atMs: 5, kind: 'crash', traget: 'b1' },
      'did you mean "target"?',
    ],
    ['a field that is unknown', { ...crash, untillMs: 9 }, 'did you mean "untilMs"?'],
    ['no target', { atMs: 5, kind: 'crash' }, 'plan.faults[0]: missing field "target"'],
    [
      'one node for a fault of the cluster',
      { ...crash, kind: 'stop-all' },
      'plan.faults[0].target: stop-all applies to the whole cluster; use "all"',
    ],
    [
      'one disk for all',
      { ...crash, kind: 'wipe-disk', target: 'all' },
      'wipe-disk applies to one node at a time',
    ],
  ])('is rejected with %s', (_, row, message) => {
    expect(() => validatePlan(withFault(row))).toThrow(ConfigError)
    expect(() => validatePlan(withFault(row))).toThrow(message)
  })

  it.each(['power-cut-all', 'elect-preferred'])('may have any target for %s, as before', (kind) => {
    expect(() => validatePlan(withFault({ ...crash, kind }))).not.toThrow()
  })

  it.each<[string, (plan: Plan) => unknown, string]>([
    [
      'more replicas than brokers',
      (plan) => ({ ...plan, topics: [{ ...plan.topics[0], replicationFactor: 4 }] }),
      'plan.topics[0].replicationFactor: expected at most cluster.brokers (3), found 4',
    ],
    [
      'a duplicate topic',
      (plan) => ({ ...plan, topics: [plan.topics[0], plan.topics[0]] }),
      'plan.topics: duplicate name "t"',
    ],
    [
      'a client of an unknown topic',
      (plan) => ({ ...plan, topics: [plan.topics[1]] }),
      'unknown topic "t"',
    ],
    [
      'an idempotent producer with six requests in flight',
      (plan) => ({ ...plan, workload: [{ ...plan.workload[0], idempotent: true, inFlight: 6 }] }),
      'plan.workload[0].inFlight: expected at most 5 for an idempotent producer, found 6',
    ],
    [
      'two clients of one name',
      (plan) => ({ ...plan, workload: [plan.workload[0], plan.workload[0]] }),
      'duplicate name "producer"',
    ],
    [
      'faults out of order',
      (plan) => ({ ...plan, faults: [{ ...crash, atMs: 9 }, crash] }),
      'faults must be sorted by time, but 5 follows 9',
    ],
    [
      'a negative time',
      (plan) => ({ ...plan, chaosMs: -1 }),
      'plan.chaosMs: expected an integer from 0',
    ],
    ['no plan at all', () => null, 'plan: expected an object, found null'],
  ])('is rejected with %s', (_, change, message) => {
    expect(() => validatePlan(change(chaosPlan()))).toThrow(ConfigError)
    expect(() => validatePlan(change(chaosPlan()))).toThrow(message)
  })
})
