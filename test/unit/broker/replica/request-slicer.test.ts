import { describe, expect, it } from 'vitest'
import type { AppendResult } from '../../../../broker/log/append-result.ts'
import type { FetchPartitionResult } from '../../../../broker/replica/fetch/fetch-result.ts'
import type { AppendInput } from '../../../../broker/replica/produce/append-input.ts'
import { WireError } from '../../../../src/base/errors.ts'
import { ZERO_UUID } from '../../../../src/base/uuid.ts'
import { ErrorCode } from '../../../../src/wire/error-codes.ts'
import { readRecords } from '../../../../src/wire/record-batch.ts'
import {
  batchOf,
  fetchEntryOf,
  fetchInputOf,
  ReplicaCluster,
} from '../../../support/broker/replica-cluster.ts'

const TINY_SLICES = { 'kafkette.log.slice.bytes': '1' }

/** Broker 1 leads every partition of `t`. */
function setUp(count: number, properties: Record<string, string> = TINY_SLICES, replicas = [1]) {
  const cluster = new ReplicaCluster({ seed: 1, brokers: replicas.length, properties })
  const indexes = Array.from({ length: count }, (_, index) => index)
  cluster.start()
  cluster.controller.createTopic(
    't',
    indexes.map(() => replicas),
  )
  cluster.until(() => cluster.isQuiet(), 'the partitions')
  const { manager } = cluster.broker(1)
  const append = (value: string, partitions = indexes, onAppend?: AppendInput['onAppend']) => {
    const results: AppendResult[] = []
    const entries = partitions.map((partition) => ({
      topic: 't',
      topicId: ZERO_UUID,
      partition,
      records: batchOf(value),
    }))
    const respond = (all: readonly AppendResult[]) => void results.push(...all)
    manager.append({
      requiredAcks: -1,
      timeoutMs: 60_000,
      origin: 'client',
      entries,
      onAppend,
      respond,
    })
    // A connection reuses the memory of a request.
    for (const { records } of entries) records.fill(0)
    return results
  }
  const fetch = (options = {}) => {
    const results: FetchPartitionResult[] = []
    const entries = indexes.map((partition) =>
      fetchEntryOf({ topic: 't', partition, fetchOffset: 0 }),
    )
    manager.fetch(fetchInputOf(entries, { allowsSlices: true, ...options }), (all) => {
      results.push(...all)
    })
    return results
  }
  const written = (id = 1) =>
    cluster
      .broker(id)
      .manager.hosted()
      .filter(({ log }) => log.logEndOffset > 0).length
  /** Runs until `measure` covers every partition, and returns its largest change in one turn. */
  const largestChange = (measure: () => number, from = 0): number => {
    let [last, largest] = [from, 0]
    cluster.until(() => {
      largest = Math.max(largest, measure() - last)
      last = measure()
      return last === count
    }, 'every partition')
    return largest
  }
  const awaited = <T>(results: T[]): T[] => {
    cluster.until(() => results.length > 0, 'the response')
    return results
  }
  return { cluster, manager, indexes, append, fetch, written, largestChange, awaited }
}

function throwAt(broken: number, error: Error): AppendInput['onAppend'] {
  return (entries) => {
    if (entries.some(({ partition }) => partition === broken)) throw error
  }
}

