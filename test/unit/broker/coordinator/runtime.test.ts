// Tests the runtime's guarantees with a shard that only records what it replays, over a log whose
// high watermark the test controls.
import { describe, expect, it } from 'vitest'
import { CoordinatorRuntime } from '../../../../broker/coordinator/runtime.ts'
import {
  NO_OUTCOME,
  type CoordinatorRecord,
  type CoordinatorResult,
  type Reply,
} from '../../../../broker/coordinator/outcome.ts'
import {
  type CoordinatorShard,
  type ReplayedRecord,
  type ShardPorts,
} from '../../../../broker/coordinator/shard.ts'
import { SimWorld } from '../../../../src/sim/sim-world.ts'
import { endTxnMarkerRecord } from '../../../../src/wire/control-record.ts'
import { ErrorCode } from '../../../../src/wire/error-codes.ts'
import { writeBatch } from '../../../../src/wire/record-batch.ts'
import { MemoryCoordinatorLog } from '../../../support/broker/memory-coordinator-log.ts'

class MemoShard implements CoordinatorShard {
  readonly ports: ShardPorts
  readonly seen: string[] = []
  loadedAfter = -1
  kept: Reply<string> | null = null

  constructor(ports: ShardPorts) {
    this.ports = ports
  }

  replay({ key, offset, producerId }: ReplayedRecord): void {
    if (key.toString() === 'poison') throw new Error('cannot read poison')
    this.seen.push(`${offset} ${key.toString()}${producerId === -1 ? '' : ` of ${producerId}`}`)
  }

  replayTransactionEnd(producerId: number, isCommitted: boolean): void {
    this.seen.push(`${isCommitted ? 'commit' : 'abort'} ${producerId}`)
  }

  onLoaded(): CoordinatorResult<never> {
    this.loadedAfter = this.seen.length
    return NO_OUTCOME
  }
}

interface Fixture {
  readonly world: SimWorld
  readonly log: MemoryCoordinatorLog
  readonly runtime: CoordinatorRuntime<MemoShard>
  readonly responses: string[]
  readonly kinds: string[]
  readonly sendRequest: (
    run: (shard: MemoShard, reply: Reply<string>) => CoordinatorResult<string>,
    partition?: number,
  ) => void
  readonly write: (key: string) => void
  readonly read: () => void
  readonly active: () => MemoShard
}

function fixture({ isElected = true, loadStepBytes = 1000 } = {}): Fixture {
  const world = new SimWorld({ seed: 1 })
  const { clock, random, events } = world.node('a').ports
  const log = new MemoryCoordinatorLog(clock)
  const kinds: string[] = []
  world.onEvent((event) => kinds.push(event.kind))
  const runtime = new CoordinatorRuntime({
    name: 'memo',
    log,
    clock,
    random,
    events,
    commitTimeoutMs: 5000,
    loadStepBytes,
    createShard: (ports) => new MemoShard(ports),
  })
  const responses: string[] = []
  const sendRequest: Fixture['sendRequest'] = (run, partition = 0) =>
    runtime.request<string>({
      partition,
      run,
      respond: (result) => responses.push(result),
      onError: (error) => `error ${error}`,
    })
  if (isElected) {
    runtime.onElected(0, 1)
    world.runFor(1)
  }
  return {
    world,
    log,
    runtime,
    responses,
    kinds,
    sendRequest,
    write: (key) => sendRequest(() => ({ records: [record(key)], response: `wrote ${key}` })),
    read: () => sendRequest((shard) => ({ records: [], response: `saw ${shard.seen.length}` })),
    active: () => runtime.shardOf(0)!,
  }
}

function record(key: string, size = 0): CoordinatorRecord {
  return { key: Buffer.from(key), value: Buffer.alloc(size) }
}

function errorResponse(error: ErrorCode): string {
  return `error ${error}`
}

