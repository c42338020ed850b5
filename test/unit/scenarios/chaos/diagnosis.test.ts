// Diagnoses handwritten histories of a relay from "in" to "out". A record's ID is its input offset.
import { describe, expect, it } from 'vitest'
import type { TimeoutEntry } from '../../../../scenarios/chaos/history/evidence.ts'
import type { History } from '../../../../scenarios/chaos/history/history.ts'
import type { Item } from '../../../../scenarios/chaos/record-id.ts'
import { redactFindings } from '../../../../scenarios/chaos/scenario-secrets.ts'
import { finalsOf } from '../../../../scenarios/chaos/verdict/baseline-model.ts'
import { compareContents } from '../../../../scenarios/chaos/verdict/compare-contents.ts'
import { explainDelivery } from '../../../../scenarios/chaos/verdict/explain.ts'
import { diagnoseStall, explainStall } from '../../../../scenarios/chaos/verdict/stall.ts'
import { OutputTarget } from '../../../../scenarios/chaos/verdict/target.ts'
import { Redactor } from '../../../../src/base/redaction.ts'
import { libraryOf } from '../../../../failures/history/client-libraries.ts'
import {
  commit,
  exit,
  fetch,
  historyOf,
  IN,
  item,
  NOT_LEADER,
  OUT,
  PENDING,
  range,
  reading,
  RELAY,
  relay,
  restart,
  rulesOf,
  send,
} from './relay-history.ts'

function explain(history: History, target = RELAY) {
  const rules = rulesOf(target)
  const violation = explainDelivery(compareContents(history, rules)[0]!, { ...history, ...rules })!
  const causes = [violation.cause, ...(violation.otherCauses ?? [])].join(' or ')
  return { ...violation, causes, lines: violation.timeline.map(({ text }) => text) }
}

describe('the cause', () => {
  const habit = range(12).flatMap(relay)

  it.each<[string, string, number, object[]]>([
    [
      'a reset after a fetch',
      'offset-reset',
      2,
      [fetch(0, 0), send(0, PENDING), restart(1), { kind: 'reset', ...IN, offset: 1 }, relay(1)],
    ],
    ['a seek past a valid offset', 'skipped-records', 3, [relay(0), relay(2)]],
    ['a gap in sequential sends', 'skipped-records', 3, [fetch(0, 2), send(0), send(2), commit(3)]],
    [
      'a commit during an awaited send',
      'commit-on-timer',
      13,
      [habit, fetch(12, 12), send(12, PENDING), commit(13), restart(1)],
    ],
    [
      'progress during a send',
      'unawaited-send',
      14,
      [habit, fetch(12, 12), send(12, PENDING), commit(13), relay(13), restart(1)],
    ],
    ['a loss without a commit', 'unknown', 1, [fetch(0, 0)]],
    [
      'an overtaken retry',
      'reordered-retry',
      3,
      [fetch(0, 2), send([0, 1], NOT_LEADER), send(2), send([0, 1])],
    ],
    [
      'a record that was set aside',
      'concurrent-sends',
      2,
      [fetch(0, 1), send(0, { error: 'TOPIC_AUTHORIZATION_FAILED' }), send(1), send(0)],
    ],
    [
      'an idempotent retry',
      'concurrent-sends',
      3,
      [fetch(0, 2), send([0, 1], NOT_LEADER), send(2), send([0, 1], { producerId: 1 })],
    ],
    [
      'a retry of single records',
      'concurrent-sends or reordered-retry',
      2,
      [fetch(0, 1), send(0, NOT_LEADER), send(1), send(0)],
    ],
    ['a reordering without a retry', 'concurrent-sends', 2, [fetch(0, 1), send(1), send(0)]],
  ])('of %s is %s', (_, causes, inputs, steps) => {
    expect(explain(historyOf(inputs, steps)).causes).toBe(causes)
  })

  it('of a duplicate is not a retry of a request that was never appended', () => {
    const steps = [fetch(0, 0), send(0, { error: 'NOT_ENOUGH_REPLICAS' }), send(0), relay(0)]
    const target = new OutputTarget({ output: 'out', guarantee: 'exactly-once' })
    expect(explain(historyOf(1, steps), target).causes).toBe('redelivery')
  })

  it.each([
    [{}, 'aborted-not-filtered', 'points at the client library (lib 1.2)'],
    [{ isReadCommitted: false }, 'read-uncommitted', 'Set isolation.level'],
    [{ isShare: true }, 'read-uncommitted', 'share.isolation.level'],
  ])('of an aborted record that was fetched with %j is %s', (how, causes, remedy) => {
    const client = { kind: 'client', software: { name: 'lib', version: '1.2' } }
    const history = historyOf(1, [client, fetch(0, 1, how), send([0, 1])], {
      aborted: [item(IN, 1, 1)],
    })
    expect(explain(history)).toMatchObject({ causes, remedy: expect.stringContaining(remedy) })
  })

  it.each([
    [2, 1, 'kafkajs-dropped-partition'],
    [3, 1, 'ignored-send-error'],
    [2, 3, 'ignored-send-error'],
  ])('with ApiVersions v%i and a move to broker %i is %s', (requestVersion, leader, cause) => {
    const steps = [
      { kind: 'client', api: 'ApiVersions', clientId: null, requestVersion, software: null },
      { kind: 'client', api: 'Metadata', clientId: null, requestVersion: 6, software: null },
      fetch(0, 1),
      { kind: 'log', ...OUT, partition: 1, leader, text: 'Election' },
      send(0, { version: 7 }),
      send(1, { version: 7, partition: 1, broker: 2, ...NOT_LEADER }),
      commit(2),
    ]
    expect(explain(historyOf(2, steps)).cause).toBe(cause)
  })
})

