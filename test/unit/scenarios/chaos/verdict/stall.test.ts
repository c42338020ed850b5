import { expect, it } from 'vitest'
import type { TimeoutEntry } from '../../../../../scenarios/chaos/history/evidence.ts'
import type { LaggingPartition, StallPattern } from '../../../../../scenarios/chaos/report.ts'
import { describeStall, explainStall } from '../../../../../scenarios/chaos/verdict/stall.ts'
import { historyOf, IN, NOT_LEADER, range, restart, runOf } from '../relay-history.ts'

const TIMEOUT = { kind: 'timeout', quietMs: 10, silent: null, details: [] }

function lagging(pattern: StallPattern, request: object | null = null): LaggingPartition {
  const lastRequest = request && {
    api: 'Fetch',
    atMs: 0,
    offset: 0,
    error: null,
    count: 1,
    isPending: false,
    ...request,
  }
  return {
    ...IN,
    group: 'g',
    owner: null,
    committedOffset: 0,
    fetchedOffset: 1,
    endOffset: 2,
    pattern,
    lastRequest,
  }
}

function explain(
  partitions: LaggingPartition[],
  history = historyOf(0, [TIMEOUT]),
  hasUndecodable = false,
) {
  const timeout = history.events.at(-1) as TimeoutEntry
  return explainStall(runOf(history, { hasUndecodable }), timeout, {
    partitions,
    lastCrash: null,
  })
}

it.each<[StallPattern, object | null, boolean]>([
  ['not-retried', NOT_LEADER, true],
  ['not-retried', { error: 'TOPIC_AUTHORIZATION_FAILED' }, false],
  ['not-fetched', null, false],
  ['not-fetched', { api: 'OffsetForLeaderEpoch' }, true],
  ['not-fetched', NOT_LEADER, false],
  ['rebalancing', { api: 'OffsetForLeaderEpoch' }, false],
  ['request-loop', NOT_LEADER, true],
  ['request-loop', { error: 'INVALID_RECORD' }, false],
])(
  'the pattern %s after the request %j points at the library: %s',
  (pattern, request, expected) => {
    const partitions = [lagging(pattern, request)]
    const stopped = historyOf(0, [{ ...TIMEOUT, silent: 'instance 1' }])

    expect(explain(partitions).pointsAtLibrary ?? false).toBe(expected)
    expect(explain(partitions, stopped)).not.toHaveProperty('pointsAtLibrary')
  },
)

it.each([
  ['instance 1', true],
  [null, false],
])('names the hang of kafkajs if the silent instance is %s: %s', (silent, isNamed) => {
  const heartbeat = { kind: 'last-request', api: 'Heartbeat', clientId: 'kafkajs', isPending: true }
  const { remedy } = explain([], historyOf(0, [heartbeat, { ...TIMEOUT, silent }]))

  expect(remedy?.includes('kafkajs') ?? false).toBe(isNamed)
})

it('finds a consumer that a fatal error has stopped, although another one sends heartbeats', () => {
  const stopped = lagging('not-fetched', { error: 'GROUP_AUTHORIZATION_FAILED' })

  expect(explain([stopped, lagging('not-fetched')]).cause).toBe('consumer-stopped')
  expect(explain([stopped, lagging('fetched-not-processed')]).cause).toBe('unknown')
})

it('blames an undecodable record only if there is one, and no request keeps failing', () => {
  const history = historyOf(0, [TIMEOUT])

  expect(explain([], history, true).cause).toBe('undecodable-input')
  expect(explain([], history, false).cause).toBe('unknown')
  expect(explain([lagging('request-loop')], history, true).cause).toBe('unknown')
})

it('suspects the last step, and earlier faults without a kind', () => {
  const history = historyOf(0, [restart(1), restart(2), restart(3), TIMEOUT])
  const faults = history.faults.map((each) =>
    each.number === 1 ? each : { ...each, fault: { ...each.fault, kind: 'app-kill' } },
  )

  expect(explain([], { ...history, faults }).suspects).toEqual([1, 3])
})

it.each<[string, string[], boolean]>([
  ['TypeError', [], true],
  ['TypeError', ['  TypeError'], false],
  ['', [], false],
])('adds the output "%s" of a crash to the details %j: %s', (output, details, isAdded) => {
  const stall = { partitions: [], lastCrash: { atMs: 0, message: 'it exited', output } }
  expect(describeStall('Stalled', stall, details).includes('ends with')).toBe(isAdded)
})

it('describes at most twelve partitions', () => {
  const partition = lagging('not-fetched', { count: 0 })
  const textOf = (count: number) =>
    describeStall('Stalled', { partitions: range(count).map(() => partition), lastCrash: null }, [])

  expect(textOf(12)).toMatch(/, no response$/)
  expect(textOf(14)).toMatch(/\(2 more partitions\)$/)
})