describe('CoordinatorRuntime', () => {
  it('replays immediately and responds once the write is committed', () => {
    const { log, write, responses, active } = fixture()
    log.isHeld = true
    write('a')
    expect(active().seen).toEqual(['0 a'])
    expect(responses).toEqual([])
    log.commit(0)
    expect(responses).toEqual(['wrote a'])
  })

  it('holds a read until everything that it saw is committed', () => {
    const { log, write, read, responses } = fixture()
    read()
    expect(responses).toEqual(['saw 0'])
    log.isHeld = true
    write('a')
    read()
    write('b')
    read()
    log.commit(0, 1)
    expect(responses).toEqual(['saw 0', 'wrote a', 'saw 1'])
    log.commit(0)
    expect(responses.slice(3)).toEqual(['wrote b', 'saw 2'])
  })

  it('responds immediately if the outcome skips the commit wait', () => {
    const { log, write, sendRequest, responses } = fixture()
    log.isHeld = true
    write('a')
    sendRequest(() => ({ records: [], response: 'later, please', skipsCommitWait: true }))
    expect(responses).toEqual(['later, please'])
    log.commit(0)
    expect(responses).toEqual(['later, please', 'wrote a'])
  })

  describe('an operation that waits for the commit', () => {
    const waiting = (): Fixture & { readonly ran: string[] } => {
      const made = fixture()
      const ran: string[] = []
      made.log.isHeld = true
      made.sendRequest(() => ({
        records: [record('a')],
        onCommitted: () => {
          ran.push('committed')
          return { records: [record('b')] }
        },
      }))
      return { ...made, ran }
    }

    it('runs once, as a step that may write, however long the commit takes', () => {
      const { log, world, active, ran } = waiting()
      world.runFor(12_000)
      expect(ran).toEqual([])
      log.commit(0)
      world.runFor(12_000)
      expect(ran).toEqual(['committed'])
      expect(active().seen).toEqual(['0 a', '1 b'])
    })

    it('runs once when the broker was elected again meanwhile', () => {
      const { log, runtime, world, ran } = waiting()
      log.elect(0, 2)
      runtime.onElected(0, 2)
      log.elect(0, 3)
      runtime.onElected(0, 3)
      world.runFor(6000)
      log.commit(0)
      expect(ran).toEqual(['committed'])
    })

    it('never runs when the partition was lost', () => {
      const { log, runtime, world, ran } = waiting()
      runtime.onResigned(0)
      log.commit(0)
      world.runFor(6000)
      expect(ran).toEqual([])
    })
  })

  it('returns NOT_COORDINATOR for a partition that it does not lead', () => {
    const { sendRequest, responses } = fixture()
    sendRequest(() => ({ records: [], response: 'never' }), 7)
    expect(responses).toEqual([errorResponse(ErrorCode.NOT_COORDINATOR)])
  })

  it('responds once to every pending request when it resigns', () => {
    const { log, world, runtime, write, read, sendRequest, responses } = fixture()
    log.isHeld = true
    write('a')
    read()
    sendRequest((shard, reply) => {
      shard.kept = reply
      return NO_OUTCOME
    })
    runtime.onResigned(0)
    expect(responses).toEqual(Array(3).fill(errorResponse(ErrorCode.NOT_COORDINATOR)))
    log.commit(0)
    world.runFor(10_000)
    expect(responses).toHaveLength(3)
    expect(runtime.openCount).toBe(0)
  })

  it('returns COORDINATOR_NOT_AVAILABLE if the commit times out, and keeps the record', () => {
    const { log, world, write, responses, active } = fixture()
    log.isHeld = true
    write('a')
    world.runFor(4999)
    expect(responses).toEqual([])
    world.runFor(2)
    expect(responses).toEqual([errorResponse(ErrorCode.COORDINATOR_NOT_AVAILABLE)])
    expect(active().seen).toEqual(['0 a'])
  })

  it.each([
    ['NOT_ENOUGH_REPLICAS', 'COORDINATOR_NOT_AVAILABLE'],
    ['UNKNOWN_TOPIC_OR_PARTITION', 'COORDINATOR_NOT_AVAILABLE'],
    ['NOT_LEADER_OR_FOLLOWER', 'NOT_COORDINATOR'],
    ['KAFKA_STORAGE_ERROR', 'NOT_COORDINATOR'],
    ['MESSAGE_TOO_LARGE', 'UNKNOWN_SERVER_ERROR'],
    ['INVALID_PRODUCER_EPOCH', 'INVALID_PRODUCER_EPOCH'],
  ] as const)('maps the append error %s to %s, and changes nothing', (given, expected) => {
    const { log, write, responses, active } = fixture()
    log.appendError = ErrorCode[given]
    write('a')
    expect(responses).toEqual([errorResponse(ErrorCode[expected])])
    expect(active().seen).toEqual([])
  })

  it('reports a failed append immediately, even while older writes await their commit', () => {
    const { log, write, responses } = fixture()
    log.isHeld = true
    write('a')
    log.appendError = ErrorCode.NOT_ENOUGH_REPLICAS
    write('b')
    expect(responses).toEqual([errorResponse(ErrorCode.COORDINATOR_NOT_AVAILABLE)])
  })

  it('runs the hook of a failed append, which can respond through a kept reply', () => {
    const { log, sendRequest, responses } = fixture()
    log.appendError = ErrorCode.NOT_ENOUGH_REPLICAS
    sendRequest((_, reply) => ({
      records: [record('a')],
      onAppendFailed: (error) => reply.fail(error),
    }))
    expect(responses).toEqual([errorResponse(ErrorCode.COORDINATOR_NOT_AVAILABLE)])
  })

  it('lets a request map the errors of the log itself', () => {
    const { log, runtime, responses } = fixture()
    log.maxBatchBytes = 100
    runtime.request<string>({
      partition: 0,
      run: () => ({ records: [record('a', 200)], response: 'wrote' }),
      respond: (result) => responses.push(result),
      onError: (error) => `error ${error}`,
      mapAppendError: () => ErrorCode.INVALID_COMMIT_OFFSET_SIZE,
    })
    expect(responses).toEqual([errorResponse(ErrorCode.INVALID_COMMIT_OFFSET_SIZE)])
    expect(log.appendCount).toBe(0)
  })

  it('spreads records that need not be atomic over batches of the allowed size', () => {
    const { log, sendRequest, responses, active } = fixture()
    log.maxBatchBytes = 200
    const records = ['a', 'b', 'c', 'd'].map((key) => record(key, 60))
    sendRequest(() => ({ records, response: 'wrote', isAtomic: false }))
    expect(responses).toEqual(['wrote'])
    expect(log.batchCount(0)).toBe(4)
    expect(active().seen).toEqual(['0 a', '1 b', '2 c', '3 d'])
  })

  it('writes transactional records under their producer', () => {
    const { sendRequest, active } = fixture()
    const producer = { producerId: 9, producerEpoch: 1 }
    sendRequest(() => ({ records: [record('a')], response: 'wrote', producer }))
    expect(active().seen).toEqual(['0 a of 9'])
  })

  it('queues a request that a response triggers until the current operation ends', () => {
    const { runtime, responses, write, log } = fixture()
    runtime.request<string>({
      partition: 0,
      run: () => ({ records: [record('a')], response: 'first' }),
      respond: (result) => {
        responses.push(result)
        write('b')
        responses.push('requested')
      },
      onError: () => 'error',
    })
    expect(responses).toEqual(['first', 'requested', 'wrote b'])
    expect(log.records(0)).toHaveLength(2)
  })

  it('returns COORDINATOR_NOT_AVAILABLE once it is closed', () => {
    const { runtime, log, write, responses } = fixture()
    log.isHeld = true
    write('a')
    runtime.close()
    write('b')
    runtime.onElected(0, 9)
    expect(responses).toEqual(Array(2).fill(errorResponse(ErrorCode.COORDINATOR_NOT_AVAILABLE)))
    expect(runtime.statusOf(0)).toBe('absent')
  })
})