describe('a timeline', () => {
  it('collapses retries, and omits the kills for other records', () => {
    const retries = range(13).map(() => send(1, NOT_LEADER))
    const steps = [restart(1), relay(0), fetch(1, 1), commit(2), retries, restart(1), restart(2)]
    const { lines, suspects } = explain(historyOf(2, steps))
    expect(lines.slice(2)).toEqual([expect.stringContaining('(13 times)'), 'Stop 1', 'Start 1'])
    expect(suspects).toEqual([1])
  })

  it('starts at the election that made a send fail', () => {
    const election = { kind: 'log', ...OUT, leader: 2, text: 'Election' }
    const steps = [election, fetch(0, 0), send(0, NOT_LEADER), commit(1)]
    expect(explain(historyOf(1, steps)).lines[0]).toBe('Election')
  })

  it("has only the elections of the record's own output partition", () => {
    const elections = [0, 1].map((partition) => ({
      kind: 'log',
      ...OUT,
      partition,
      text: `Election ${partition}`,
    }))
    const { lines } = explain(historyOf(1, [fetch(0, 0), send(0, PENDING), elections, commit(1)]))
    expect(lines.filter((line) => line.startsWith('Election'))).toEqual(['Election 0'])
  })

  it('omits the restart that proves a loss', () => {
    const steps = [fetch(0, 0), send(0, PENDING), relay(1), reading(2), restart(null)]
    expect(explain(historyOf(2, steps)).lines.join()).not.toContain('Stop')
  })

  it('blames that restart only for a record that had not failed before it', () => {
    const stop = (...before: object[]) =>
      explain(historyOf(2, [relay(0), fetch(1, 1), before, restart(null, commit(2))]))
    expect(stop()).toMatchObject({
      cause: 'commit-on-shutdown',
      lines: expect.arrayContaining(['Stop null']),
    })
    expect(stop(send(1, NOT_LEADER)).cause).toBe('ignored-send-error')
  })
})

describe('a wrong count', () => {
  const expectation = { output: 'out', guarantee: 'final-value' } as const
  const outputs = range(4).map((index) => item(OUT, index, 0, index + 1))
  const finals = finalsOf(new OutputTarget(expectation), outputs)
  const counter = (sampled: Item[]) =>
    new OutputTarget(expectation, {
      model: { finals, topics: ['out'], sample: { inputs: outputs, outputs: sampled } } as never,
    })
  const write = (id: number, value: number) => [
    fetch(id, id),
    send(0, { records: [item(OUT, 0, 0, value)] }),
  ]
  const count = (id: number, value: number) => [
    ...write(id, value),
    commit(id + 1),
    reading(id + 1),
  ]
  const start = [count(0, 1), write(1, 2), restart(1), count(1, 2)]

  it.each([
    ['redelivery', [write(2, 3), restart(2), count(2, 4), restart(3), count(3, 5)]],
    ['state-not-restored', [restart(2), count(2, 1), restart(3), count(3, 1)]],
  ])('by %s names its step, and not an earlier harmless redelivery', (causes, rest) => {
    const violation = explain(historyOf(4, [...start, ...rest]), counter(outputs))
    expect(violation).toMatchObject({ causes, suspects: [2], step: { number: 2, isCertain: true } })
    expect(violation.summary).toContain('The values went wrong at step 2')
  })

  it('only suggests a step if the baseline lacks the values on the way', () => {
    const { step } = explain(historyOf(4, start), counter(outputs.slice(-1)))
    expect(step).toEqual({ number: 1, isCertain: false })
  })
})

