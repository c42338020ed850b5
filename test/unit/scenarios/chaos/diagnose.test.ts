import { expect, it } from 'vitest'
import {
  diagnoseConnectorLoss,
  diagnoseDuplicate,
  diagnoseLoss,
} from '../../../../scenarios/chaos/verdict/diagnose.ts'
import type { LossContext, RecordHistory } from '../../../../scenarios/chaos/verdict/diagnose.ts'

const DONE = { topic: 't', partition: 0, error: 'NONE', isDelivered: true, isTransactional: false }
const fetch = (atMs: number, more = {}) => ({ kind: 'fetch', atMs, isReadCommitted: true, ...more })
const commit = (atMs: number, more = {}) => ({
  kind: 'commit',
  atMs,
  respondedMs: atMs,
  ...DONE,
  ...more,
})
const send = (atMs: number, more = {}) => {
  return { kind: 'produce', atMs, respondedMs: atMs, acks: -1, producerId: -1, ...DONE, ...more }
}
const REJECTED = { error: 'NOT_ENOUGH_REPLICAS' }
const PENDING = { error: null, isDelivered: false, respondedMs: undefined }
const IN_TRANSACTION = { producerId: 1, isTransactional: true }

function historyOf(entries: readonly { kind: string }[]): RecordHistory {
  const of = (kind: string) => entries.filter((entry) => entry.kind === kind) as never[]
  return {
    fetches: of('fetch'),
    abortedFetches: of('aborted'),
    produces: of('produce'),
    commits: of('commit'),
    transactionEnds: [],
  }
}

/** How the application treats its other records. */
const WAITS = { others: [historyOf([fetch(0), send(1), commit(2)])] }
const COMMITS_FIRST = { others: [historyOf([fetch(0), commit(1), send(2)])] }
const CONCURRENT = { ...WAITS, wasOvertaken: true, isConcurrent: true }
const UNSENT = [fetch(0), commit(2)]

it.each<[string, { kind: string }[], Partial<LossContext>]>([
  ['offset-reset', [commit(2)], {}],
  ['weak-acks', [fetch(0), send(1, { acks: 1 }), commit(2)], {}],
  ['unknown', [fetch(0), send(1), commit(2)], {}],
  ['offsets-outside-transaction', [fetch(0), send(1, IN_TRANSACTION), commit(2)], {}],
  [
    'ignored-send-error',
    [fetch(0), send(1, { ...IN_TRANSACTION, ...REJECTED }), commit(2, IN_TRANSACTION)],
    {},
  ],
  [
    'dropped-on-rebalance or out-of-order-commit',
    UNSENT,
    { ...WAITS, wasOvertaken: true, hadRebalance: true },
  ],
  ['out-of-order-commit or unawaited-send', UNSENT, { ...CONCURRENT, hadRebalance: true }],
  [
    'out-of-order-commit or ignored-send-error',
    [fetch(0), send(1, REJECTED), commit(2)],
    { ...CONCURRENT, hadWriteErrors: true },
  ],
  [
    'ignored-send-error',
    [fetch(0), send(1, { error: 'TOPIC_AUTHORIZATION_FAILED' }), commit(2)],
    CONCURRENT,
  ],
  ['weak-acks', [fetch(0), send(1, { acks: 0, ...PENDING }), commit(2)], {}],
  [
    'marked-before-processing or commit-before-processing',
    [fetch(0), send(1, REJECTED), fetch(2), commit(3)],
    WAITS,
  ],
  [
    'dropped-on-rebalance or out-of-order-commit or commit-before-processing',
    UNSENT,
    { isSink: true, wasOvertaken: true, hadRebalance: true },
  ],
  [
    'ignored-send-error or unawaited-send or skipped-records',
    UNSENT,
    { ...CONCURRENT, isConcurrent: false, hadElection: true },
  ],
  ['commit-before-processing', UNSENT, { ...COMMITS_FIRST, isShutdown: true }],
  [
    'commit-before-processing',
    UNSENT,
    { ...COMMITS_FIRST, fitsKafkajsDefect: true, hadWriteErrors: true },
  ],
  ['out-of-order-commit or unawaited-send', UNSENT, { ...CONCURRENT, fitsKafkajsDefect: true }],
  [
    'ignored-dependency-error or commit-before-processing',
    UNSENT,
    { ...CONCURRENT, hadDependencyErrors: true },
  ],
  ['out-of-order-commit', UNSENT, { ...CONCURRENT, ...COMMITS_FIRST, hadRebalance: true }],
  ['accepted-before-ack', [send(1, REJECTED)], { isAccepted: true }],
  ['commit-before-processing', UNSENT, COMMITS_FIRST],
  ['commit-before-processing', UNSENT, { isSink: true }],
  ['commit-on-shutdown', UNSENT, { ...WAITS, isShutdown: true }],
  ['ignored-send-error', [fetch(0), send(1, REJECTED), commit(2)], WAITS],
  ['unawaited-send', [fetch(0), send(1, PENDING), commit(2)], {}],
  ['out-of-order-commit', UNSENT, { wasOvertaken: true }],
  ['unawaited-send or commit-before-processing', UNSENT, WAITS],
  ['unawaited-send or ignored-send-error', [fetch(0), send(1, REJECTED), commit(2)], COMMITS_FIRST],
  [
    'ignored-dependency-error or commit-before-processing',
    UNSENT,
    { ...WAITS, hadDependencyErrors: true },
  ],
  ['ignored-send-error or unawaited-send', UNSENT, { ...WAITS, hadWriteErrors: true }],
  [
    'out-of-order-commit or unawaited-send',
    [fetch(0), send(1, PENDING), commit(2)],
    { wasOvertaken: true },
  ],
  ['commit-on-shutdown or commit-before-processing', UNSENT, { isSink: true, isShutdown: true }],
  [
    'ignored-send-error or commit-before-processing',
    UNSENT,
    { isSink: true, hadDependencyErrors: true },
  ],
  ['out-of-order-commit or commit-before-processing', UNSENT, { isSink: true, wasOvertaken: true }],
])('attributes a loss to %s', (causes, entries, context) => {
  const plain = {
    isAccepted: false,
    isSink: false,
    isShutdown: false,
    hadWriteErrors: false,
    hadDependencyErrors: false,
  }
  const full = { others: [], wasOvertaken: false, ...plain, ...context }
  expect(diagnoseLoss(historyOf(entries), full).join(' or ')).toBe(causes)
})

