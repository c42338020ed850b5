import { describe, expect, it } from 'vitest'
import { FollowerFetcher } from '../../../../../broker/replica/follower/follower-fetcher.ts'
import { RequestSlicer } from '../../../../../broker/replica/request-slicer.ts'
import { ErrorCode } from '../../../../../src/wire/error-codes.ts'
import type { Connection } from '../../../../../src/ports/network.ts'
import { FrameDecoder } from '../../../../../src/wire/frame.ts'
import {
  fetchApi,
  type FetchRequest,
  type FetchResponse,
} from '../../../../../src/wire/messages/01-fetch.ts'
import { decodeRequestHeader, encodeResponse } from '../../../../../src/wire/request.ts'
import { decodeMessage, type Input } from '../../../../../src/wire/schema.ts'
import { batchOf } from '../../../../support/broker/replica-cluster.ts'
import { PartitionBench } from '../../../../support/broker/replica-partition.ts'
import { unlimitedReplication } from '../../../../support/broker/unlimited-quotas.ts'
import { StepRunner } from '../../../../../broker/replica/step-runner.ts'

const BACKOFF_MS = 40
type PartitionResponse = Input<FetchResponse['responses'][number]['partitions'][number]>

/** A stub for the leader, broker 2. It holds requests until the test responds. */
class ScriptedLeader {
  readonly requests: FetchRequest[] = []
  connections = 0
  readonly #bench: PartitionBench
  readonly #open: { connection: Connection; correlationId: number }[] = []

  constructor(bench: PartitionBench) {
    this.#bench = bench
    const { network } = bench.world.node('leader').ports
    const accept = (connection: Connection) => {
      this.connections += 1
      const cutter = new FrameDecoder(1_000_000, (frame) => {
        const { apiVersion, correlationId, reader } = decodeRequestHeader(frame)
        this.requests.push(decodeMessage(fetchApi.request, apiVersion, reader))
        this.#open.push({ connection, correlationId })
      })
      return { onData: (bytes: Buffer) => cutter.push(bytes), onClose: () => {} }
    }
    network.listen({ host: 'leader', port: 9092 }, accept, () => {})
  }

  get last(): FetchRequest {
    return this.requests.at(-1)!
  }

  respond(partition: PartitionResponse, errorCode: number = ErrorCode.NONE, sessionId = 0): void {
    const { topicId } = this.#bench.partition
    const partitions = [{ partitionIndex: 0, highWatermark: 0, logStartOffset: 0, ...partition }]
    this.reply({ errorCode, sessionId, responses: [{ topicId, partitions }] })
  }

  reply(response: Input<FetchResponse>): void {
    const { connection, correlationId } = this.#open.shift()!
    connection.write(encodeResponse(fetchApi, 17, correlationId, response))
    this.#bench.world.runFor(5)
  }

  hangUp(): void {
    this.#open.shift()!.connection.destroy()
    this.#bench.world.runFor(5)
  }
}

function setUp(address: () => { host: string; port: number } | null = () => ADDRESS) {
  const bench = new PartitionBench()
  const leader = new ScriptedLeader(bench)
  const { clock, network } = bench.world.node('broker-1').ports
  const truncated: number[] = []
  const fetcher = new FollowerFetcher({
    fetchVersion: () => 17,
    slicer: new RequestSlicer({
      clock,
      steps: bench.partition.context.steps,
      sliceBytes: Infinity,
    }),
    brokerId: 1,
    brokerEpoch: () => 101,
    leaderId: 2,
    leaderAddress: address,
    clock,
    network,
    settings: {
      waitMaxMs: 500,
      minBytes: 1,
      responseMaxBytes: 5000,
      partitionMaxBytes: 1000,
      backoffMs: BACKOFF_MS,
      requestTimeoutMs: 3000,
    },
    steps: new StepRunner(clock),
    quota: unlimitedReplication(bench.world.node('broker-1').ports).follower,
    onStorageFailure: (_partition, error) => {
      throw error
    },
    afterTruncation: (partition, done) => {
      truncated.push(partition.log.logEndOffset)
      done(true)
    },
  })
  bench.follow({ leaderEpoch: 3 })
  fetcher.add(bench.partition)
  fetcher.pump()
  bench.world.runFor(5)
  return { bench, leader, fetcher, truncated }
}

const ADDRESS = { host: 'leader', port: 9092 }

function batchAt(offset: number, epoch: number): Buffer {
  const batch = batchOf(`v${offset}`)
  batch.writeBigInt64BE(BigInt(offset), 0)
  batch.writeInt32BE(epoch, 12)
  return batch
}

const SESSION = 77

