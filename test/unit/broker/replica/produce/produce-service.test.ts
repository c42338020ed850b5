import { describe, expect, it } from 'vitest'
import type { AppendResult } from '../../../../../broker/log/append-result.ts'
import { ProduceService } from '../../../../../broker/replica/produce/produce-service.ts'
import { ZERO_UUID } from '../../../../../src/base/uuid.ts'
import { RequestSlicer } from '../../../../../broker/replica/request-slicer.ts'
import { ErrorCode } from '../../../../../src/wire/error-codes.ts'
import { batchOf } from '../../../../support/broker/replica-cluster.ts'
import { PartitionBench, TOPIC } from '../../../../support/broker/replica-partition.ts'
import { Purgatory } from '../../../../../broker/replica/purgatory.ts'

interface SetUp {
  readonly bench: PartitionBench
  readonly service: ProduceService
  readonly purgatory: Purgatory
  readonly failures: Error[]
  readonly send: (acks: number, topics?: readonly string[], records?: Buffer) => Response
}

interface Response {
  results: readonly AppendResult[] | null
  count: number
}

function setUp(minIsr = 1): SetUp {
  const bench = new PartitionBench({ minIsr })
  const failures: Error[] = []
  const { clock } = bench.world.node('broker-1').ports
  const purgatory = new Purgatory({ clock, name: 'test', limit: 100 })
  const service = new ProduceService({
    slicer: new RequestSlicer({
      clock,
      steps: bench.partition.context.steps,
      sliceBytes: Infinity,
    }),
    clock,
    steps: bench.partition.context.steps,
    purgatory,
    hosted: {
      find: (topic) =>
        topic === TOPIC
          ? { partition: bench.partition, error: ErrorCode.NONE }
          : { partition: null, error: ErrorCode.UNKNOWN_TOPIC_OR_PARTITION },
    },
    lifecycle: { onStorageFailure: (_partition, error) => failures.push(error) },
  })
  return {
    bench,
    service,
    purgatory,
    failures,
    send(acks, topics = [TOPIC], records = batchOf('v')) {
      const holder: Response = { results: null, count: 0 }
      service.append({
        requiredAcks: acks,
        timeoutMs: 1000,
        origin: 'client',
        entries: topics.map((topic) => ({ topic, topicId: ZERO_UUID, partition: 0, records })),
        respond: (results) => {
          holder.results = results
          holder.count += 1
        },
      })
      return holder
    },
  }
}

