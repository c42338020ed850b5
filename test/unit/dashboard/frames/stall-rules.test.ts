// The causes of a stall, on single frames. stall-cause.test.ts checks them against a simulation.
import { describe, expect, it } from 'vitest'
import type { Frame } from '../../../../dashboard/model/frame.ts'
import { withRequestStalls, withStalls } from '../../../../dashboard/frames/frame-stalls.ts'
import { findStall } from '../../../../failures/causes/stalled-partition.ts'
import { CAUSES } from '../../../../failures/causes/table.ts'

const BROKERS = [1, 2, 3]
const CONTROLLER = 7

/** Broker 1 leads a partition with three replicas, and has one record that is not committed yet. */
const HEALTHY = {
  leader: 1,
  isr: BROKERS,
  replicas: BROKERS,
  minInsyncReplicas: 2,
  allowsUncleanElection: false,
  highWatermark: 4,
  epochStart: 5,
  voters: [CONTROLLER],
  down: [] as number[],
  fenced: [] as number[],
  offlineLogs: [] as number[],
  /** A former leader that has not noticed the election. */
  deposed: -1,
  hasTakenOver: true,
  /** By node or client, the nodes that it cannot reach. */
  cuts: {} as Record<number | string, number[]>,
}

function frameOf(changes: Partial<typeof HEALTHY> = {}): Frame {
  const state = { ...HEALTHY, ...changes }
  const { leader, down, highWatermark } = state

  const nodes = [...BROKERS, ...state.voters].map((id) => ({
    id,
    process: down.includes(id) ? 'killed' : 'running',
    isFenced: state.fenced.includes(id),
    isActiveController: id === CONTROLLER,
    quorum: { isVoter: state.voters.includes(id), epoch: 0 },
  }))
  const log = {
    end: 5,
    highWatermark,
    epochs: [
      [0, 0],
      [1, state.epochStart],
    ],
  }
  const replicas = state.replicas.map((broker) => ({
    broker,
    down: down.includes(broker) ? 'killed' : undefined,
    staleIsr: broker === state.deposed ? BROKERS : undefined,
    log: state.offlineLogs.includes(broker)
      ? null
      : { ...log, isLeader: broker === leader && state.hasTakenOver },
  }))
  const clients = [
    { id: 'shop', produces: ['t'], consumes: [], waiting: { records: [{ key: 'a', value: 'v' }] } },
    { id: 'till', produces: ['t'], consumes: [] },
    { id: 'billing', produces: [], consumes: ['t'] },
  ].map((client) => ({ ...client, process: 'running' }))
  const cuts = Object.entries(state.cuts).flatMap(([from, all]) =>
    all.map((to) => ({ from: Number(from) || from, to })),
  )

  const partitions = [{ ...state, id: 't-0', topic: 't', leaderEpoch: 1, replicas }]
  return { nodes, clients, cuts, partitions } as unknown as Frame
}

const stallOf = (frame: Frame) => frame.partitions[0]?.stall ?? 'none'

