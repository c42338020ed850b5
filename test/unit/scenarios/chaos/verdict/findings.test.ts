import { describe, expect, it } from 'vitest'
import type { Contents } from '../../../../../scenarios/chaos/history/history.ts'
import { HistoryFindings } from '../../../../../scenarios/chaos/verdict/findings.ts'
import type { Rules } from '../../../../../scenarios/chaos/verdict/rules.ts'
import { OutputTarget } from '../../../../../scenarios/chaos/verdict/target.ts'
import { exit, historyOf, IN, item, OUT, reading, RELAY, rulesOf, send } from '../relay-history.ts'

const START = { ...exit(), change: 'started' }
const SECOND = { ...IN, partition: 1 }
const FAN_OUT = new OutputTarget(
  { output: 'out', guarantee: 'at-least-once' },
  {
    tracker: {
      topics: ['audit'],
      idsOf: ({ keyBytes }) => [String(keyBytes)],
      placesOf: () => ['out', 'audit'],
    },
  },
)

function findingsOf(
  inputs: number,
  steps: object[],
  rules: Partial<Rules> = {},
  contents: Partial<Contents> = {},
) {
  return new HistoryFindings(historyOf(inputs, steps, contents), { ...rulesOf(RELAY), ...rules })
}

it('has a violation as soon as no further output can repair it', () => {
  expect(findingsOf(2, [send([1, 0]), reading(0, 2)]).hasViolation).toBe(true)
  expect(findingsOf(2, [send(1), reading(0, 2)]).hasViolation).toBe(false)
})

describe('a gap', () => {
  it('belongs only to the route of its partition and place', () => {
    const inputs = [item(IN, 0, 0), item(SECOND, 0, 1)]
    const { gaps } = findingsOf(0, [send(0), reading(0)], { targets: [FAN_OUT] }, { inputs })

    expect(gaps.map(({ record, route }) => `${record.id} ${route.place}`)).toEqual([
      '0 audit',
      '1 out',
      '1 audit',
    ])
  })

  it.each<[string, boolean, object, Partial<Rules>]>([
    ['a commit', true, reading(1), {}],
    ['no commit', false, reading(0, 1), {}],
    ['an unfinished stage', false, { ...reading(1), tails: [{ ...OUT, offset: 0 }] }, {}],
    ['no group', false, { ...reading(1), groups: [] }, {}],
    [
      'no group, if commits are waived,',
      true,
      { ...reading(1), groups: [] },
      { allowUntested: ['commits'] },
    ],
    [
      'a lagging group, if commits are waived,',
      false,
      reading(0, 1),
      { allowUntested: ['commits'] },
    ],
  ])('with %s is released: %s', (_, isReleased, last, rules) => {
    expect(findingsOf(1, [last], rules).gaps).toMatchObject([{ isReleased }])
  })

  it('of a workload needs no commit', () => {
    const inputs = [item({ topic: 'workload', partition: -1 }, 0, 0)]
    expect(findingsOf(0, [reading(0)], {}, { inputs }).gaps).toMatchObject([{ isReleased: true }])
  })

  it.each<[string, boolean, object[], object[]]>([
    ['an exit after the commit', true, [reading(1), exit(), START], []],
    ['a stop after the markers', true, [reading(1), exit(), START], [exit(), reading(3)]],
    ['an exit before the commit', false, [reading(0, 1), exit(), START], []],
    ['an exit before the input was seen', false, [reading(1, 0), exit(), START], []],
    ['a start after the last reading', false, [reading(1), exit(), START], [exit(), START]],
    [
      'a stage that lags again',
      false,
      [reading(1), exit(), START],
      [{ ...reading(3), tails: [{ ...OUT, offset: 0 }] }],
    ],
  ])('with %s is a loss: %s', (_, isLost, before, after) => {
    const markers = [reading(1), send(1), reading(2), send(2), reading(3)]
    expect(findingsOf(3, [START, before, markers, after]).hasViolation).toBe(isLost)
  })

  it('at the end of the input is proven by the markers of another partition', () => {
    const inputs = [item(IN, 0, 0), item(SECOND, 0, 1), item(SECOND, 1, 2)]
    const after = (markers: number) => ({
      ...reading(1),
      ends: new Map([
        [0, 1],
        [1, markers],
      ]),
      reached: new Map([['0 1 out', markers - 1]]),
    })
    const steps = [after(0), after(0), send(1), after(1), send(2), after(2)]

    expect(findingsOf(0, steps, {}, { inputs, isExhausted: true }).hasViolation).toBe(true)
    expect(findingsOf(0, steps, {}, { inputs }).hasViolation).toBe(false)
  })
})

it('confirms a route of finite input by any partition, but only for its target and place', () => {
  const inputs = [item(IN, 0, 0), item(SECOND, 0, 1)]
  const steps = [{ kind: 'state', state: 'draining' }, reading(0), reading(1)]
  const findings = findingsOf(
    0,
    steps,
    { input: 'finite', targets: [FAN_OUT, RELAY] },
    { inputs, isExhausted: true },
  )

  expect(findings.findUnconfirmed(findings.afterFaults!).map(({ key }) => key)).toEqual([
    '0 0 audit',
    '0 1 audit',
    '1 0 out',
    '1 1 out',
  ])
})

it.each([
  [1, true],
  [0, false],
])('a reading that saw %i of 1 inputs makes a wrong value final: %s', (inputs, isFinal) => {
  const targets = [new OutputTarget({ output: 'out', guarantee: 'final-value' })]
  const read = { ...reading(1), inputs }

  expect(
    findingsOf(1, [send(0), read, read], { targets }, { isExhausted: true }).hasViolation,
  ).toBe(isFinal)
})