describe('a Produce request for many partitions', () => {
  it('starts a bounded number of leader epochs per turn, and later appends in one piece', () => {
    const { append, indexes, written, largestChange, awaited } = setUp(100, {})
    const results = append('a')
    expect(largestChange(written)).toBeLessThanOrEqual(32)
    expect(awaited(results).map(({ partition, error }) => [partition, error])).toEqual(
      indexes.map((index) => [index, ErrorCode.NONE]),
    )
    expect(append('b')).toHaveLength(100)
  })

  it('rolls fewer segments per turn if they are large', () => {
    const { manager, append, largestChange, awaited } = setUp(4, {
      'kafkette.log.slice.bytes': '540000',
      'log.segment.bytes': '1048576',
    })
    const value = 'x'.repeat(600_000)
    awaited(append(value))
    append(value)
    const rolled = () =>
      manager.hosted().filter(({ log }) => log.segmentBaseOffsets.length > 1).length
    expect(largestChange(rolled)).toBe(2)
  })

  it('is not overtaken on its own partitions, and does not delay the others', () => {
    const { append, awaited } = setUp(4)
    const first = append('a', [0, 1, 2])
    const second = append('b', [2])
    expect(append('c', [3])).toMatchObject([{ baseOffset: 0 }])
    expect(awaited(second)).toMatchObject([{ error: ErrorCode.NONE, baseOffset: 1 }])
    expect(first.map(({ baseOffset }) => baseOffset)).toEqual([0, 0, 0])
  })

  it('does not keep a busy partition in the backlog', () => {
    const { cluster, append } = setUp(100, {})
    append('a')
    const { clock } = cluster.broker(1).node.ports
    const isImmediate: boolean[] = []
    const next = () => {
      if (isImmediate.push(append('b', [99]).length > 0) < 20) clock.after(0, 'append', next)
    }
    next()
    cluster.until(() => isImmediate.length === 20, 'the appends')
    expect([isImmediate[0], isImmediate.at(-1)]).toEqual([false, true])
  })

  it.each([0, 1, 2])('rejects only slice %i if that slice throws a WireError', (broken) => {
    const { append, indexes, awaited } = setUp(3)
    const first = append('a', indexes, throwAt(broken, new WireError('malformed')))
    const second = append('b')
    expect(awaited(first).map(({ error, message }) => [error, message])).toEqual(
      indexes.map((index) =>
        index === broken ? [ErrorCode.UNKNOWN_SERVER_ERROR, 'malformed'] : [ErrorCode.NONE, null],
      ),
    )
    expect(awaited(second).map(({ baseOffset }) => baseOffset)).toEqual(
      indexes.map((index) => (index === broken ? 0 : 1)),
    )
  })

  it('rethrows any other error, and then continues the backlog and the other requests', () => {
    const { cluster, append, fetch, indexes, awaited } = setUp(3)
    awaited(append('a'))
    const first = append('b', indexes, throwAt(1, new Error('a bug')))
    const [second, fetched] = [append('c'), fetch()]
    expect(() => cluster.until(() => first.length > 0, 'the error')).toThrow('a bug')
    expect(awaited(first).map(({ error }) => error)).toEqual([0, ErrorCode.UNKNOWN_SERVER_ERROR, 0])
    expect(awaited(second).map(({ baseOffset }) => baseOffset)).toEqual([2, 1, 2])
    expect(awaited(fetched)).toHaveLength(3)
  })

  it('is finished by a shutdown', () => {
    const { manager, append, written } = setUp(3)
    const results = append('a')
    expect(written()).toBe(1)
    manager.close()
    expect(results.map(({ error }) => error)).toEqual([0, 0, 0])
  })

  it('reaches a follower in slices, from memory that the follower owns', () => {
    const { cluster, append, written, largestChange, awaited } = setUp(100, {}, [1, 2])
    cluster.crash(2, 0)
    awaited(append('a'))
    cluster.restart(2)
    expect(largestChange(() => written(2))).toBeLessThanOrEqual(32)
    cluster.until(() => cluster.isQuiet(), 'the follower in the ISR')
  })
})

describe('a Fetch request for many partitions', () => {
  it('reads in slices, keeps to its byte limit and counts each partition once', () => {
    const { manager, append, fetch, awaited } = setUp(4)
    awaited(append('a'))
    const results = fetch({ maxBytes: 3 * batchOf('a').length })
    expect(results).toEqual([])
    const values = awaited(results).map(({ records }) =>
      records.length === 0 ? null : String(readRecords(records, 0)[0]?.value),
    )
    expect(values).toEqual(['a', 'a', 'a', null])
    expect(manager.stats.topic('t').fetchRequests).toBe(4)
  })

  it('notices records that arrive between two slices', () => {
    const { cluster, append, fetch } = setUp(3)
    append('a', [1])
    const results = fetch({ maxWaitMs: 60_000, minBytes: 2 * batchOf('a').length })
    const entry = { topic: 't', partition: 0, fetchOffset: 0 }
    // This append follows the slice that reads partitions 0 and 1.
    cluster.broker(1).node.ports.clock.after(0, 'append', () => append('b', [0]))
    cluster.until(() => results.length > 0, 'the response', 1000)
    expect(results[0]?.records).toEqual(cluster.consume(1, entry).result?.records)
  })
})

describe('other work on many partitions', () => {
  it('searches by timestamp in slices', () => {
    const { manager, indexes, append, awaited } = setUp(3)
    awaited(append('a'))
    const offsets: number[] = []
    const entries = indexes.map((partition) => ({
      topic: 't',
      partition,
      currentLeaderEpoch: -1,
      timestamp: 0,
    }))
    manager.listOffsetsInSlices(
      { replicaId: -1, isolationLevel: 0, version: 7, entries },
      (all) => {
        offsets.push(...all.map(({ offset }) => offset))
      },
    )
    expect(offsets).toEqual([])
    expect(awaited(offsets)).toEqual([0, 0, 0])
  })

  it('checkpoints and applies retention in slices', () => {
    const { cluster, manager, append, awaited, largestChange } = setUp(3, {
      ...TINY_SLICES,
      'log.retention.ms': '1',
      'log.retention.check.interval.ms': '8000',
    })
    awaited(append('a'))
    const { store } = cluster.broker(1).node.ports
    expect(largestChange(() => store.keys('hw/').length)).toBe(1)
    const emptied = () => manager.hosted().filter(({ log }) => log.logStartOffset > 0).length
    expect(largestChange(emptied)).toBe(1)
  })
})