describe('FollowerFetcher in a session', () => {
  it('sends only changes and treats omitted partitions as unchanged', () => {
    const { bench, leader } = setUp()
    leader.respond({ records: batchAt(0, 3), highWatermark: 1 }, ErrorCode.NONE, SESSION)
    expect(leader.last).toMatchObject({ sessionId: SESSION, sessionEpoch: 1 })
    expect(leader.last.topics[0]!.partitions[0]!.fetchOffset).toBe(1)
    expect(bench.eventsOf('replica.caught-up')).toHaveLength(0)
    leader.reply({ sessionId: SESSION, responses: [] })
    expect(leader.last).toMatchObject({ sessionId: SESSION, sessionEpoch: 2, topics: [] })
    expect(bench.eventsOf('replica.caught-up')).toHaveLength(1)
  })

  it('is not caught up if the response omits the partition while the leader has more records', () => {
    const { bench, leader } = setUp()
    leader.respond({ records: batchAt(0, 3), highWatermark: 2 }, ErrorCode.NONE, SESSION)
    leader.reply({ sessionId: SESSION, responses: [] })
    expect(bench.eventsOf('replica.caught-up')).toHaveLength(0)
  })

  it('sends a full fetch immediately when the leader has lost the session', () => {
    const { leader } = setUp()
    leader.respond({ highWatermark: 0 }, ErrorCode.NONE, SESSION)
    leader.reply({ errorCode: ErrorCode.FETCH_SESSION_ID_NOT_FOUND })
    expect(leader.last).toMatchObject({ sessionId: 0, sessionEpoch: 0 })
    expect(leader.last.topics[0]!.partitions).toHaveLength(1)
    expect(leader.connections).toBe(1)
  })

  it('starts a new session when a response is lost', () => {
    const { bench, leader } = setUp()
    leader.respond({ highWatermark: 0 }, ErrorCode.NONE, SESSION)
    leader.hangUp()
    bench.world.runFor(BACKOFF_MS + 10)
    expect(leader.last).toMatchObject({ sessionId: SESSION, sessionEpoch: 0 })
  })

  it('restarts the session after ignoring a response', () => {
    const { bench, leader, fetcher } = setUp()
    leader.respond({ highWatermark: 0 }, ErrorCode.NONE, SESSION)
    bench.follow({ leaderEpoch: 4, partitionEpoch: 4 })
    fetcher.add(bench.partition)
    leader.respond({ highWatermark: 5 }, ErrorCode.NONE, SESSION)
    expect(leader.last).toMatchObject({ sessionId: SESSION, sessionEpoch: 2 })
    leader.reply({ sessionId: SESSION, responses: [] })
    expect(leader.last).toMatchObject({ sessionId: SESSION, sessionEpoch: 0 })
  })

  it('lets the leader forget a partition that it does not request', () => {
    const { bench, leader } = setUp()
    leader.respond({ highWatermark: 0 }, ErrorCode.NONE, SESSION)
    leader.respond({ errorCode: ErrorCode.NOT_LEADER_OR_FOLLOWER }, ErrorCode.NONE, SESSION)
    bench.world.runFor(BACKOFF_MS + 10)
    expect(leader.last.sessionEpoch).toBe(2)
  })
})