describe('elections', () => {
  it('returns COORDINATOR_LOAD_IN_PROGRESS until the log is replayed, in steps', () => {
    const { world, log, runtime, read, responses, kinds, active } = fixture({
      isElected: false,
      loadStepBytes: 2000,
    })
    for (let index = 0; index < 500; index += 1) {
      log.inject(0, writeBatch({ records: [record(`key ${index}`)], timestampMs: 1 }))
    }
    runtime.onElected(0, 1)
    read()
    expect(responses).toEqual([errorResponse(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS)])
    expect(runtime.loadingPartitions).toEqual([0])
    world.runFor(1)
    read()
    expect(responses[1]).toBe('saw 500')
    expect(log.readCount).toBeGreaterThan(10)
    expect(active().loadedAfter).toBe(500)
    expect(kinds).toContain('coordinator.loaded')
  })

  it('replays uncommitted records, and holds responses until they are committed', () => {
    const { world, log, runtime, read, responses } = fixture({ isElected: false })
    log.isHeld = true
    log.inject(0, writeBatch({ records: [record('a')], timestampMs: 1 }))
    runtime.onElected(0, 1)
    world.runFor(1)
    read()
    expect(responses).toEqual([])
    log.commit(0)
    expect(responses).toEqual(['saw 1'])
  })

  it('starts at the log start offset and handles gaps in the log', () => {
    const { world, log, runtime, active } = fixture({ isElected: false })
    for (const key of ['a', 'b', 'c']) {
      log.inject(0, writeBatch({ records: [record(key)], timestampMs: 1 }))
    }
    log.deleteUpTo(0, 1)
    runtime.onElected(0, 1)
    world.runFor(1)
    expect(active().seen).toEqual(['1 b', '2 c'])
  })

  it('replays transactional records and their markers', () => {
    const { world, log, runtime, active } = fixture({ isElected: false })
    const producer = { producerId: 5, producerEpoch: 0, isTransactional: true, timestampMs: 1 }
    log.inject(0, writeBatch({ ...producer, records: [record('a')], baseSequence: 0 }))
    log.inject(
      0,
      writeBatch({ ...producer, records: [endTxnMarkerRecord(true, 0)], isControl: true }),
    )
    log.inject(
      0,
      writeBatch({ ...producer, records: [endTxnMarkerRecord(false, 0)], isControl: true }),
    )
    runtime.onElected(0, 1)
    world.runFor(1)
    expect(active().seen).toEqual(['0 a of 5', 'commit 5', 'abort 5'])
  })

  it('does not serve a partition whose log cannot be read, until it is elected again', () => {
    const { world, log, runtime, read, responses, kinds } = fixture({ isElected: false })
    log.inject(0, writeBatch({ records: [record('poison')], timestampMs: 1 }))
    runtime.onElected(0, 1)
    world.runFor(1)
    read()
    expect(runtime.statusOf(0)).toBe('failed')
    expect(responses).toEqual([errorResponse(ErrorCode.NOT_COORDINATOR)])
    expect(kinds).toContain('coordinator.load-failed')
    log.deleteUpTo(0, 1)
    runtime.onElected(0, 2)
    world.runFor(1)
    expect(runtime.statusOf(0)).toBe('active')
  })

  it('keeps its state when it is elected again with a newer epoch, and ignores older ones', () => {
    const { runtime, log, write, active, responses } = fixture()
    write('a')
    const shard = active()
    runtime.onElected(0, 1)
    runtime.onElected(0, 5)
    log.elect(0, 5)
    write('b')
    expect(active()).toBe(shard)
    expect(responses).toEqual(['wrote a', 'wrote b'])
  })

  it('stops loading when it resigns', () => {
    const { world, log, runtime, kinds } = fixture({ isElected: false })
    log.inject(0, writeBatch({ records: [record('a')], timestampMs: 1 }))
    runtime.onElected(0, 1)
    runtime.onResigned(0)
    world.runFor(1)
    expect(runtime.statusOf(0)).toBe('absent')
    expect(log.readCount).toBe(0)
    expect(kinds).toEqual(['coordinator.unloaded'])
  })
})

describe('timers of a shard', () => {
  it('run as steps that may write', () => {
    const { world, active } = fixture()
    active().ports.timers.schedule('t', 100, () => ({ records: [record('timed')] }))
    world.runFor(99)
    expect(active().seen).toEqual([])
    world.runFor(2)
    expect(active().seen).toEqual(['0 timed'])
    expect(active().ports.timers.size).toBe(0)
  })

  it('are replaced by name and can be cancelled', () => {
    const { world, active } = fixture()
    const { timers } = active().ports
    const write = (key: string) => () => ({ records: [record(key)] })
    timers.schedule('t', 100, write('first'))
    timers.schedule('t', 200, write('second'))
    timers.schedule('u', 100, write('never'))
    timers.cancel('u')
    world.runFor(300)
    expect(active().seen).toEqual(['0 second'])
  })

  it('end with the leadership', () => {
    const { world, log, active, runtime } = fixture()
    active().ports.timers.schedule('t', 100, () => ({ records: [record('timed')] }))
    runtime.onResigned(0)
    world.runFor(300)
    expect(log.records(0)).toEqual([])
  })
})
