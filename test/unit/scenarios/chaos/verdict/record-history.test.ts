import { expect, it } from 'vitest'
import { EvidenceIndex } from '../../../../../scenarios/chaos/verdict/record-history.ts'
import {
  commit,
  fetch,
  historyOf,
  IN,
  item,
  NOT_LEADER,
  OUT,
  RELAY,
  send,
} from '../relay-history.ts'

type Case = [name: string, steps: object[], selected: number[]]

const FETCH = fetch(0, 0)
const IN_TRANSACTION = { isTransactional: true, producerId: 1 }
const TXN_SEND = send(0, IN_TRANSACTION)
const TXN_COMMIT = { ...commit(1), ...IN_TRANSACTION }
const REJECTED = { ...commit(1), error: 'NOT_COORDINATOR' }
const END = { kind: 'end-txn', producerId: 1, error: 'NONE', isCommit: true }
const RESET = { kind: 'reset', ...IN, offset: 1 }

/** The indexes of the steps that are in the timeline of record 0. */
function select(steps: object[], more = {}): number[] {
  const run = historyOf(1, steps)
  const { events } = run
  const index = new EvidenceIndex(run, RELAY)
  const history = index.historyOf({ id: '0', input: item(IN, 0, 0), outputs: [], ...more })

  const texts = index.describe(new Map([['0', history]]))
  return events.flatMap((event, at) => (texts.has(event) ? at : []))
}

it.each<Case>([
  ['only sends to the output', [send(0, { topic: 'audit' }), send(0)], [1]],
  [
    'only commits that cover it',
    [{ ...commit(1), partition: 1 }, commit(0), { ...commit(2), from: 1 }, commit(1)],
    [3],
  ],
  ['commits up to the first success', [REJECTED, commit(1), commit(2)], [0, 1]],
  ['all commits if none succeeds', [REJECTED, REJECTED], [0, 1]],
  ['a commit before its send', [commit(1), send(0), commit(2)], [0, 1]],
  [
    'a transactional commit after its send',
    [TXN_COMMIT, send(0), TXN_COMMIT, TXN_COMMIT],
    [0, 1, 2],
  ],
  ["a zombie's late commit", [TXN_COMMIT, TXN_SEND, commit(1), TXN_COMMIT], [0, 1, 2, 3]],
  ['only the final commit from before its fetch', [REJECTED, commit(1), FETCH, send(0)], [1, 2, 3]],
  ['the end of its own transaction', [END, TXN_SEND, { ...END, producerId: 2 }, END], [1, 3]],
  ['no EndTxn for a plain send', [send(0, { producerId: 1 }), END], [0]],
  ['no EndTxn that follows the next send', [TXN_SEND, send(0, { producerId: 1 }), END], [0, 1]],
  ['only the last fetch before its commit', [FETCH, FETCH, commit(1)], [1, 2]],
  ['no offset reset unless it is lost', [RESET], []],
])("a record's history has %s", (_, steps, selected) => {
  expect(select(steps)).toEqual(selected)
})

it('keeps every fetch of a record that a sink has stored', () => {
  const stored = { outputs: [item(OUT, 0, 0)] }

  expect(select([FETCH, FETCH, commit(1)], stored)).toEqual([0, 1, 2])
  expect(select([FETCH, FETCH, send(0)], stored)).toEqual([1, 2])
})

it.each<Case>([
  ['the sends around its stored output', [send(0), send(0), send(0)], [0, 2]],
  ['a send to another partition', [send(9), send(0, { partition: 1 })], [1]],
  ['a rejected batch', [send([0, 1, 2], NOT_LEADER)], [0]],
  ['the reset that skipped it', [{ ...RESET, partition: 1 }, { ...RESET, offset: 0 }, RESET], [2]],
  ['no reset before its fetch or after its commit', [RESET, FETCH, commit(1), RESET], [1, 2]],
])('the history of a partly lost record has %s', (_, steps, selected) => {
  expect(select(steps, { outputs: [item(OUT, 1, 0)], missing: ['out'] })).toEqual(selected)
})

it.each<[string, boolean, object]>([
  ['an output with an ID', true, send(0)],
  ['an output without an ID', false, send([])],
  ['a send to another topic', true, send([], { topic: 'audit' })],
  ['a fetch of the output', true, fetch(0, 0, OUT)],
])('requests with %s are readable: %s', (_, isReadable, step) => {
  expect(new EvidenceIndex(historyOf(0, [step]), RELAY).isReadable).toBe(isReadable)
})

it.each<[string, object]>([
  ['ShareFetch acquires', fetch(0, 0, { isShare: true })],
  ['The share group acknowledges', { ...commit(1), from: 0 }],
  [': no response', send(0, { error: null })],
  ['rejected with NOT_LEADER_OR_FOLLOWER', send(0, NOT_LEADER)],
  ['but the response is lost', send(0, { isDelivered: false })],
])('describes a request with "%s"', (text, step) => {
  const index = new EvidenceIndex(historyOf(1, [step]), RELAY)
  const history = index.historyOf({ id: '0', input: item(IN, 0, 0), outputs: [] })

  expect([...index.describe(new Map([['0', history]])).values()].join()).toContain(text)
})

it.each([
  ['billing.ts:41', /offset 0 \[billing.ts:41\]$/],
  [undefined, /offset 0$/],
])('names the line of a request only if it is known: %s', (site, text) => {
  const index = new EvidenceIndex(historyOf(1, [send(0, { site })]), RELAY)
  const history = index.historyOf({ id: '0', input: item(IN, 0, 0), outputs: [] })

  expect([...index.describe(new Map([['0', history]])).values()].join()).toMatch(text)
})

it.each([
  ['12345678', 'p12345678, MacBook', 1],
  ['12345678', '507f1f77bcfa000012345678', 1],
  ['12345678', '12345678x', 1],
  ['12345678', '912345678, 123456789', 0],
  ['7', 'order-7', 1],
  ['7', 'p7, 17, 7a', 0],
])('the effects of record %s include one with "%s": %i', (id, data, count) => {
  const index = new EvidenceIndex(historyOf(1, [{ kind: 'effect', data }]), RELAY)

  expect(index.historyOf({ id, input: item(IN, 0, 0), outputs: [] }).effects).toHaveLength(count)
})
