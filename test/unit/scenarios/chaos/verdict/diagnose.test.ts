import { describe, expect, it } from 'vitest'
import { eventsOf } from '../../../../../scenarios/chaos/history/history.ts'
import {
  diagnoseAborted,
  diagnoseConnectorLoss,
  diagnoseDuplicate,
  diagnoseLoss,
  diagnoseReordering,
  type LossContext,
  type RecordHistory,
} from '../../../../../scenarios/chaos/verdict/diagnose.ts'
import { EvidenceIndex } from '../../../../../scenarios/chaos/verdict/record-history.ts'
import {
  commit,
  fetch,
  historyOf,
  NOT_LEADER,
  PENDING,
  range,
  RELAY,
  send,
} from '../relay-history.ts'

type LossCase = [name: string, causes: string, steps: object[], context: Partial<LossContext>]

const FETCH = fetch(0, 0)
const ABORTED_FETCH = fetch(9, 9)
const COMMIT = commit(1)
const RESET = { kind: 'reset' }
const WRITE = { kind: 'effect', isWrite: true }
const SENT = send(0)
const REJECTED = send(0, NOT_LEADER)
const IN_FLIGHT = send(0, PENDING)
const IN_TRANSACTION = { isTransactional: true, producerId: 1 }

/** The steps are 10 ms apart, unless they have their own times. */
function recordOf(steps: object[]): RecordHistory {
  const history = { events: steps.map((step, index) => ({ atMs: index * 10, ...step })) as never[] }
  return {
    fetches: eventsOf(history, 'fetch').filter(({ from }) => from !== ABORTED_FETCH.from),
    abortedFetches: eventsOf(history, 'fetch').filter(({ from }) => from === ABORTED_FETCH.from),
    produces: eventsOf(history, 'produce'),
    commits: eventsOf(history, 'commit'),
    transactionEnds: eventsOf(history, 'end-txn'),
    effects: eventsOf(history, 'effect'),
    reset: eventsOf(history, 'reset')[0],
  }
}

