import { describe, expect, it } from 'vitest'
import { VoterSet } from '../../../../../broker/controller/quorum/voter-set.ts'
import { messageOf } from '../../../../../src/base/errors.ts'
import { ZERO_UUID } from '../../../../../src/base/uuid.ts'
import { ErrorCode } from '../../../../../src/wire/error-codes.ts'
import { RaftCluster, type RaftClusterOptions } from '../../../../support/broker/raft-cluster.ts'
import { harass } from '../../../../support/broker/raft-nemesis.ts'
import { itSampled } from '../../../../support/tiers/long-tests.ts'

const SUCCESS = { errorCode: ErrorCode.NONE, errorMessage: null }

function started(options: Partial<RaftClusterOptions> = {}) {
  const cluster = new RaftCluster({ seed: 1, voters: 3, spares: 2, isDynamic: true, ...options })
  cluster.startAll()
  cluster.runUntilConverged()
  return cluster
}

/** Sends a change to the leader and runs until its response. */
function change(cluster: RaftCluster, kind: 'add' | 'remove', voter = cluster.voter(4)) {
  // The leader learns that an observer has caught up from its next fetch.
  cluster.world.runFor(50)
  const responses = cluster.requestChange(cluster.runUntilLeader(), kind, voter)
  cluster.world.runUntil(() => responses.length > 0, 10_000)
  return responses[0]
}

/** The voters' ids in the logs of the running nodes, without repeats. */
function voterSets(cluster: RaftCluster) {
  return [...new Set(cluster.running.map(({ raft }) => raft.membership.voters.ids.join()))]
}

function followersOf(cluster: RaftCluster) {
  return cluster.voterIds.filter((id) => id !== cluster.leader?.id)
}

describe('adding a voter', () => {
  it('grows a standalone quorum into one that survives its first voter', () => {
    const cluster = started({ voters: 1, observers: 1 })
    expect(change(cluster, 'add', cluster.voter(2))).toEqual(SUCCESS)
    expect(change(cluster, 'add', cluster.voter(3))).toEqual(SUCCESS)

    cluster.crash(1)
    cluster.runUntilConverged()
    expect(voterSets(cluster)).toEqual(['1,2,3'])
    cluster.checkLogs(true)
  })

  it('rejects an id that is already a voter', () => {
    const cluster = started()
    const voter = { ...cluster.voter(2), directoryId: cluster.voter(4).directoryId }
    expect(change(cluster, 'add', voter)?.errorCode).toBe(ErrorCode.DUPLICATE_VOTER)
  })

  it('rejects a node that is down, or that has never caught up', () => {
    const cluster = started()
    cluster.crash(4)
    expect(change(cluster, 'add')?.errorCode).toBe(ErrorCode.REQUEST_TIMED_OUT)

    const otherDisk = { ...cluster.voter(5), directoryId: cluster.voter(4).directoryId }
    expect(change(cluster, 'add', otherDisk)?.errorMessage).toContain('lagging behind')
    expect(voterSets(cluster)).toEqual(['1,2,3'])
  })

  it('rejects a node that lacks kraft.version 1', () => {
    const cluster = started()
    cluster.node(4).maxKRaftVersion = 0
    expect(change(cluster, 'add')?.errorCode).toBe(ErrorCode.INVALID_REQUEST)
  })

  it.each([
    ['no directory id', { directoryId: ZERO_UUID }],
    ['a negative id', { id: -1 }],
    ['no endpoint for the listener', { endpoints: [{ name: 'OTHER', host: 'h', port: 1 }] }],
  ])('rejects a voter with %s', (_, fields) => {
    const cluster = started()
    const result = change(cluster, 'add', { ...cluster.voter(4), ...fields })
    expect(result?.errorCode).toBe(ErrorCode.INVALID_REQUEST)
  })

  it('is rejected by a follower', () => {
    const cluster = started()
    const [result] = cluster.requestChange(cluster.node(5), 'add', cluster.voter(4))
    expect(result?.errorCode).toBe(ErrorCode.NOT_LEADER_OR_FOLLOWER)
  })
})

