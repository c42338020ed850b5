import { describe, expect, it } from 'vitest'
import { runUnsliced } from '../../../../broker/log/work-budget.ts'
import { MetadataImage, type PartitionState } from '../../../../broker/metadata/image.ts'
import { Checkpoints } from '../../../../broker/replica/log-manager/checkpoints.ts'
import { HostedPartitions } from '../../../../broker/replica/hosted-partitions.ts'
import { LogDirectories } from '../../../../broker/replica/log-manager/log-directories.ts'
import { LogRemovals } from '../../../../broker/replica/log-manager/log-removals.ts'
import { parseBrokerConfig } from '../../../../broker/config/config.ts'
import { CorruptionError } from '../../../../src/base/errors.ts'
import { ZERO_UUID } from '../../../../src/base/uuid.ts'
import { ErrorCode } from '../../../../src/wire/error-codes.ts'
import { metadataRecord } from '../../../../src/wire/metadata-record.ts'
import { SimWorld } from '../../../../src/sim/sim-world.ts'
import { batchOf } from '../../../support/broker/replica-cluster.ts'
import { StepRunner } from '../../../../broker/replica/step-runner.ts'
import { ReplicaStats } from '../../../../broker/replica/replica-stats.ts'

const ID = 'AbcdefghijklmnopqrstuA'
const DIRECTORY_ID = 'DbcdefghijklmnopqrstuA'
const OTHER_ID = 'BbcdefghijklmnopqrstuA'

function imageWith(topicId: string): MetadataImage {
  const image = new MetadataImage()
  image.apply(metadataRecord('TopicRecord', { name: 't', topicId }))
  for (const partitionId of [0, 1]) {
    const assigned = { replicas: [1], isr: [1], leader: 1, leaderEpoch: 0, partitionEpoch: 0 }
    image.apply(metadataRecord('PartitionRecord', { topicId, partitionId, ...assigned }))
  }
  return image
}

function setUp(image = imageWith(ID), world = new SimWorld({ seed: 4 })) {
  const { clock, disk, store, events } = world.node('a').ports
  const checkpoints = new Checkpoints(store)
  const kinds: string[] = []
  const failures: Error[] = []
  world.onEvent(({ kind }) => kinds.push(kind))
  const config = parseBrokerConfig({
    'controller.listener.names': 'CONTROLLER',
    'node.id': '1',
    'process.roles': 'broker',
  })
  const opened = { id: DIRECTORY_ID, disk, isCleanStart: false }
  const directories = new LogDirectories([{ path: 'a', opened }], events)
  const hosted = new HostedPartitions({
    config,
    directories,
    futuresIn: () => 0,
    removals: new LogRemovals({
      config,
      clock,
      random: world.random('removals'),
      directories,
      steps: new StepRunner(clock),
      onDirectoryFailure: (_directory, error) => failures.push(error),
    }),
    image: () => image,
    checkpoints,
    onStorageFailure: (_directory, error) => failures.push(error),
    context: {
      brokerId: 1,
      brokerEpoch: () => 1,
      clock,
      events,
      replicaLagTimeMaxMs: 1000,
      broker: () => undefined,
      stats: new ReplicaStats(),
      proposeIsr: () => {},
      steps: new StepRunner(clock),
    },
  })
  const state = image.partition('t', 0)!
  const open = (each: PartitionState) => runUnsliced((budget) => hosted.open(each, true, budget))
  return { world, clock, disk, checkpoints, hosted, open, state, kinds, failures }
}

