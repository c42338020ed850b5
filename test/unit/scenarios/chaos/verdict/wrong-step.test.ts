import { describe, expect, it } from 'vitest'
import type { Contents } from '../../../../../scenarios/chaos/history/history.ts'
import { OutputTarget } from '../../../../../scenarios/chaos/verdict/target.ts'
import { findWrongStep } from '../../../../../scenarios/chaos/verdict/wrong-step.ts'
import {
  commit,
  exit,
  fetch,
  historyOf,
  IN,
  item,
  NOT_LEADER,
  OUT,
  range,
  reading,
  RELAY,
  send,
} from '../relay-history.ts'

const FETCH = fetch(0, 0)
const TRUNCATION = { kind: 'log', ...OUT, truncated: { broker: 1, records: 1 }, text: 'Truncation' }
const FATAL = send(0, { error: 'INVALID_RECORD' })
const TXN_SEND = send(0, { isTransactional: true })
const fault = (number: number | null, isUndo = false) => ({
  kind: 'action',
  fault: number,
  text: '',
  isUndo,
})

function find(steps: object[], target = RELAY, contents: Partial<Contents> = {}) {
  const history = historyOf(4, steps, contents)
  return findWrongStep(history, target, history.contents.outputs[0]!)
}

it.each<[string, string[], object[]]>([
  ['a reset to the end', ['offset-reset'], [{ kind: 'reset', ...IN, offset: 1 }]],
  ['a reset in an empty partition', [], [{ kind: 'reset', ...IN, offset: 0 }]],
  ['a repeated fetch of another topic', [], [fetch(0, 0, OUT), fetch(0, 0, OUT)]],
  ['only outputs in a transaction', ['offsets-outside-transaction'], [FETCH, TXN_SEND, FETCH]],
  [
    'offsets in a transaction',
    ['redelivery'],
    [FETCH, TXN_SEND, { ...commit(1), isTransactional: true }, FETCH],
  ],
  ['a truncation after acks=1', ['weak-acks'], [send(0, { acks: 1 }), TRUNCATION]],
  ['a truncation after acks=all', [], [send(0), TRUNCATION]],
  ['a truncation before the send', [], [TRUNCATION, send(0, { acks: 1 })]],
  ['a truncation of another partition', [], [send(0, { acks: 1, partition: 1 }), TRUNCATION]],
  ['a fatal error', ['ignored-send-error'], [FATAL]],
  ['a fatal error and a redelivery', ['redelivery'], [FETCH, FATAL, FETCH]],
  ['a retriable error', [], [send(0, NOT_LEADER)]],
  [
    'an exit during the faults',
    ['state-not-restored'],
    [{ kind: 'state', state: 'injecting' }, exit()],
  ],
  ['an exit after the faults', [], [{ kind: 'state', state: 'draining' }, exit()]],
])('a step with %s suggests %j', (_, causes, steps) => {
  expect(find([fault(1), steps])?.causes).toEqual(causes)
})

it.each<[object, string[]]>([
  [{ isAborted: true }, ['aborted-not-filtered']],
  [{ original: item(IN, 1, 0) }, ['duplicate-input']],
  [{ isAborted: true, fault: 2 }, []],
  [{}, []],
])('an injected record suggests a cause only in its own step (%#)', (change, causes) => {
  const extras = [{ item: item(IN, 0, 0), original: null, isAborted: false, fault: 1, ...change }]
  expect(find([fault(1), FETCH], RELAY, { extras })?.causes).toEqual(causes)
})

it('begins a step only with a new fault after a reading', () => {
  expect(find([fault(1), fault(2), reading(0), fault(null), fault(1, true)])?.suspects).toEqual([
    1, 2,
  ])
  expect(find([fault(1), reading(0), fault(2)])).toBeNull()
})

describe('a count', () => {
  const counts = (...values: number[]) => values.map((value, at) => item(OUT, at, 0, value))
  const write = (id: number, value: number, group = {}) => [
    fetch(id, id),
    send(0, { records: counts(value) }),
    reading(id + 1, id + 1, group),
  ]
  const baseline = (values = [1, 2, 3, 4]) => ({
    model: { sample: { inputs: range(4), outputs: counts(...values) } } as never,
  })
  const EXPECTATION = { output: 'out', guarantee: 'final-value' } as const
  const COUNTER = new OutputTarget(EXPECTATION, baseline())

  it.each([
    [3, ['redelivery']],
    [1, ['state-not-restored']],
    [99, ['redelivery', 'state-not-restored']],
  ])('of %i after two inputs is explained by %j', (value, causes) => {
    expect(find([write(0, 1), fault(1), exit(), FETCH, write(1, value)], COUNTER)).toMatchObject({
      causes,
      step: { isCertain: true },
    })
  })

  it.each([
    ['fewer outputs than inputs', new OutputTarget(EXPECTATION, baseline([1, 2, 3]))],
    ['a repeated value', new OutputTarget(EXPECTATION, baseline([1, 2, 3, 3]))],
    [
      'a sink',
      new OutputTarget(
        { sink: () => [], guarantee: 'final-value' },
        { ...baseline(), sinkName: 'out' },
      ),
    ],
  ])('proves no step with %s in the baseline', (_, target) => {
    expect(find([write(0, 1), fault(1), write(1, 3)], target)?.step.isCertain).toBe(false)
  })

  it('is not behind without a group that has committed', () => {
    expect(
      find([write(0, 1), fault(1), write(1, 1, { topics: [] })], COUNTER)?.step.isCertain,
    ).toBe(false)
  })

  it.each<[string, boolean, object[]]>([
    ['had no output', true, [FETCH, reading(1)]],
    ['was already wrong', false, write(0, 2)],
  ])('that %s before the faults proves a later step: %s', (_, isCertain, start) => {
    const steps = [start, fault(1), write(1, 2), fault(2), exit(), write(2, 1)]
    expect(find(steps, COUNTER)?.step).toEqual({ number: 2, isCertain })
  })

  it('ignores the records of other topics', () => {
    const audit = { topic: 'audit', partition: 0 }
    const outputs = [[item(audit, 0, 0), item(OUT, 1, 0, 1), item(OUT, 2, 0, 3)]]
    const steps = [send(0, audit), write(0, 1), fault(1), write(1, 3)]

    expect(find(steps, COUNTER, { outputs })?.step.isCertain).toBe(true)
  })
})
