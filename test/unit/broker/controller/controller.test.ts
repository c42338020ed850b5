import { describe, expect, it } from 'vitest'
import { AssertionError } from '../../../../src/base/assert.ts'
import { DiskError, KafketteError } from '../../../../src/base/errors.ts'
import { ErrorCode } from '../../../../src/wire/error-codes.ts'
import { metadataRecord } from '../../../../src/wire/metadata-record.ts'
import { createTopicsApi } from '../../../../src/wire/messages/19-create-topics.ts'
import { deleteTopicsApi } from '../../../../src/wire/messages/20-delete-topics.ts'
import { createPartitionsApi } from '../../../../src/wire/messages/37-create-partitions.ts'
import { incrementalAlterConfigsApi } from '../../../../src/wire/messages/44-incremental-alter-configs.ts'
import { MetadataImage } from '../../../../broker/metadata/image.ts'
import { contentOf, ControlWorld, fullRequest } from '../../../support/broker/control-world.ts'
import { LONG } from '../../../support/tiers/long-tests.ts'

const topicRequest = fullRequest(createTopicsApi, 7, {
  topics: [{ name: 't', numPartitions: 1, replicationFactor: 1 }],
})

/** Requests creation of topic `t`. The returned array collects the response's error codes. */
function requestTopic(world: ControlWorld): number[] {
  const replies: number[] = []
  world.controller.createTopics(topicRequest, ({ topics }) => {
    replies.push(topics?.[0]?.errorCode ?? -99)
  })
  return replies
}

describe('activation', () => {
  it('writes the feature levels of a new cluster, and once only', () => {
    const world = new ControlWorld({ features: new Map([['group.version', 1]]) })
    expect(world.log.map(({ record }) => record)).toMatchObject([
      { type: 'FeatureLevelRecord', data: { name: 'metadata.version', featureLevel: 33 } },
      { type: 'FeatureLevelRecord', data: { name: 'group.version', featureLevel: 1 } },
    ])
    world.failOver()
    expect(world.log.slice(2).map(({ record }) => record.type)).toEqual(['NoOpRecord'])
    expect(world.image.features).toEqual(
      new Map([
        ['metadata.version', 33],
        ['group.version', 1],
      ]),
    )
    expect(world.kinds().filter((kind) => kind === 'controller.activated')).toHaveLength(2)
  })

  it('lets the cluster begin at another metadata.version', () => {
    const world = new ControlWorld({ features: new Map([['metadata.version', 29]]) })
    expect(world.image.features.get('metadata.version')).toBe(29)
  })

  it('aborts a metadata transaction that was left open', () => {
    const world = new ControlWorld()
    const open = [
      metadataRecord('BeginTransactionRecord', { name: 'x' }),
      metadataRecord('FeatureLevelRecord', { name: 'half', featureLevel: 1 }),
    ]
    for (const record of open) world.log.push({ record, offset: world.lastOffset + 1, epoch: 1 })
    world.failOver()
    expect(world.batches.at(-1)?.map(({ type }) => type)).toEqual([
      'AbortTransactionRecord',
      'NoOpRecord',
    ])
    expect(world.image.features.has('half')).toBe(false)
  })

  it('gives every unfenced broker a full session timeout', () => {
    const world = new ControlWorld()
    world.start(1, 2)
    world.register(3)
    world.world.runFor(8000)
    world.failOver()
    world.world.runFor(8999)
    expect(world.image.brokers.get(1)?.isFenced).toBe(false)
    world.world.runFor(1)
    expect(world.image.brokers.get(1)?.isFenced).toBe(true)
    expect(world.image.brokers.get(2)?.isFenced).toBe(true)
  })

  it('continues from the records of the previous controller', () => {
    const world = new ControlWorld()
    world.start(1, 2)
    world.createTopic('t', [1, 2])
    const before = contentOf(world.image) as object
    world.failOver()
    expect(contentOf(world.image)).toEqual({
      ...before,
      lastOffset: world.lastOffset,
      lastEpoch: 2,
    })
    expect(world.heartbeat(1)).toMatchObject({ errorCode: 0, isFenced: false })
  })

  it('fails immediately if the node is no longer the leader', () => {
    const world = new ControlWorld({ isActive: false })
    world.isDeposed = true
    world.controller.activate(1, new MetadataImage())
    expect(world.controller.isActive).toBe(false)
    expect(requestTopic(world)).toEqual([ErrorCode.NOT_CONTROLLER])
  })

  it('cannot happen twice without a resignation', () => {
    const world = new ControlWorld()
    expect(() => {
      world.controller.activate(2, new MetadataImage())
    }).toThrow(AssertionError)
  })
})

