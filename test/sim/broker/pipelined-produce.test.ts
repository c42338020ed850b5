// Consecutive Produce requests on one connection share a write and a round of replication. Clients
// must see the same order and the same guarantees as if the requests ran one at a time.
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { DiskError } from '../../../src/base/errors.ts'
import { FolderDisk } from '../../../src/sim/folder-disk.ts'
import { ErrorCode } from '../../../src/wire/error-codes.ts'
import { FrameDecoder } from '../../../src/wire/frame.ts'
import { produceApi } from '../../../src/wire/messages/00-produce.ts'
import { listOffsetsApi } from '../../../src/wire/messages/02-list-offsets.ts'
import { deleteTopicsApi } from '../../../src/wire/messages/20-delete-topics.ts'
import { writeBatch, type BatchInput } from '../../../src/wire/record-batch.ts'
import { correlationIdOf, decodeResponse, encodeRequest } from '../../../src/wire/request.ts'
import { SimClient } from '../../support/sim/sim-client.ts'
import { SimCluster } from '../../support/sim/sim-cluster.ts'

function setUp(properties: Record<string, string> = {}, replicas = 3) {
  const cluster = new SimCluster({ seed: 1, brokers: 3, controllers: 1, properties })
  const { world } = cluster
  const call = <T>(action: (done: (value: T) => void) => void): T => {
    const results: T[] = []
    action((value) => results.push(value))
    expect(world.runUntil(() => results.length > 0, 20_000)).toBe(true)
    return results[0]!
  }
  expect(cluster.waitReady()).toBe(true)
  const { ports } = world.node('client')
  const client = new SimClient(ports, cluster.bootstrap())
  call<void>((done) => client.createTopic('t', 1, done, replicas))
  world.runFor(500)
  call<void>((done) => client.refresh(done))
  const leaderIndex = client.partition('t', 0)!.leaderId - 1
  const frames: Buffer[] = []
  const closes: unknown[] = []
  const decoder = new FrameDecoder(1_000_000, (frame) => frames.push(frame))
  const connection = ports.network.connect(cluster.bootstrap()[leaderIndex]!, {
    onData: (bytes) => decoder.push(bytes),
    onClose: (error) => closes.push(error),
  })
  const produce = (id: number, acks = -1, batch: Partial<BatchInput> = {}): Buffer[] => {
    const record = { key: null, value: Buffer.from(`v${id}`) }
    const records = writeBatch({ records: [record], timestampMs: ports.clock.wallMs(), ...batch })
    const topicData = [{ name: 't', partitionData: [{ index: 0, records }] }]
    return encodeRequest(produceApi, 9, id, 'raw', { acks, timeoutMs: 5000, topicData })
  }
  return {
    world,
    frames,
    closes,
    produce,
    leader: cluster.nodes[leaderIndex]!,
    followers: cluster.nodes.filter((_, index) => index !== leaderIndex),
    send: (...requests: Buffer[][]) => {
      connection.write(requests.flat())
      world.runFor(200)
    },
    values: () => call<readonly string[]>((done) => client.readAll('t', 0, done)),
  }
}

/** The correlation ID, error code and base offset of each Produce response. */
function outcomes(frames: readonly Buffer[]): number[][] {
  return frames.map((frame) => {
    const { correlationId, body } = decodeResponse(produceApi, 9, frame)
    const { errorCode, baseOffset } = body.responses[0]!.partitionResponses[0]!
    return [correlationId, errorCode, baseOffset]
  })
}