describe('HostedPartitions', () => {
  it('opens a partition once and finds it by name and by id', () => {
    const { hosted, open, state, disk } = setUp()
    const partition = open(state)
    expect(open(state)).toBe(partition)
    expect(hosted.get('t-0')).toBe(partition)
    expect(hosted.find('t', 0).partition).toBe(partition)
    expect(hosted.find('t', 0, ID).partition).toBe(partition)
    expect(disk.exists('t-0/partition.metadata')).toBe(true)
  })

  it('reports why a partition is not hosted', () => {
    const { hosted, open, state } = setUp()
    open(state)
    expect(hosted.find('t', 0, OTHER_ID).error).toBe(ErrorCode.INCONSISTENT_TOPIC_ID)
    expect(hosted.find('t', 1).error).toBe(ErrorCode.NOT_LEADER_OR_FOLLOWER)
    expect(hosted.find('t', 1, ID).error).toBe(ErrorCode.NOT_LEADER_OR_FOLLOWER)
    expect(hosted.find('t', 1, OTHER_ID).error).toBe(ErrorCode.UNKNOWN_TOPIC_ID)
    expect(hosted.find('t', 2).error).toBe(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION)
    expect(hosted.find('u', 0).error).toBe(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION)
  })

  it('removes the files and checkpoints with the partition', () => {
    const { hosted, open, state, disk, checkpoints } = setUp()
    const partition = open(state)!
    checkpoints.write([partition])
    hosted.deleteLog(partition, hosted.release(partition))
    expect(hosted.get('t-0')).toBeNull()
    expect(disk.exists('t-0')).toBe(false)
    expect(partition.isLeader).toBe(false)
    expect([...hosted.values()]).toEqual([])
  })

  it('sets the directory of an older topic of the same name aside, with its checkpoints', () => {
    const before = setUp()
    const old = before.open(before.state)!
    old.makeLeader(before.state)
    old.log.close()
    before.world.node('a').ports.store.put('hw/t-0', 9)
    const after = setUp(imageWith(OTHER_ID), before.world)
    const partition = after.open(after.state)!
    expect(partition.topicId).toBe(OTHER_ID)
    expect(partition.log.highWatermark).toBe(0)
    expect(after.checkpoints.highWatermark('t-0')).toBe(0)
    expect(after.disk.list('')).toEqual(['t-0', `t-0.${ID}-stray`])
  })

  it('sets a directory aside that a power loss has left without a topic id, before its first sync', () => {
    const before = setUp()
    const old = before.open(before.state)!
    old.makeLeader(before.state)
    old.appendAsLeader(batchOf('old'), before.clock.wallMs(), 'client')
    expect(old.log.logEndOffset).toBe(1)
    old.log.close()
    before.disk.remove('t-0/partition.metadata')
    const after = setUp(imageWith(OTHER_ID), before.world)
    expect(after.open(after.state)!.log.logEndOffset).toBe(0)
    expect(after.disk.list('')).toEqual(['t-0', `t-0.${ZERO_UUID}-stray`])
  })

  it('does not treat unsynced records as committed if the log ends below its stored high watermark', () => {
    const before = setUp()
    const old = before.open(before.state)!
    old.makeLeader(before.state)
    for (const value of ['a', 'b', 'c']) {
      old.appendAsLeader(batchOf(value), before.clock.wallMs(), 'client')
    }
    expect(old.log.logEndOffset).toBe(3)
    old.log.close()
    const { store } = before.world.node('a').ports
    for (const [stored, recoveryPoint, highWatermark] of [
      [2, 0, 2],
      [3, 0, 3],
      [5, 0, 0],
      [5, 2, 2],
    ] as const) {
      store.put('hw/t-0', stored)
      store.put('recovery-point/t-0', recoveryPoint)
      const { log } = setUp(undefined, before.world).open(before.state)!
      expect([log.logEndOffset, log.highWatermark]).toEqual([3, highWatermark])
      log.close()
    }
  })

  it('keeps a partition offline when its log cannot be opened', () => {
    const { hosted, open, state, disk, kinds } = setUp()
    disk.open('t-0/partition.metadata').append([Buffer.from('version: 7\ntopic_id: x')])
    expect(open(state)).toBeNull()
    expect(open(state)).toBeNull()
    expect(hosted.find('t', 0).error).toBe(ErrorCode.KAFKA_STORAGE_ERROR)
    expect(kinds.filter((kind) => kind === 'partition.offline')).toHaveLength(1)
  })

  it('reports a log that cannot be opened, which stops the broker as a later failure would', () => {
    const { open, state, disk, failures } = setUp()
    disk.open('t-0/partition.metadata').append([Buffer.from('version: 7\ntopic_id: x')])
    open(state)
    open(state)
    expect(failures).toHaveLength(1)
    expect(failures[0]).toBeInstanceOf(CorruptionError)
  })

  it('takes a partition offline whose disk fails later', () => {
    const { hosted, open, state } = setUp()
    const partition = open(state)!
    partition.makeLeader(state)
    hosted.fail(partition, new CorruptionError('bad bytes'))
    expect(hosted.find('t', 0).error).toBe(ErrorCode.KAFKA_STORAGE_ERROR)
    expect(partition.isLeader).toBe(false)
  })
})
