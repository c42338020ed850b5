import { describe, expect, it } from 'vitest'
import { DiskError } from '../../../../../src/base/errors.ts'
import { ErrorCode } from '../../../../../src/wire/error-codes.ts'
import { ReplicaCluster } from '../../../../support/broker/replica-cluster.ts'
import { TwoDirectories } from '../../../../support/fixture/two-directories.ts'

const TINY_SLICES = { 'kafkette.log.slice.bytes': '1' }

function setUp(properties: Readonly<Record<string, string>> = {}) {
  const cluster = new ReplicaCluster({ seed: 1, brokers: 1, properties })
  cluster.start()
  const broker = cluster.broker(1)
  const create = (name: string, count: number): void =>
    cluster.controller.createTopic(
      name,
      Array.from({ length: count }, () => [1]),
    )
  const folders = (pattern = /^t-\d+$/) =>
    broker.node.ports.disk.list('').filter((name) => pattern.test(name))
  /** Runs until `count` returns `target`, and returns its largest change in one turn. */
  const largestChange = (count: () => number, target: number): number => {
    let last = count()
    let largest = 0
    const isReached = (): boolean => {
      const now = count()
      largest = Math.max(largest, Math.abs(now - last))
      last = now
      return now === target
    }
    cluster.until(isReached, `a count of ${target}`, 100_000)
    return largest
  }
  const hosted = () => broker.manager.hosted().length
  return { cluster, broker, create, folders, largestChange, hosted }
}

/** Restarts broker 1 after a crash, and returns while the log of `t-0` is being recovered. */
function recovering() {
  const context = setUp(TINY_SLICES)
  const { cluster, broker, create, hosted } = context
  create('t', 2)
  cluster.until(() => hosted() === 2, 'the partitions')
  for (let count = 0; count < 20; count += 1) cluster.produce('t', `v${count}`)
  cluster.crash(1)
  cluster.restart(1)
  expect(hosted()).toBe(0)
  // The delay of the controller's batches would otherwise outlast the recovery.
  broker.node.costFactor = 1000
  return context
}

describe('log work', () => {
  it('opens the 50 partitions of an internal topic in one turn', () => {
    const { create, largestChange, hosted } = setUp()
    create('t', 50)
    expect(largestChange(hosted, 50)).toBe(50)
  })

  it('creates, deletes and removes a bounded number of logs per turn', () => {
    const { cluster, create, folders, largestChange, hosted } = setUp()
    create('t', 200)
    expect(largestChange(hosted, 200)).toBeLessThanOrEqual(64)
    cluster.controller.deleteTopic('t')
    expect(largestChange(() => folders().length, 0)).toBeLessThanOrEqual(64)
    expect(largestChange(() => folders(/-delete$/).length, 0)).toBeLessThanOrEqual(64)
  })

  it('closes a bounded number of logs per turn', () => {
    const { cluster, broker, create, largestChange, hosted } = setUp()
    create('t', 200)
    cluster.until(() => hosted() === 200, 'the partitions')
    const logs = broker.manager.hosted().map(({ log }) => log.inspect())
    const closed = () => logs.filter(({ segments }) => segments[0]?.isClosed === true).length
    broker.manager.close()
    expect(largestChange(closed, 200)).toBeLessThanOrEqual(64)
  })

  it('rejects a request for a queued partition with a retriable error', () => {
    const { cluster, create, hosted } = setUp(TINY_SLICES)
    create('t', 5)
    cluster.until(() => hosted() > 0, 'the first partition')
    expect(cluster.produce('t', 'v', { index: 0 }).result?.error).toBe(ErrorCode.NONE)
    const { result } = cluster.produce('t', 'v', { index: 4 })
    expect(result?.error).toBe(ErrorCode.NOT_LEADER_OR_FOLLOWER)
  })

  it('applies the leader and the configs that changed during recovery', () => {
    const { cluster, broker, hosted } = recovering()
    const { controller } = cluster
    controller.unfence(1)
    controller.setTopicConfig('t', 'retention.ms', '12345')
    const { image } = broker.publisher
    cluster.until(() => image.topicConfig('t').has('retention.ms'), 'the new metadata')
    expect(hosted()).toBe(0)
    cluster.until(() => hosted() === 2, 'recovery')
    const partition = cluster.partition(1, 't')
    expect(partition.leaderEpoch).toBe(controller.state('t', 0).leaderEpoch)
    expect(partition.log.config.retentionMs).toBe(12_345)
    expect(partition.log.logEndOffset).toBe(20)
  })

  it('does not carry records into a topic that is re-created during recovery', () => {
    const { cluster, create, folders, hosted } = recovering()
    cluster.controller.deleteTopic('t')
    create('t', 1)
    cluster.until(() => hosted() > 0, 'the new partition')
    const partition = cluster.partition(1, 't')
    expect(partition.topicId).toBe(cluster.controller.state('t', 0).topicId)
    expect(partition.log.logEndOffset).toBe(0)
    expect(folders()).toEqual(['t-0'])
    expect(folders(/stray/)).toEqual([])
  })

  it('finishes queued deletions before it closes', () => {
    const { cluster, create, folders, hosted } = setUp(TINY_SLICES)
    create('t', 10)
    cluster.until(() => hosted() === 10, 'the partitions')
    cluster.controller.deleteTopic('t')
    cluster.until(() => hosted() === 0, 'the deletion')
    expect(folders()).not.toEqual([])
    cluster.restartCleanly(1)
    expect(folders()).toEqual([])
  })

  it('takes a partition offline whose directory fails during recovery', () => {
    const broker = new TwoDirectories({ partitions: 2, properties: TINY_SLICES })
    broker.world.runFor(10)
    for (const value of ['a', 'b', 'c']) broker.append(value)
    broker.restart()
    const { manager } = broker
    manager.failDirectory(manager.directories.byPath('a')!, new DiskError('EIO', 'injected'))
    broker.world.runFor(10)
    expect(manager.hosted()).toEqual([])
    for (const index of [0, 1]) {
      expect(manager.notHostedError('t', index)).toBe(ErrorCode.KAFKA_STORAGE_ERROR)
    }
    expect(broker.failed).toEqual(['a'])
  })
})