describe('FollowerFetcher', () => {
  it('fetches as a follower of one leader epoch', () => {
    const { bench, leader } = setUp()
    expect(leader.requests).toHaveLength(1)
    expect(leader.last).toMatchObject({
      replicaState: { replicaId: 1, replicaEpoch: 101 },
      maxWaitMs: 500,
      minBytes: 1,
      maxBytes: 5000,
      sessionId: 0,
      sessionEpoch: 0,
    })
    expect(leader.last.topics).toMatchObject([
      {
        topicId: bench.partition.topicId,
        partitions: [
          {
            partition: 0,
            currentLeaderEpoch: 3,
            fetchOffset: 0,
            lastFetchedEpoch: -1,
            logStartOffset: 0,
            partitionMaxBytes: 1000,
          },
        ],
      },
    ])
  })

  it('appends the fetched records and fetches again immediately', () => {
    const { bench, leader } = setUp()
    const records = Buffer.concat([batchAt(0, 2), batchAt(1, 3)])
    leader.respond({ records, highWatermark: 1 })
    expect(bench.partition.log.logEndOffset).toBe(2)
    expect(bench.highWatermark).toBe(1)
    expect(leader.last.topics[0]!.partitions[0]).toMatchObject({
      fetchOffset: 2,
      lastFetchedEpoch: 3,
    })
  })

  it('leaves out a batch that is truncated at the end of a response', () => {
    const { bench, leader } = setUp()
    const records = Buffer.concat([batchAt(0, 3), batchAt(1, 3).subarray(0, 40)])
    leader.respond({ records, highWatermark: 1 })
    expect(bench.partition.log.logEndOffset).toBe(1)
  })

  it('truncates where the logs diverge, then continues', () => {
    const { bench, leader, truncated } = setUp()
    leader.respond({ records: Buffer.concat([batchAt(0, 2), batchAt(1, 3)]) })
    leader.respond({ divergingEpoch: { epoch: 2, endOffset: 1 } })
    expect(truncated).toEqual([1])
    expect(bench.partition.log.logEndOffset).toBe(1)
    expect(leader.last.topics[0]!.partitions[0]).toMatchObject({
      fetchOffset: 1,
      lastFetchedEpoch: 2,
    })
  })

  it.each([
    ErrorCode.NOT_LEADER_OR_FOLLOWER,
    ErrorCode.UNKNOWN_LEADER_EPOCH,
    ErrorCode.FENCED_LEADER_EPOCH,
    ErrorCode.UNKNOWN_TOPIC_ID,
    ErrorCode.KAFKA_STORAGE_ERROR,
  ])('backs off for a partition after error %i', (errorCode) => {
    const { bench, leader } = setUp()
    leader.respond({ errorCode })
    bench.world.runFor(BACKOFF_MS - 10)
    expect(leader.requests).toHaveLength(1)
    bench.world.runFor(20)
    expect(leader.requests).toHaveLength(2)
  })

  it('fetches immediately in a new leader epoch, even during a backoff', () => {
    const { bench, leader, fetcher } = setUp()
    leader.respond({ errorCode: ErrorCode.FENCED_LEADER_EPOCH })
    bench.follow({ leaderEpoch: 4, partitionEpoch: 4 })
    fetcher.add(bench.partition)
    fetcher.pump()
    bench.world.runFor(5)
    expect(leader.last.topics[0]!.partitions[0]!.currentLeaderEpoch).toBe(4)
  })

  it('ignores a response that was requested in an older epoch', () => {
    const { bench, leader } = setUp()
    bench.follow({ leaderEpoch: 4, partitionEpoch: 4 })
    leader.respond({ records: batchAt(0, 3), highWatermark: 1 })
    expect(bench.partition.log.logEndOffset).toBe(0)
  })

  it('delays a partition whose records it cannot append', () => {
    const { bench, leader } = setUp()
    const broken = batchAt(0, 3)
    broken.writeUInt8(broken.readUInt8(broken.length - 1) ^ 1, broken.length - 1)
    leader.respond({ records: broken, highWatermark: 1 })
    expect(bench.partition.log.logEndOffset).toBe(0)
    expect(leader.requests).toHaveLength(1)
    bench.world.runFor(BACKOFF_MS + 10)
    expect(leader.requests).toHaveLength(2)
  })

  it('reconnects after a while when the connection ends', () => {
    const { bench, leader } = setUp()
    leader.hangUp()
    bench.world.runFor(BACKOFF_MS - 10)
    expect(leader.requests).toHaveLength(1)
    bench.world.runFor(20)
    expect(leader.requests).toHaveLength(2)
    expect(leader.connections).toBe(2)
  })

  it('backs off after a top-level error', () => {
    const { bench, leader } = setUp()
    leader.respond({}, ErrorCode.UNKNOWN_SERVER_ERROR)
    expect(leader.requests).toHaveLength(1)
    bench.world.runFor(BACKOFF_MS + 10)
    expect(leader.requests).toHaveLength(2)
  })

  it('waits for an address, and checks again as soon as the brokers change', () => {
    let address: typeof ADDRESS | null = null
    const { bench, leader, fetcher } = setUp(() => address)
    expect(leader.requests).toHaveLength(0)
    address = ADDRESS
    fetcher.onLeaderChanged()
    bench.world.runFor(5)
    expect(leader.requests).toHaveLength(1)
  })

  it('abandons a long poll that does not include a new partition', () => {
    const { bench, leader, fetcher } = setUp()
    bench.follow({ leaderEpoch: 4, partitionEpoch: 4 })
    fetcher.add(bench.partition)
    fetcher.pump()
    expect(leader.requests).toHaveLength(1)
    bench.world.runFor(30)
    expect(leader.requests).toHaveLength(2)
    expect(leader.connections).toBe(2)
    expect(leader.last.topics[0]!.partitions[0]!.currentLeaderEpoch).toBe(4)
  })

  it('requests nothing more once a partition is removed or it is closed', () => {
    const { bench, leader, fetcher } = setUp()
    fetcher.remove(bench.partition.key)
    leader.respond({ records: batchAt(0, 3), highWatermark: 1 })
    bench.world.runFor(2000)
    expect(bench.partition.log.logEndOffset).toBe(0)
    expect(leader.requests).toHaveLength(1)
    fetcher.add(bench.partition)
    fetcher.close()
    fetcher.pump()
    bench.world.runFor(2000)
    expect(leader.requests).toHaveLength(1)
  })
})
