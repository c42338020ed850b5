import { expect, it } from 'vitest'
import { compareDelivery } from '../../../../../scenarios/chaos/verdict/delivery.ts'
import { explainDelivery } from '../../../../../scenarios/chaos/verdict/explain.ts'
import type { Run } from '../../../../../scenarios/chaos/verdict/rules.ts'
import { OutputTarget } from '../../../../../scenarios/chaos/verdict/target.ts'
import {
  commit,
  fetch,
  historyOf,
  IN,
  item,
  OUT,
  PENDING,
  reading,
  RELAY,
  restart,
  rulesOf,
  runOf,
  send,
} from '../relay-history.ts'

const FETCH = fetch(0, 1)
const SKIPPED = [FETCH, commit(2)]
const EXACT = new OutputTarget({ output: 'out', guarantee: 'exactly-once' })
const learned = (hasSeen: boolean) =>
  new OutputTarget(
    { output: 'out', guarantee: 'at-least-once' },
    { model: { expected: () => undefined, hasSeen: () => hasSeen } as never },
  )

/** The input has the records 0 and 1. By default, the outputs follow from the steps. */
function explain(steps: object[], target = RELAY, run: Partial<Run> = {}, outputIds?: number[]) {
  const history = historyOf(2, steps)
  const outputs =
    outputIds?.map((id, offset) => item(OUT, offset, id)) ?? history.contents.outputs[0]!
  const delivery = compareDelivery(target, history.contents.inputs, outputs)

  return explainDelivery(delivery, { ...history, ...rulesOf(target), ...run })!
}

it('reports a loss, and not the duplicates that the guarantee allows', () => {
  expect(explain([send([0, 0])]).summary).toContain('was lost')
})

it.each([
  ['aborted', 'aborted'],
  ['reordered', 'was written after'],
  ['wrong', 'has a wrong output'],
])('explains a definite violation of the kind %s', (list, text) => {
  const record = { id: '0', input: item(IN, 0, 0), outputs: [] }
  const found = [{ ...record, overtakenBy: record, record, problem: 'it differs' }]
  const delivery = { ...compareDelivery(RELAY, [], []), reordered: found, [list]: found }

  expect(explainDelivery(delivery, runOf())?.summary).toContain(text)
})

it('names no cause if the requests are missing, or their IDs are unreadable', () => {
  expect(explain(SKIPPED, RELAY, { hasRequests: false })).toMatchObject({
    cause: 'unknown',
    remedy: null,
  })
  expect(explain([SKIPPED, send([])]).cause).toBe('unknown')
})

it.each<[string, boolean, Parameters<typeof explain>]>([
  ['no baseline', true, [SKIPPED]],
  ['an offset reset', false, [[commit(2)]]],
  ['a record that was sent', false, [[send(0, PENDING), SKIPPED]]],
  ['connectors', false, [SKIPPED, RELAY, { app: 'connectors' }]],
  ['one record that the baseline lacks', true, [[SKIPPED, send(1)], learned(false)]],
  ['one record that the baseline has', false, [[SKIPPED, send(1)], learned(true)]],
  ['several records that the baseline lacks', false, [SKIPPED, learned(false)]],
])('a loss with %s may be the work of a filter: %s', (_, mayBeFiltered, args) => {
  expect(explain(...args).remedy?.includes('on purpose')).toBe(mayBeFiltered)
})

it.each([
  [true, 'task-replay'],
  [false, 'non-idempotent-retry'],
])(
  "a connector's duplicate after an acknowledgement (%s) is attributed to %s",
  (isDelivered, cause) => {
    expect(explain([send(0, { isDelivered }), send(0)], EXACT, { app: 'connectors' }).cause).toBe(
      cause,
    )
  },
)

it.each<[string, object[]]>([
  ['sink-retry', [FETCH]],
  ['redelivery', [FETCH, FETCH]],
  ['application-retry', [FETCH, send(0), send(0)]],
])('attributes a duplicate in a sink to %s', (cause, steps) => {
  const sink = new OutputTarget({ sink: () => [], guarantee: 'exactly-once' }, { sinkName: 'out' })
  expect(explain(steps, sink, {}, [0, 0]).cause).toBe(cause)
})

it.each([
  [0, 0, 'duplicate-input'],
  [1, 0, 'unknown'],
  [0, 1, 'unknown'],
])(
  'a copy of partition %i at offset %i gives a duplicate of record 0 the cause %s',
  (partition, offset, cause) => {
    const extras = [
      { item: item(IN, 9, 0), original: { ...IN, partition, offset }, isAborted: false, fault: 1 },
    ]
    expect(explain([FETCH], EXACT, historyOf(2, [FETCH], { extras }), [0, 0]).cause).toBe(cause)
  },
)

it('suspects a later kill of a loss, but not of a duplicate', () => {
  const kill = [reading(2), restart(1)]

  expect(explain([SKIPPED, ...kill]).suspects).toEqual([1])
  expect(explain([send(0), send(0), ...kill], EXACT).suspects).toEqual([])
})

it("follows a record with acks=1 to its leader's truncation", () => {
  const { timeline } = explain(
    [send(0, { acks: 1 }), { kind: 'log', ...OUT, text: 'Truncation' }],
    RELAY,
    {},
    [1],
  )
  expect(timeline.at(-1)?.text).toBe('Truncation')
})

it('lists only the faults for a wrong aggregate without requests', () => {
  const aggregate = new OutputTarget({ output: 'out', guarantee: 'final-value' })
  const violation = explain([send(0), restart(1), restart(null)], aggregate, { hasRequests: false })

  expect(violation.timeline.map(({ text }) => text)).toEqual(['Stop 1', 'Start 1'])
  expect(violation).not.toHaveProperty('step')
  expect(violation).not.toHaveProperty('otherCauses')
  expect(violation).not.toHaveProperty('pointsAtLibrary')
})

it('does not blame the library for an aggregate if the step is uncertain', () => {
  const aggregate = new OutputTarget({ output: 'out', guarantee: 'final-value' })
  const steps = [restart(1), fetch(9, 9), send(0)]
  const extras = [{ item: item(IN, 9, 9), original: null, isAborted: true, fault: 1 }]
  const violation = explain(steps, aggregate, historyOf(2, steps, { extras }))

  expect(violation.cause).toBe('aborted-not-filtered')
  expect(violation).not.toHaveProperty('pointsAtLibrary')
})