describe('a Produce request that is appended in slices', () => {
  it('keeps its place on a connection that closes, even without a response', () => {
    const properties = { 'kafkette.log.slice.bytes': '1', 'min.insync.replicas': '1' }
    const cluster = new SimCluster({ seed: 1, brokers: 1, controllers: 1, properties })
    const { world } = cluster
    expect(cluster.waitReady()).toBe(true)
    const { ports } = world.node('client')
    new SimClient(ports, cluster.bootstrap()).createTopic('t', 21, () => {}, 1)
    const partitions = () => cluster.view(1).partitions()
    expect(world.runUntil(() => partitions().length === 21, 5000)).toBe(true)
    const request = (indexes: readonly number[]): Buffer[] => {
      const records = writeBatch({ records: [{ key: null, value: null }], timestampMs: 1 })
      const topicData = [{ name: 't', partitionData: indexes.map((index) => ({ index, records })) }]
      return encodeRequest(produceApi, 9, 1, 'raw', { acks: 0, timeoutMs: 5000, topicData })
    }
    const isWritten = (index: number) =>
      cluster.view(1).partition(`t-${index}`)?.log.logEndOffset === 1
    cluster.nodes[0]!.costFactor = 100
    const connection = ports.network.connect(cluster.bootstrap()[0]!, {
      onData: () => {},
      onClose: () => {},
    })
    connection.write(request(Array.from({ length: 20 }, (_, index) => index)))
    expect(world.runUntil(() => isWritten(0), 5000)).toBe(true)
    connection.write(request([20]))
    connection.close()
    expect(world.runUntil(() => isWritten(20), 5000)).toBe(true)
    expect(isWritten(19)).toBe(true)
  })

  it('gets an error of its own version if its topic is deleted between two slices', () => {
    const properties = { 'kafkette.log.slice.bytes': '1', 'min.insync.replicas': '1' }
    const cluster = new SimCluster({ seed: 1, brokers: 1, controllers: 1, properties })
    const { world } = cluster
    expect(cluster.waitReady()).toBe(true)
    const { ports } = world.node('client')
    new SimClient(ports, cluster.bootstrap()).createTopic('t', 200, () => {}, 1)
    expect(world.runUntil(() => cluster.view(1).partitions().length === 200, 5000)).toBe(true)
    cluster.nodes[0]!.costFactor = 100
    const frames: Buffer[] = []
    const decoder = new FrameDecoder(1_000_000, (frame) => frames.push(frame))
    const connect = (onData: (bytes: Buffer) => void) =>
      ports.network.connect(cluster.bootstrap()[0]!, { onData, onClose: () => {} })
    const records = writeBatch({ records: [{ key: null, value: null }], timestampMs: 1 })
    const partitionData = Array.from({ length: 200 }, (_, index) => ({ index, records }))
    const body = { acks: 1, timeoutMs: 5000, topicData: [{ name: 't', partitionData }] }
    connect((bytes) => decoder.push(bytes)).write(encodeRequest(produceApi, 9, 1, 'raw', body))
    const deletion = { topicNames: ['t'], timeoutMs: 5000 }
    connect(() => {}).write(encodeRequest(deleteTopicsApi, 5, 1, 'raw', deletion))
    expect(world.runUntil(() => frames.length > 0, 20_000)).toBe(true)
    const { partitionResponses } = decodeResponse(produceApi, 9, frames[0]!).body.responses[0]!
    expect(partitionResponses[0]!.errorCode).toBe(ErrorCode.NONE)
    expect(partitionResponses.at(-1)!.errorCode).toBe(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION)
  })
})

describe('a Produce request whose write runs in the background', () => {
  /** Makes the simulated disk defer the completion of appends, on a topic with one replica. */
  function setUpDeferred() {
    const writes: ((error: DiskError | null) => void)[] = []
    const open = Reflect.get(FolderDisk.prototype, 'open')
    const spy = vi.spyOn(FolderDisk.prototype, 'open')
    spy.mockImplementation(function (this: FolderDisk, path) {
      const file = open.call(this, path)
      file.appendInBackground = (chunks, done) => {
        file.append(chunks)
        writes.push(done)
        return true
      }
      return file
    })
    onTestFinished(() => spy.mockRestore())
    const context = setUp({ 'log.dirs': '/logs/1,/logs/2', 'metadata.log.dir': '/meta' }, 1)
    return { ...context, writes }
  }

  it('is neither acknowledged nor visible until the write finishes', () => {
    const { produce, send, frames, values, writes } = setUpDeferred()
    send(produce(1))
    send(produce(2))
    expect([frames, values()]).toEqual([[], []])
    writes[0]!(null)
    expect(values()).toEqual(['v1'])
    expect(outcomes(frames)).toEqual([[1, 0, 0]])
  })

  it('does not time out, because the timeout is for replication', () => {
    const { world, produce, send, frames, writes } = setUpDeferred()
    send(produce(1))
    world.runFor(6000)

    writes[0]!(null)
    send()

    expect(outcomes(frames)).toEqual([[1, 0, 0]])
  })

  it('is not acknowledged if the write fails', () => {
    const { produce, send, frames, writes } = setUpDeferred()
    send(produce(1))
    writes[0]!(new DiskError('ENOSPC', 'the disk is full'))
    send()
    expect(outcomes(frames).map(([, error]) => error)).toEqual([ErrorCode.NOT_LEADER_OR_FOLLOWER])
  })
})