describe('responses', () => {
  it('wait until their records are committed', () => {
    const world = new ControlWorld()
    world.start(1)
    world.isCommitting = false
    const replies = requestTopic(world)
    expect(replies).toEqual([])
    expect(world.image.topicsByName.has('t')).toBe(true)
    world.controller.onCommitted(world.lastOffset - 1)
    expect(replies).toEqual([])
    expect(world.kinds()).not.toContain('controller.topic-created')
    world.commit()
    expect(replies).toEqual([ErrorCode.NONE])
    expect(world.kinds()).toContain('controller.topic-created')
  })

  it('to reads wait until the state that was read is committed', () => {
    const world = new ControlWorld()
    world.start(1)
    world.isCommitting = false
    requestTopic(world)
    const second = requestTopic(world)
    expect(second).toEqual([])
    world.commit()
    expect(second).toEqual([ErrorCode.TOPIC_ALREADY_EXISTS])
    expect(requestTopic(world)).toEqual([ErrorCode.TOPIC_ALREADY_EXISTS])
  })

  it('are NOT_CONTROLLER for everything pending at a resignation, and without an event', () => {
    const world = new ControlWorld()
    world.start(1)
    world.isCommitting = false
    const replies = requestTopic(world)
    world.controller.resign()
    expect(replies).toEqual([ErrorCode.NOT_CONTROLLER])
    world.commit()
    expect(replies).toHaveLength(1)
    expect(world.kinds()).not.toContain('controller.topic-created')
    expect(world.controller.image).toBeNull()
    world.controller.resign()
    expect(world.kinds().filter((kind) => kind === 'controller.resigned')).toHaveLength(1)
  })

  it('are NOT_CONTROLLER when the append finds that another node leads; nothing is replayed', () => {
    const world = new ControlWorld()
    world.start(1)
    const before = contentOf(world.image)
    world.isDeposed = true
    expect(requestTopic(world)).toEqual([ErrorCode.NOT_CONTROLLER])
    expect(contentOf(world.image)).toEqual(before)
  })

  it('are POLICY_VIOLATION when the batch exceeds the size limit of the log', () => {
    const world = new ControlWorld({ isActive: false })
    let isFull = false
    let offset = 0
    const controller = world.newController({
      append: (_epoch, records) => {
        if (isFull) throw new KafketteError('RECORD_LIST_TOO_LARGE', 'too large')
        offset += records.length
        return offset - 1
      },
    })
    controller.activate(1, world.replayed())
    isFull = true
    const replies: unknown[] = []
    const request = { ...topicRequest, topics: [] }
    controller.createTopics(request, (response) => replies.push(response))
    controller.onCommitted(offset)
    expect(replies).toEqual([{ topics: [] }])
    controller.registerBroker(
      {
        brokerId: 1,
        clusterId: 'a-cluster-id-of-22-cha',
        incarnationId: 'AAAAAAAAAAAAAAAAAAAAbQ',
        listeners: [],
        features: [{ name: 'metadata.version', minSupportedVersion: 1, maxSupportedVersion: 33 }],
        rack: null,
        isMigratingZkBroker: false,
        logDirs: ['AAAAAAAAAAAAAAAAAAAB0w'],
        previousBrokerEpoch: -1,
      },
      (response) => replies.push(response.errorCode),
    )
    expect(replies.at(-1)).toBe(ErrorCode.POLICY_VIOLATION)
  })

  it('are NOT_CONTROLLER when the disk fails; nothing is replayed', () => {
    const world = new ControlWorld()
    world.start(1)
    const before = contentOf(world.image)
    world.appendError = new DiskError('EIO', 'no more of it')
    expect(requestTopic(world)).toEqual([ErrorCode.NOT_CONTROLLER])
    expect(contentOf(world.image)).toEqual(before)
  })

  it('are not needed by timers, which do not throw on a disk failure', () => {
    const world = new ControlWorld()
    world.start(1)
    world.appendError = new DiskError('EIO', 'no more of it')
    expect(() => world.world.runFor(20_000)).not.toThrow()
    expect(world.image.brokers.get(1)?.isFenced).toBe(false)
  })

  it('are not deferred if the first batch fails, because activation fails', () => {
    const world = new ControlWorld({ isActive: false })
    const controller = world.newController({
      append: () => {
        throw new DiskError('ENOSPC', 'full')
      },
    })
    controller.activate(1, new MetadataImage())
    expect(controller.isActive).toBe(false)
  })

  it('do not hide an unexpected exception from the append', () => {
    const world = new ControlWorld({ isActive: false })
    const controller = world.newController({
      append: () => {
        throw new Error('a bug')
      },
    })
    expect(() => {
      controller.activate(1, new MetadataImage())
    }).toThrow('a bug')
  })

  it('are REQUEST_TIMED_OUT when too many are pending', () => {
    const world = new ControlWorld()
    world.start(1)
    world.isCommitting = false
    const first = requestTopic(world)
    for (let requested = 1; requested < 10_000; requested += 1) requestTopic(world)
    expect(requestTopic(world)).toEqual([ErrorCode.REQUEST_TIMED_OUT])
    world.commit()
    expect(first).toEqual([ErrorCode.NONE])
    expect(requestTopic(world)).toEqual([ErrorCode.TOPIC_ALREADY_EXISTS])
  })
})