describe('ProduceService', () => {
  it('responds to acks 0 and 1 after the local append', () => {
    const { bench, send } = setUp()
    bench.lead()
    expect(send(1).results).toMatchObject([
      { topic: TOPIC, error: 0, baseOffset: 0, logAppendTimeMs: -1, logStartOffset: 0 },
    ])
    expect(send(0).results).toMatchObject([{ error: 0, baseOffset: 1 }])
  })

  it('responds to acks=all when the high watermark has passed the records', () => {
    const { bench, purgatory, send } = setUp()
    bench.lead()
    const response = send(-1)
    bench.fetched(2, 1)
    purgatory.check(bench.partition.key)
    expect(response.count).toBe(0)
    bench.fetched(3, 1)
    purgatory.check(bench.partition.key)
    expect(response.results).toMatchObject([{ error: 0, baseOffset: 0 }])
    bench.world.runFor(5000)
    expect(response.count).toBe(1)
    expect(purgatory.size).toBe(0)
  })

  it('responds with a timeout and leaves the record where it is', () => {
    const { bench, send } = setUp()
    bench.lead()
    const response = send(-1)
    bench.world.runFor(999)
    expect(response.count).toBe(0)
    bench.world.runFor(2)
    expect(response.results).toMatchObject([{ error: ErrorCode.REQUEST_TIMED_OUT, baseOffset: 0 }])
    expect(bench.partition.log.logEndOffset).toBe(1)
  })

  it('responds with NOT_LEADER_OR_FOLLOWER on losing leadership', () => {
    const { bench, purgatory, send } = setUp()
    bench.lead()
    const response = send(-1)
    bench.follow({ leaderEpoch: 2, partitionEpoch: 2 })
    purgatory.check(bench.partition.key)
    expect(response.results).toMatchObject([
      {
        error: ErrorCode.NOT_LEADER_OR_FOLLOWER,
        currentLeader: { leaderId: 2, leaderEpoch: 2 },
      },
    ])
  })

  it('returns NOT_ENOUGH_REPLICAS before an append, or its AFTER_APPEND variant, for a small ISR', () => {
    const { bench, purgatory, send } = setUp(2)
    bench.lead({ isr: [1, 2] })
    const response = send(-1)
    bench.fetched(2, 1)
    bench.lead({ isr: [1], partitionEpoch: 2 })
    purgatory.check(bench.partition.key)
    expect(response.results).toMatchObject([{ error: ErrorCode.NOT_ENOUGH_REPLICAS_AFTER_APPEND }])
    expect(send(-1).results).toMatchObject([
      { error: ErrorCode.NOT_ENOUGH_REPLICAS, baseOffset: -1 },
    ])
    expect(bench.partition.log.logEndOffset).toBe(1)
  })

  it('waits for the good partitions of a request and reports the errors of the others', () => {
    const { bench, purgatory, send } = setUp()
    bench.lead()
    const response = send(-1, ['nothing', TOPIC])
    expect(response.count).toBe(0)
    bench.fetched(2, 1)
    bench.fetched(3, 1)
    purgatory.check(bench.partition.key)
    expect(response.results).toMatchObject([
      { topic: 'nothing', error: ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, baseOffset: -1 },
      { topic: TOPIC, error: ErrorCode.NONE },
    ])
    expect(send(-1, ['nothing']).count).toBe(1)
  })

  it('returns the error with which the log rejects a batch', () => {
    const { bench, send } = setUp()
    bench.lead()
    const broken = batchOf('v')
    broken.writeUInt8(broken.readUInt8(broken.length - 1) ^ 1, broken.length - 1)
    expect(send(-1, [TOPIC], broken).results).toMatchObject([{ error: ErrorCode.CORRUPT_MESSAGE }])
  })

  it('reports the original disk error and responds with KAFKA_STORAGE_ERROR', () => {
    const { bench, failures, send } = setUp()
    bench.lead()
    bench.world.node('broker-1').disk.failNext('append', 'ENOSPC')
    expect(send(1).results).toMatchObject([{ error: ErrorCode.KAFKA_STORAGE_ERROR }])
    expect(failures).toMatchObject([{ code: 'ENOSPC' }])
  })

  it('completes all delayed requests when it closes', () => {
    const { bench, purgatory, send } = setUp()
    bench.lead()
    const response = send(-1)
    purgatory.close()
    expect(response.results).toMatchObject([{ error: ErrorCode.NOT_LEADER_OR_FOLLOWER }])
  })
})

describe('ProduceService for coordinators', () => {
  it('reports when an offset is committed in the epoch it was written in', () => {
    const { bench, service, purgatory } = setUp()
    bench.lead()
    const errors: number[] = []
    const { lastOffset } = service.appendAsCoordinator(bench.partition, batchOf('v'))
    service.whenCommitted(bench.partition, lastOffset, 1, 1000, (error) => errors.push(error))
    bench.fetched(2, 1)
    bench.fetched(3, 1)
    purgatory.check(bench.partition.key)
    expect(errors).toEqual([ErrorCode.NONE])
    service.whenCommitted(bench.partition, lastOffset, 1, 1000, (error) => errors.push(error))
    expect(errors).toEqual([ErrorCode.NONE, ErrorCode.NONE])
  })

  it('reports the end of the epoch or a timeout', () => {
    const { bench, service, purgatory } = setUp()
    bench.lead()
    const errors: number[] = []
    service.whenCommitted(bench.partition, 0, 1, 1000, (error) => errors.push(error))
    bench.world.runFor(1001)
    expect(errors).toEqual([ErrorCode.REQUEST_TIMED_OUT])
    service.whenCommitted(bench.partition, 0, 1, 1000, (error) => errors.push(error))
    bench.lead({ leaderEpoch: 2, partitionEpoch: 2 })
    purgatory.check(bench.partition.key)
    expect(errors).toEqual([ErrorCode.REQUEST_TIMED_OUT, ErrorCode.NOT_LEADER_OR_FOLLOWER])
    service.whenCommitted(bench.partition, 0, 1, 1000, (error) => errors.push(error))
    expect(errors).toHaveLength(3)
  })

  it('rejects a batch while too few are in sync', () => {
    const { bench, service } = setUp(2)
    bench.lead({ isr: [1] })
    expect(service.appendAsCoordinator(bench.partition, batchOf('v'))).toMatchObject({
      error: ErrorCode.NOT_ENOUGH_REPLICAS,
      lastOffset: -1,
    })
  })
})