describe('pipelined Produce requests', () => {
  it('are appended with one write', () => {
    const { leader, produce, send, frames, values } = setUp()
    const append = vi.spyOn(leader.disk, 'append')
    send(produce(1), produce(2), produce(3))
    const writes = append.mock.calls.filter(([path]) => /t-0\/\d+\.log$/.test(path))
    expect(writes.map(([, , chunks]) => chunks.length)).toEqual([3])
    expect(outcomes(frames)).toEqual([
      [1, 0, 0],
      [2, 0, 1],
      [3, 0, 2],
    ])
    expect(values()).toEqual(['v1', 'v2', 'v3'])
  })

  it('get their responses in order, and other requests wait for them', () => {
    const { world, followers, produce, send, frames } = setUp()
    const topics = [{ name: 't', partitions: [{ partitionIndex: 0, timestamp: -1 }] }]
    const listOffsets = encodeRequest(listOffsetsApi, 5, 3, 'raw', { replicaId: -1, topics })
    followers[0]!.pause()
    send(produce(1), produce(2, 1), listOffsets, produce(4, 1))
    expect(frames).toEqual([])
    followers[0]!.resume()
    world.runFor(200)
    expect(frames.map(correlationIdOf)).toEqual([1, 2, 3, 4])
    const { body } = decodeResponse(listOffsetsApi, 5, frames[2]!)
    expect(body.topics[0]?.partitions[0]?.offset).toBe(2)
  })

  it('are checked for duplicates and gaps against each other', () => {
    const { produce, send, frames, values } = setUp()
    const numbered = (id: number, baseSequence: number) =>
      produce(id, -1, { producerId: 7, producerEpoch: 0, baseSequence })
    send(numbered(1, 0), numbered(2, 0), numbered(3, 2), numbered(4, 1))
    const gap = ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER
    expect(outcomes(frames)).toEqual([
      [1, 0, 0],
      [2, 0, 0],
      [3, gap, -1],
      [4, 0, 1],
    ])
    expect(values()).toEqual(['v1', 'v4'])
  })

  it('can span a segment roll', () => {
    const { produce, send, frames, values } = setUp({ 'log.roll.ms': '1000' })
    const at = (id: number, timestampMs: number) => produce(id, -1, { timestampMs })
    send(at(1, 1000), at(2, 1001), at(3, 9000), at(4, 9001))
    expect(outcomes(frames).map(([, , offset]) => offset)).toEqual([0, 1, 2, 3])
    expect(values()).toEqual(['v1', 'v2', 'v3', 'v4'])
  })

  it('all fail if their write fails', () => {
    const { leader, produce, send, frames, values } = setUp({
      'log.dirs': '/logs/1,/logs/2',
      'metadata.log.dir': '/meta',
    })
    const original = leader.disk.append.bind(leader.disk)
    vi.spyOn(leader.disk, 'append').mockImplementation((path, ...rest) => {
      if (/t-0\/\d+\.log$/.test(path)) throw new DiskError('ENOSPC', 'the disk is full')
      return original(path, ...rest)
    })
    send(produce(1, 1), produce(2))
    const error = ErrorCode.KAFKA_STORAGE_ERROR
    expect(outcomes(frames)).toEqual([
      [1, error, -1],
      [2, error, -1],
    ])
    expect(values()).toEqual([])
  })

  it('get their responses before a malformed request closes the connection', () => {
    const { produce, send, frames, closes, values } = setUp()
    const malformed = [Buffer.from('0000000400000009', 'hex')]
    send(produce(1), malformed, produce(2))
    expect(outcomes(frames)).toEqual([[1, 0, 0]])
    expect(closes).toHaveLength(1)
    expect(values()).toEqual(['v1'])
  })
})
