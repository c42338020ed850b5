import { expect, it } from 'vitest'
import {
  FaultHistory,
  shorten,
  type TimelineOptions,
} from '../../../../../scenarios/chaos/verdict/timeline.ts'
import {
  exit,
  fetch,
  historyOf,
  NOT_LEADER,
  OUT,
  range,
  reading,
  restart,
  send,
} from '../relay-history.ts'

const FETCH = fetch(0, 0)
const REJECTED = send(0, NOT_LEADER)
const READING = reading(0)
const IN_PROCESS = { heldIn: 'process' } as const
const log = (text: string, more = {}) => ({ kind: 'log', ...OUT, leader: 2, text, ...more })
const action = (text: string, fault: number | null = null, isUndo = false) => ({
  kind: 'action',
  text,
  fault,
  isUndo,
})

it.each<[name: string, steps: object[], lines: string, options?: TimelineOptions]>([
  ['nothing without a request', [restart(1)], ''],
  [
    'log events between the requests',
    [log('a'), FETCH, log('b'), send(0), log('c')],
    'fetch, b, produce',
  ],
  [
    'no log events of other partitions',
    [FETCH, log('a', { topic: 'in' }), send(0)],
    'fetch, produce',
  ],
  [
    "the runner's actions between the requests",
    [action('a'), FETCH, action('b'), send(0), action('c')],
    'fetch, b, produce',
  ],
  [
    'the last election before a rejection',
    [
      log('a'),
      log('b'),
      log('c', { leader: undefined }),
      log('d', { partition: 1 }),
      REJECTED,
      log('e'),
    ],
    'b, c, produce',
  ],
  ['no election of the broker that rejected', [log('a', { leader: 1 }), REJECTED], 'produce'],
  [
    'a fault that was logged just after its effect',
    [READING, FETCH, log('a'), action('b', 1)],
    'fetch, b',
  ],
  ['no fault after the next reading', [FETCH, READING, restart(1)], 'fetch'],
  ['only the known culprit', [action('a', 1), FETCH, action('b', 2)], 'a, fetch', { culprit: 1 }],
  [
    'every action of one fault',
    [action('a', 1), action('b', 1), FETCH, action('c', 1, true), action('d', 1, true)],
    'a, b, fetch, c, d',
  ],
  [
    "the leader's truncation",
    [send(0), READING, log('a'), log('b')],
    'produce, a',
    { heldIn: 'leader' },
  ],
  [
    'the kill of the process',
    [FETCH, { ...exit(), change: 'started' }, READING, restart(1)],
    'fetch, Stop 1, Start 1',
    IN_PROCESS,
  ],
  [
    'a kill in the step of another fault',
    [FETCH, action('a', 1), send(0), restart(2)],
    'fetch, a, produce, Stop 2, Start 2',
    IN_PROCESS,
  ],
  [
    'no kill in a later step',
    [FETCH, action('a', 1), send(0), READING, restart(2)],
    'fetch, a, produce',
    IN_PROCESS,
  ],
  ['the action after a crash', [FETCH, exit({}), action('a')], 'fetch, a', IN_PROCESS],
  ["the runner's stop", [FETCH, action('a'), exit()], 'fetch, a', IN_PROCESS],
  [
    'a kill after the record was overtaken',
    [FETCH, READING, restart(1)],
    'fetch, Stop 1, Start 1',
    { ...IN_PROCESS, overtakenMs: 10 },
  ],
  ['the acceptance by a service', [send(0)], 'produce, a', { calls: [{ atMs: 5, text: 'a' }] }],
])("a record's timeline has %s", (_, steps, lines, options = {}) => {
  const { events, faults } = historyOf(0, steps)
  const own = events.filter(({ kind }) => kind === 'fetch' || kind === 'produce')
  const texts = new Map(own.map((entry) => [entry, entry.kind]))

  const { timeline } = new FaultHistory(events, faults).timelineOf(texts, options)
  expect(timeline.map(({ text }) => text).join(', ')).toBe(lines)
})

it('ignores a fault that never fired', () => {
  const fault = { ...historyOf(0, restart(1)).faults[0]!, outcome: { state: 'pending' } } as const
  expect(new FaultHistory([], [fault]).hasFaultAt(10)).toBe(false)
})

it.each([
  [25, '12'],
  [26, '(2 more entries)'],
])('a timeline of %i lines has "%s" in the middle', (length, text) => {
  expect(shorten(range(length).map((atMs) => ({ atMs, text: `${atMs}` })))[12]?.text).toBe(text)
})