describe('a stall', () => {
  const request = (more = {}) => ({
    kind: 'last-request',
    ...IN,
    api: 'Fetch',
    clientId: 'm',
    group: null,
    offset: 2,
    lastMs: 0,
    result: 'NONE',
    count: 9,
    isPending: false,
    ...more,
  })
  const crash = exit({ message: 'it exited with code 1', output: 'Error: hunter2-secret' })
  const lag = reading(2, 5)

  function stallOf(steps: object[], missing = [2, 3, 4]) {
    const timeout = { kind: 'timeout', quietMs: 10_000, silent: null, details: [] }
    const history = historyOf(5, [fetch(0, 1), ...steps, timeout, fetch(2, 4), reading(5)])
    const end = history.events.at(-3) as TimeoutEntry
    const stall = diagnoseStall(
      { ...history, ...rulesOf(RELAY) },
      end,
      missing.map((offset) => ({ ...IN, offset })),
    )
    return { stall, violation: explainStall({ ...history, ...rulesOf(RELAY) }, end, stall) }
  }

  it.each<[string, object[], number[]?]>([
    ['not-assigned', [reading(2, 5, { members: [] })]],
    ['rebalancing', [reading(2, 5, { members: [], state: 'PreparingRebalance' })]],
    ['not-fetched', [request({ lastMs: -9000, result: 'FENCED_LEADER_EPOCH' }), lag]],
    ['not-fetched', [request({ clientId: 'other' }), fetch(2, 4, { clientId: 'other' }), lag]],
    [
      'request-loop',
      [request(), request({ api: 'Produce', ...OUT, result: 'INVALID_RECORD' }), lag],
    ],
    [
      'not-retried',
      [
        fetch(2, 4),
        request({ api: 'OffsetFetch', result: 'NOT_COORDINATOR', count: 1, lastMs: -1e6 }),
        lag,
      ],
    ],
    ['request-loop', [request({ result: 'FENCED_LEADER_EPOCH', count: 3 }), lag]],
    ['empty-fetches', [request({ result: 'FENCED_LEADER_EPOCH', count: 2 }), lag]],
    ['not-fetched', [request({ api: 'OffsetFetch', lastMs: -1e6 }), lag]],
    [
      'not-fetched',
      [
        request({ api: 'OffsetFetch', result: 'NOT_COORDINATOR', isPending: true, lastMs: -1e6 }),
        lag,
      ],
    ],
    [
      'not-fetched',
      [request({ api: 'OffsetCommit', result: 'NOT_COORDINATOR', group: 'other' }), lag],
    ],
    [
      'not-fetched',
      [fetch(2, 4, { partition: 1 }), reading(2, 5, { members: [], protocolType: '' })],
    ],
    ['crashing', [fetch(2, 2), crash, fetch(3, 4), crash, lag]],
    ['refetching', [fetch(2, 4), request(), lag]],
    ['empty-fetches', [request(), lag]],
    ['crashing-at-offset', [fetch(2, 4), crash, fetch(2, 4), crash, lag]],
    ['crashing', [crash, crash, lag]],
    ['fetched-not-processed', [fetch(2, 4), lag]],
    ['fetched-not-committed', [fetch(2, 4), lag], []],
    ['committed-without-output', [fetch(2, 4), reading(5)]],
  ])('has the pattern %s', (pattern, steps, missing) => {
    expect(stallOf(steps, missing).stall.partitions).toMatchObject([{ pattern }])
  })

  it('shows the owner, the offsets and the last request at the timeout', () => {
    const { violation } = stallOf([request({ result: 'FENCED_LEADER_EPOCH' }), lag])
    expect(violation.pointsAtLibrary).toBe(true)
    expect(violation.summary.split('\n').slice(1, 5)).toEqual([
      '  in-0 in group "g": one request fails in a loop',
      '    owner: m-1',
      '    offsets: committed 2, fetched 2, end 5',
      expect.stringMatching(/Fetch from offset 2 .* FENCED_LEADER_EPOCH \(9 times\)/),
    ])
  })

  it('shows the output of the last crash, without secrets', () => {
    const redactor = new Redactor()
    redactor.addSettings({ password: 'hunter2-secret' })
    const findings = redactFindings(redactor, { ...stallOf([crash, lag]), error: null, checks: [] })

    expect(findings.violation?.summary).toContain('ends with:\n  Error: ')
    expect(findings.stall?.lastCrash?.output).toContain('Error: ')
    expect(JSON.stringify(findings)).not.toContain('hunter2')
  })
})

it.each([
  [6, 'kafkajs'],
  [7, 'billing'],
])('a nameless client with Metadata v%i is %s', (requestVersion, library) => {
  const client = { kind: 'client', atMs: 0, clientId: 'billing', software: null } as const
  const events = [
    { ...client, api: 'ApiVersions', requestVersion: 2 },
    { ...client, api: 'Metadata', requestVersion },
  ] as const
  expect(libraryOf(events, 'billing')).toBe(library)
})