describe('an inactive controller', () => {
  it('responds to every API with NOT_CONTROLLER in its own response format', () => {
    const { controller } = new ControlWorld({ isActive: false })
    const replies: unknown[] = []
    const respond = (response: unknown): void => {
      replies.push(response)
    }
    const errorCode = ErrorCode.NOT_CONTROLLER
    const errorMessage = expect.any(String)
    controller.createTopics(topicRequest, respond)
    const deletion = { topics: [{ name: 't' }] }
    controller.deleteTopics(6, fullRequest(deleteTopicsApi, 6, deletion), respond)
    const growth = { topics: [{ name: 't', count: 2, assignments: null }] }
    controller.createPartitions(fullRequest(createPartitionsApi, 3, growth), respond)
    const change = { resources: [{ resourceType: 2, resourceName: 't' }] }
    controller.incrementalAlterConfigs(fullRequest(incrementalAlterConfigsApi, 1, change), respond)
    controller.allocateProducerIds({ brokerId: 1, brokerEpoch: 1 }, respond)
    controller.alterPartition(3, { brokerId: 1, brokerEpoch: 1, topics: [] }, respond)
    controller.unregisterBroker({ brokerId: 1 }, respond)
    expect(replies).toMatchObject([
      { topics: [{ name: 't', errorCode, errorMessage }] },
      { responses: [{ name: 't', errorCode, errorMessage }] },
      { results: [{ name: 't', errorCode, errorMessage }] },
      { responses: [{ resourceType: 2, resourceName: 't', errorCode, errorMessage }] },
      { errorCode },
      { errorCode },
      { errorCode, errorMessage },
    ])
  })

  it('runs no timers and fences no brokers', () => {
    const world = new ControlWorld()
    world.start(1)
    const { length } = world.log
    world.controller.resign()
    world.world.runFor(1_000_000)
    expect(world.log).toHaveLength(length)
  })
})

describe('fencing of very many partitions', () => {
  it('is written in batches of legal size', LONG, () => {
    const world = new ControlWorld()
    world.start(1, 2)
    for (const name of ['a', 'b']) {
      world.createTopics({ topics: [{ name, numPartitions: 9_000, replicationFactor: 2 }] })
    }
    world.expire(1)
    expect(world.image.brokers.get(1)?.isFenced).toBe(true)
    expect(world.partition('a', 8_999)).toMatchObject({ leader: 2, isr: [2] })
    expect(world.partition('b', 8_999)).toMatchObject({ leader: 2, isr: [2] })
    expect(contentOf(world.replayed())).toEqual(contentOf(world.image))
  })
})