const CASES: [Partial<typeof HEALTHY>, string | null][] = [
  [{}, null],
  [{ down: [CONTROLLER] }, null],

  [{ down: [1] }, 'has not elected another yet'],
  [{ down: [1], voters: [] }, 'has not elected another yet'],
  [{ down: [1], replicas: [1] }, 'no other broker has a replica'],
  [{ down: [1, 2], isr: [1, 2] }, 'no other in-sync replica is running'],
  [{ down: [1, CONTROLLER] }, 'because the controller is down'],
  [{ down: [1, 8], voters: [7, 8, 9] }, 'has not elected another yet'],
  [{ down: [1, 8], voters: [7, 8] }, 'are not a majority'],
  [{ down: [1, 7], voters: [7, 8, 9] }, 'no controller is active'],
  [{ down: [1], voters: [7, 8, 9], cuts: { 7: [8, 9] } }, 'cut off from the others'],

  [{ leader: -1, down: BROKERS }, 'no broker with a replica is running'],
  [{ leader: -1, down: [CONTROLLER] }, 'No leader can be elected, because the controller'],
  [{ leader: -1, down: [1] }, 'electing brokers 2 or 3 could lose records'],
  [{ leader: -1, allowsUncleanElection: true }, 'holds an unclean election'],
  [{ leader: -1, fenced: [2, 3], offlineLogs: [1] }, 'the log is offline on broker 1'],
  [{ leader: -1, fenced: BROKERS }, 'still counts brokers 1, 2 and 3 as offline'],
  [{ leader: -1, fenced: BROKERS, cuts: { 2: [CONTROLLER] } }, 'broker 2 cannot reach'],
  [{ offlineLogs: [1], cuts: { 1: [CONTROLLER] } }, null],
  [{ hasTakenOver: false }, null],
  [{ hasTakenOver: false, cuts: { 1: [CONTROLLER] } }, 'cannot take over'],

  [{ isr: [1, 2], down: [3] }, null],
  [{ isr: [1], replicas: [1] }, null],
  [{ isr: [1] }, 'are rejected and new records stay unreadable'],
  [{ isr: [1], highWatermark: 5 }, 'are rejected.'],
  [{ isr: [1], cuts: { 1: [CONTROLLER] } }, 'none can rejoin'],

  [{ down: [2] }, 'wait for broker 2, which is down.'],
  [{ down: [2], highWatermark: 5 }, null],
  [{ down: [2, CONTROLLER], highWatermark: 5 }, 'cannot leave the ISR'],
  [{ cuts: { 1: [2], 3: [1] } }, 'brokers 2 and 3, which are cut off'],
  [{ cuts: { 2: [3] } }, null],

  [{ deposed: 2 }, null],
  [{ deposed: 2, cuts: { 2: [CONTROLLER] } }, 'No producer has switched'],
  [{ deposed: 2, cuts: { 2: [CONTROLLER] }, epochStart: 4 }, null],
  [{ deposed: 2, cuts: { 2: [CONTROLLER] }, highWatermark: 5 }, null],
  [{ deposed: 2, leader: -1, minInsyncReplicas: 3, down: [CONTROLLER] }, null],
  [{ deposed: 2, leader: -1, down: [CONTROLLER, 3] }, 'No leader can be elected'],
  [{ deposed: 2, leader: -1, down: [CONTROLLER], cuts: { 2: [3] } }, 'No leader can be elected'],

  [{ cuts: { shop: [1], billing: [2] } }, null],
  [{ cuts: { shop: [1], till: [1] } }, 'from every producer of'],
  [{ cuts: { billing: [1] } }, 'from every consumer of'],
]

it('has a case for every row', () => {
  const frames = CASES.map(([changes]) => frameOf(changes))
  const used = new Set(frames.map((frame) => findStall(frame.partitions[0]!, frame)?.row))
  expect(CAUSES.stalledPartition.filter((row) => !used.has(row))).toEqual([])
})

it.each(CASES)('explains %j with: %s', (changes, text) => {
  expect(stallOf(withStalls(frameOf(changes)))).toMatch(text ?? /^none$/)
})

it('ignores clients that are not running, and a topic without clients', () => {
  const frame = frameOf({ cuts: { shop: [1] } })
  const clients = frame.clients.map((each) =>
    each.id === 'shop' ? each : { ...each, process: 'killed' as const },
  )
  expect(stallOf(withStalls({ ...frame, clients }))).toContain('from every producer of')
  expect(stallOf(withStalls({ ...frame, clients: [] }))).toBe('none')
})

it('counts a follower whose Fetch requests are blocked as cut off', () => {
  const { cuts } = frameOf({ cuts: { 2: [1] } })
  expect(stallOf(withStalls(frameOf(), cuts))).toContain('broker 2, which is cut off')
})

describe('failing requests', () => {
  const failure = { partition: 't-0', client: 'shop', broker: 1, api: 'Produce', error: null }
  const explain = (frame: Frame, changes = {}) =>
    stallOf(withRequestStalls(frame, [{ ...failure, ...changes } as never]))

  it.each([
    [{}, 'from shop get no response from broker 1.'],
    [{ broker: 2 }, 'and the leader is now broker 1'],
    [{ broker: 2, api: 'Metadata' }, 'from broker 2.'],
    [{ record: { key: 'b', value: 'v' } }, null],
    [{ client: 'gone' }, null],
    [{ broker: 2, client: 'gone' }, null],
    [{ broker: 2, unaffectedClient: 'till' }, null],
    [{ unaffectedClient: 'till' }, null],
    [{ unaffectedClient: 'gone' }, 'no response'],
    [{ record: { key: 'a', value: 'v' } }, 'no response'],
    [{ record: { key: 'a', value: 'dropped' } }, null],
  ])('with %j are explained with: %s', (changes, text) => {
    expect(explain(frameOf(), changes)).toMatch(text ?? /^none$/)
  })

  it('do not replace a cause in the cluster', () => {
    expect(explain(withStalls(frameOf({ down: [1] })))).toContain('is down')
  })
})