it.each<[string, { kind: string }[], Partial<LossContext>]>([
  ['offset-reset', [], { isSink: true }],
  ['commit-before-flush', UNSENT, { isSink: true }],
  ['ignored-send-error', UNSENT, { isSink: true, hadDependencyErrors: true }],
  ['source-offset-ahead', [], {}],
  ['source-ack-before-write', [send(1, REJECTED)], {}],
  ['weak-acks', [send(1, { acks: 1 })], {}],
])("attributes a connector's loss first to %s", (cause, entries, context) => {
  expect(diagnoseConnectorLoss(historyOf(entries), context as LossContext)[0]).toBe(cause)
})

const takenOver = [fetch(0), send(1, IN_TRANSACTION), fetch(2), send(3, { producerId: 2 })]

it.each([
  ['read-uncommitted', [fetch(0, { kind: 'aborted', isReadCommitted: false }), send(1), send(2)]],
  ['unknown', [fetch(0), send(1)]],
  ['non-idempotent-retry', [fetch(0), send(1, { isDelivered: false }), send(2)]],
  ['application-retry', [fetch(0), send(1), send(2)]],
  ['redelivery', [fetch(0), send(1), fetch(2), send(3)]],
  ['offsets-outside-transaction', [fetch(0), send(1), fetch(2), send(3, IN_TRANSACTION)]],
  ['redelivery', [...takenOver, commit(4, { ...IN_TRANSACTION, ...REJECTED, isUnfenced: true })]],
  ['redelivery', [...takenOver, commit(2, { ...IN_TRANSACTION, isUnfenced: true })]],
  ['zombie-not-fenced', [...takenOver, commit(4, { ...IN_TRANSACTION, isUnfenced: true })]],
  ['redelivery', [...takenOver, commit(4, { ...IN_TRANSACTION, isUnfenced: false })]],
])('attributes a duplicate to %s', (cause, entries) => {
  expect(diagnoseDuplicate(historyOf(entries))).toBe(cause)
})