describe('a loss', () => {
  const habit = (...steps: object[]) => ({ others: range(10).map(() => recordOf(steps)) })
  const WAITS = habit(SENT, COMMIT)
  const COMMITS_FIRST = habit(COMMIT, SENT)
  const CURRENT = { ...WAITS, wasCurrent: true, isConcurrent: false }
  const OVERTAKEN = { ...WAITS, wasOvertaken: true, isConcurrent: false }
  const UNSENT = [FETCH, COMMIT]
  const UNACKNOWLEDGED = [FETCH, IN_FLIGHT, COMMIT]
  const SENT_LATE = [FETCH, COMMIT, IN_FLIGHT]
  const EARLY = 'commit-before-processing'
  const QUEUED = `unawaited-send or ${EARLY}`

  it.each<LossCase>([
    ['a reset before any send', 'offset-reset', [FETCH, RESET], {}],
    ['a reset after an acknowledgement', 'weak-acks', [send(0, { acks: 1 }), RESET], {}],
    ['a reset during a transaction', 'offset-reset', [send(0, IN_TRANSACTION), RESET], {}],
    ['a send without a fetch', 'unawaited-send', [IN_FLIGHT, COMMIT], {}],
    [
      'a write before the redelivery',
      `marked-before-processing or ${EARLY}`,
      [WRITE, ...UNSENT],
      {},
    ],
    ['a read before the redelivery', EARLY, [{ ...WRITE, isWrite: false }, ...UNSENT], {}],
    ['a write after the last fetch', EARLY, [FETCH, WRITE, COMMIT], {}],
    ['a send after the redelivery', 'unawaited-send', [WRITE, ...UNACKNOWLEDGED], {}],
    ['a send on the way to a sink', 'unawaited-send', UNACKNOWLEDGED, { isSink: true }],
    [
      'a redelivery to a failing sink',
      `ignored-send-error or marked-before-processing or ${EARLY}`,
      UNSENT,
      { isSink: true, hadDependencyErrors: true, wasRedelivered: true },
    ],
    [
      'a redelivery to a healthy sink',
      EARLY,
      UNSENT,
      { isSink: true, wasRedelivered: true, hadRebalance: true },
    ],
    ['no other record to compare with', EARLY, UNSENT, { isShutdown: true, hadWriteErrors: true }],
    [
      'workers that did not overtake it',
      QUEUED,
      UNSENT,
      { ...WAITS, isConcurrent: true, hadRebalance: true },
    ],
    ['a fetch after the commit', 'ignored-send-error', [REJECTED, COMMIT, FETCH], WAITS],
    ['a redelivery and early commits', 'unawaited-send', [IN_FLIGHT, ...UNSENT], COMMITS_FIRST],
    [
      'an error after the commit',
      'unawaited-send',
      [{ ...REJECTED, respondedMs: 99 }, COMMIT],
      WAITS,
    ],
    [
      'a send at the response to the commit',
      QUEUED,
      [IN_FLIGHT, { ...COMMIT, atMs: 0, respondedMs: 0 }],
      {},
    ],
    ['a late send and a failing dependency', QUEUED, SENT_LATE, { hadDependencyErrors: true }],
    ['a late send and early commits', EARLY, SENT_LATE, COMMITS_FIRST],
    ['other records that were never sent', EARLY, UNSENT, habit(COMMIT)],
    ['other records that were never committed', EARLY, UNSENT, habit(SENT)],
    [
      'other sends during their commits',
      `${EARLY} or unawaited-send`,
      UNSENT,
      habit({ ...COMMIT, respondedMs: 99 }, SENT),
    ],
    [
      'other sends with acks=0',
      'ignored-send-error',
      [REJECTED, COMMIT],
      habit(COMMIT, send(0, { acks: 0 })),
    ],
  ])('with %s is attributed to %s', expectCauses)

  it.each<LossCase>([
    ['no send', 'commit-on-timer or unawaited-send', UNSENT, {}],
    ['a retriable error', 'ignored-send-error or commit-on-timer', [REJECTED, COMMIT], {}],
    ['a fatal error', 'ignored-send-error', [send(0, { error: 'INVALID_RECORD' }), COMMIT], {}],
    ['few other records', 'unawaited-send', UNACKNOWLEDGED, { others: WAITS.others.slice(1) }],
    ['early commits', 'unawaited-send', UNACKNOWLEDGED, COMMITS_FIRST],
    ['concurrent workers', 'unawaited-send', UNACKNOWLEDGED, { isConcurrent: true }],
    ['a failing dependency', 'unawaited-send', UNACKNOWLEDGED, { hadDependencyErrors: true }],
  ])('of the current record with %s is attributed to %s', (name, causes, steps, context) => {
    expectCauses(name, causes, steps, { ...CURRENT, ...context })
  })

  it.each<LossCase>([
    ['a pending send', 'unawaited-send', UNACKNOWLEDGED, {}],
    ['a late send', QUEUED, SENT_LATE, { hadRebalance: true }],
    ['early commits', EARLY, UNSENT, COMMITS_FIRST],
  ])('of an overtaken record with %s is attributed to %s', (name, causes, steps, context) => {
    expectCauses(name, causes, steps, { ...OVERTAKEN, ...context })
  })

  it.each<LossCase>([
    ['a sink after a reset', 'offset-reset', [FETCH, RESET], { isSink: true }],
    ['a source after a reset', 'source-offset-ahead', [RESET], {}],
    ['a source with acks=0', 'weak-acks', [{ ...IN_FLIGHT, acks: 0 }], {}],
  ])('by %s is attributed first to %s', (_, cause, steps, context) => {
    expect(diagnoseConnectorLoss(recordOf(steps), context as LossContext)[0]).toBe(cause)
  })
})

function expectCauses(...[, causes, steps, context]: LossCase): void {
  expect(
    diagnoseLoss(recordOf(steps), { others: [], ...context } as LossContext).join(' or '),
  ).toBe(causes)
}