describe('removing a voter', () => {
  it('leaves it as an observer that starts no election', () => {
    const cluster = started()
    const [removed = 0] = followersOf(cluster)
    expect(change(cluster, 'remove', cluster.voter(removed))).toEqual(SUCCESS)
    cluster.runUntilConverged()

    cluster.isolate(removed)
    cluster.world.runFor(5000)
    expect(cluster.node(removed).raft).toMatchObject({ isVoter: false, roleKind: 'follower' })
  })

  it('makes a leader that removes itself resign after the commit', () => {
    const cluster = started()
    const { id } = cluster.runUntilLeader()
    expect(change(cluster, 'remove', cluster.voter(id))).toEqual(SUCCESS)

    cluster.runUntilConverged()
    expect(cluster.leader?.id).not.toBe(id)
    expect(cluster.node(id).raft.isVoter).toBe(false)
  })

  it('does not count a leader that has removed itself', () => {
    const cluster = started()
    const { id } = cluster.runUntilLeader()
    cluster.crash(followersOf(cluster)[0]!)
    expect(change(cluster, 'remove', cluster.voter(id))?.errorCode).not.toBe(ErrorCode.NONE)
  })

  it('recovers if only the removed leader has the record of its removal', () => {
    const cluster = started({ voters: 2, spares: 0 })
    const leader = cluster.runUntilLeader()
    const [other] = followersOf(cluster)
    cluster.crash(other!)
    cluster.requestChange(leader, 'remove', cluster.voter(leader.id))
    cluster.world.runFor(100)

    cluster.cutPower()
    cluster.world.runUntil(() => cluster.leader?.id === other, 10_000)
    cluster.runUntilConverged()
    expect(voterSets(cluster)).toEqual([`${other}`])
  })

  it('rejects the last voter, and a voter with another directory id', () => {
    const cluster = started({ voters: 1 })
    expect(change(cluster, 'remove', cluster.voter(1))?.errorCode).toBe(ErrorCode.VOTER_NOT_FOUND)

    change(cluster, 'add', cluster.voter(2))
    const otherDisk = { ...cluster.voter(2), directoryId: cluster.voter(3).directoryId }
    expect(change(cluster, 'remove', otherDisk)?.errorCode).toBe(ErrorCode.VOTER_NOT_FOUND)
  })
})

describe('an uncommitted voter change', () => {
  it('blocks the next one, also after its request has timed out', () => {
    const cluster = started({ config: { requestTimeoutMs: 200 } })
    const leader = cluster.runUntilLeader()
    const [first, second] = followersOf(cluster).map((id) => cluster.voter(id))
    cluster.isolate(leader.id)

    const responses = cluster.requestChange(leader, 'remove', first!)
    cluster.world.runUntil(() => responses.length > 0, 1000)
    expect(responses[0]?.errorCode).toBe(ErrorCode.REQUEST_TIMED_OUT)

    const [next] = cluster.requestChange(leader, 'remove', second!)
    expect(next?.errorMessage).toContain('commit the latest voter change')
  })

  it('is undone when its record is truncated', () => {
    const cluster = started()
    const leader = cluster.runUntilLeader()
    const removed = cluster.voter(followersOf(cluster)[0]!)
    cluster.isolate(leader.id)
    cluster.requestChange(leader, 'remove', removed)
    expect(leader.raft.membership.voters.size).toBe(2)

    cluster.world.runFor(3000)
    cluster.heal()
    cluster.runUntilConverged()
    expect(voterSets(cluster)).toEqual(['1,2,3'])
  })
})

describe('the voters', () => {
  it('survive in a snapshot, for a restart and for a node that fetches it', () => {
    const cluster = started()
    cluster.crash(5)
    change(cluster, 'add')
    for (let round = 0; round < 2; round += 1) {
      cluster.propose()
      cluster.world.runFor(500)
      for (const node of cluster.running) node.takeSnapshot()
      cluster.world.runFor(500)
    }

    cluster.start(5)
    cluster.runUntilConverged()
    expect(cluster.node(5).calls).toContainEqual(expect.stringMatching(/^snapshot \d/))
    expect(voterSets(cluster)).toEqual(['1,2,3,4'])

    cluster.cutPower()
    expect(voterSets(cluster)).toEqual(['1,2,3,4'])
  })

  it('are found by a voter that slept while all the others were replaced', () => {
    const cluster = started()
    cluster.crash(3)
    for (const [kind, id] of [
      ['add', 4],
      ['add', 5],
      ['remove', 3],
      ['remove', 2],
    ] as const) {
      expect(change(cluster, kind, cluster.voter(id))).toEqual(SUCCESS)
      cluster.runUntilConverged()
    }
    change(cluster, 'remove', cluster.voter(1))
    cluster.crash(1)
    cluster.crash(2)

    cluster.start(3)
    cluster.runUntilConverged()
    expect(voterSets(cluster)).toEqual(['4,5'])
  })

  it.each([1, 2])('get the new address of voter %i', (id) => {
    const cluster = started()
    cluster.crash(id)
    cluster.ports.set(id, 9999)
    cluster.start(id)

    const portOf = (node: number) =>
      cluster.node(node).raft.membership.voters.get(id)?.endpoints[0]?.port
    expect(
      cluster.world.runUntil(() => cluster.ids.every((each) => portOf(each) === 9999), 10_000),
    ).toBe(true)
  })
})