describe('a duplicate', () => {
  const END = { kind: 'end-txn', producerId: 1, isCommit: true, respondedMs: 5 }
  const FIRST = { ...COMMIT, ...IN_TRANSACTION }
  const UNFENCED = { ...FIRST, isUnfenced: true, respondedMs: 99 }
  const STALE = { ...UNFENCED, producerId: 2 }

  it.each<[string, string, object[]]>([
    ['an unfenced commit of a committed position', 'zombie-not-fenced', [FIRST, END, STALE]],
    ['a fenced commit', 'redelivery', [FIRST, END, { ...STALE, isUnfenced: false }]],
    ['a rejected commit', 'redelivery', [FIRST, END, { ...STALE, error: 'NOT_COORDINATOR' }]],
    ["another group's commit", 'redelivery', [FIRST, END, { ...STALE, group: 'other' }]],
    ['a rejected first commit', 'redelivery', [{ ...FIRST, error: 'NOT_COORDINATOR' }, END, STALE]],
    ['an aborted first transaction', 'redelivery', [FIRST, { ...END, isCommit: false }, STALE]],
    ['an open first transaction', 'redelivery', [FIRST, { ...END, producerId: 2 }, STALE]],
    ['an unfenced commit before the takeover', 'redelivery', [UNFENCED, END]],
  ])('from a second producer with %s is attributed to %s', (_, cause, steps) => {
    expect(
      diagnoseDuplicate(
        recordOf([send(0, IN_TRANSACTION), FETCH, send(0, { producerId: 2 }), ...steps]),
      ),
    ).toBe(cause)
  })

  it.each<[string, string, object[]]>([
    [
      'one unfenced producer',
      'redelivery',
      [send(0, IN_TRANSACTION), FETCH, send(0, IN_TRANSACTION), UNFENCED],
    ],
    ['a fetch after the retry', 'non-idempotent-retry', [REJECTED, SENT, FETCH]],
    ['a retry and a redelivery', 'non-idempotent-retry', [IN_FLIGHT, SENT, FETCH, SENT]],
    [
      'an unauthorized send',
      'application-retry',
      [send(0, { error: 'TOPIC_AUTHORIZATION_FAILED' }), SENT, SENT],
    ],
    ['an aborted copy', 'aborted-not-filtered', [ABORTED_FETCH, SENT, SENT]],
    [
      'an aborted copy and a lost response',
      'application-retry',
      [ABORTED_FETCH, { ...IN_FLIGHT, producerId: 1 }, SENT],
    ],
  ])('with %s is attributed to %s', (_, cause, steps) => {
    expect(diagnoseDuplicate(recordOf(steps))).toBe(cause)
  })
})

it('does not blame the client for an aborted record that it never fetched', () => {
  expect(diagnoseAborted([])).toBe('unknown')
})

describe('a reordering', () => {
  const other = (more = {}) => send([8, 9], { ...NOT_LEADER, ...more })
  const SWAPPED = [send(1), SENT]

  it.each<[string, string, object[]]>([
    ["another batch's failure", 'reordered-retry or concurrent-sends', [other(), SWAPPED]],
    ['a failure in another partition', 'concurrent-sends', [other({ partition: 1 }), SWAPPED]],
    ['a failure before the fetch', 'concurrent-sends', [other(), FETCH, SWAPPED]],
    ['a send with acks=0', 'concurrent-sends', [other({ ...PENDING, acks: 0 }), SWAPPED]],
    ['an acknowledged send', 'concurrent-sends', [send([8, 9]), SWAPPED]],
    ['two requests in flight', 'reordered-retry', [{ ...IN_FLIGHT, respondedMs: 15 }, SWAPPED]],
    ['no successful retry', 'concurrent-sends', [REJECTED, send(1)]],
    ['no overtaking request', 'concurrent-sends', [REJECTED, SENT]],
  ])('with %s is attributed to %s', (_, causes, steps) => {
    const history = historyOf(2, steps)
    const index = new EvidenceIndex(history.events, RELAY)
    const of = (id: number) =>
      index.historyOf({ id: `${id}`, input: history.contents.inputs[id]!, outputs: [] })

    expect(diagnoseReordering(of(0), of(1), eventsOf(history, 'produce')).join(' or ')).toBe(causes)
  })
})