describe('a controller with a new disk', () => {
  it('does not count as the voter that it was', () => {
    const cluster = started()
    const leader = cluster.runUntilLeader()
    const [wiped, other] = followersOf(cluster)
    cluster.wipe(wiped!)
    cluster.start(wiped!)
    cluster.runUntilConverged()

    cluster.crash(other!)
    const committed = leader.raft.highWatermark
    cluster.propose()
    cluster.world.runFor(5000)
    expect(cluster.leader).toBeNull()
    expect(leader.raft.highWatermark).toBe(committed)
  })

  it('replaces that voter with controller.quorum.auto.join.enable', () => {
    const cluster = started({ spares: 1, observers: 1, config: { autoJoin: true } })
    cluster.wipe(1)
    const { raft } = cluster.start(1)

    expect(cluster.world.runUntil(() => raft.isVoter, 10_000)).toBe(true)
    cluster.runUntilConverged()
    expect(voterSets(cluster)).toEqual(['1,2,3,4'])
  })
})

describe('a static quorum', () => {
  // Apache Kafka has the same code and message.
  it('rejects a change', () => {
    const cluster = started({ isDynamic: false, spares: 1 })
    expect(change(cluster, 'add')).toEqual({
      errorCode: ErrorCode.UNSUPPORTED_VERSION,
      errorMessage: "Cluster doesn't support adding voter because the kraft.version feature is 0",
    })
  })

  it('becomes dynamic, and then no longer needs controller.quorum.voters', () => {
    const cluster = started({ isDynamic: false, spares: 1 })
    cluster.runUntilLeader().raft.upgradeKRaftVersion()
    cluster.propose()
    cluster.runUntilConverged()

    cluster.hasStaticVoters = false
    cluster.cutPower()
    cluster.runUntilConverged()
    expect(change(cluster, 'add')).toEqual(SUCCESS)
    expect(cluster.node(2).raft.membership.voters.all).toEqual(
      [1, 2, 3, 4].map((id) => cluster.voter(id)),
    )
  })

  it('becomes dynamic if its directories were formatted with voters that its log lacks', () => {
    const cluster = new RaftCluster({ seed: 1, voters: 3, spares: 1 })
    cluster.startAll()
    cluster.runUntilConverged()
    cluster.initialVoters = new VoterSet(cluster.voterIds.map((id) => cluster.voter(id)))

    cluster.cutPower()
    cluster.runUntilConverged()
    expect(cluster.leader?.raft.kraftVersion).toBe(0)

    cluster.hasStaticVoters = false
    cluster.cutPower()
    cluster.runUntilConverged()
    expect(change(cluster, 'add')).toEqual(SUCCESS)
    cluster.checkLogs(true)
  })

  it('cannot be upgraded before each voter has contacted the leader', () => {
    const cluster = new RaftCluster({ seed: 1, voters: 3 })
    cluster.start(1)
    cluster.start(2)
    cluster.runUntilConverged()
    expect(cluster.leader?.raft.canUpgradeKRaftVersion).toBe(false)

    cluster.start(3)
    cluster.runUntilConverged()
    expect(cluster.leader?.raft.canUpgradeKRaftVersion).toBe(true)
  })
})

describe('voter changes under faults', () => {
  const SEEDS_PER_TEST = 4
  const SLOW_FSYNC = { minUs: 2000, maxUs: 30_000, tailPermille: 0, tailFactor: 1 }

  /** Returns the number of changes that succeeded. */
  function run(seed: number) {
    const voters = 1 + (seed % 4)
    const cluster = new RaftCluster({
      ...{ seed, voters, spares: 5 - voters, observers: 1, isDynamic: true },
      ...(seed % 2 === 0 ? {} : { fsyncLatency: SLOW_FSYNC }),
    })
    const results: { errorCode: number }[][] = []

    try {
      harass(cluster, {
        durationMs: 6000,
        losesUnsynced: true,
        onTurn: (random) => {
          if (random.chance(30)) cluster.running[random.below(5)]?.takeSnapshot()
          if (!random.chance(400)) return

          const voter = cluster.voter(1 + random.below(5))
          for (const node of cluster.running.filter(({ raft }) => raft.isLeader)) {
            const kind = node.raft.membership.voters.has(voter.id) ? 'remove' : 'add'
            results.push(cluster.requestChange(node, kind, voter))
          }
        },
      })
    } catch (error) {
      throw new Error(`seed ${seed}: ${messageOf(error)} (${cluster.describe()})`, { cause: error })
    }

    expect(voterSets(cluster)).toHaveLength(1)
    return results.flat().filter(({ errorCode }) => errorCode === ErrorCode.NONE).length
  }

  itSampled(Array.from({ length: 15 }, (_, index) => 1 + index * SEEDS_PER_TEST))(
    'keep every committed record, seeds from %i',
    (firstSeed) => {
      let changes = 0
      for (let seed = firstSeed; seed < firstSeed + SEEDS_PER_TEST; seed += 1) changes += run(seed)
      expect(changes).toBeGreaterThan(SEEDS_PER_TEST * 3)
    },
  )
})
