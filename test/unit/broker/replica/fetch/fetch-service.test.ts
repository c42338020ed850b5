import { describe, expect, it } from 'vitest'
import type {
  FetchInput,
  FetchPartitionResult,
} from '../../../../../broker/replica/fetch/fetch-result.ts'
import { FetchService } from '../../../../../broker/replica/fetch/fetch-service.ts'
import { DiskError } from '../../../../../src/base/errors.ts'
import { RequestSlicer } from '../../../../../broker/replica/request-slicer.ts'
import { ErrorCode } from '../../../../../src/wire/error-codes.ts'
import { batchOf, fetchEntryOf, fetchInputOf } from '../../../../support/broker/replica-cluster.ts'
import { PartitionBench, TOPIC } from '../../../../support/broker/replica-partition.ts'
import { unlimitedReplication } from '../../../../support/broker/unlimited-quotas.ts'
import { Purgatory } from '../../../../../broker/replica/purgatory.ts'
import { truncateReplica } from '../../../../../broker/replica/follower/follower-truncation.ts'

const BATCH_BYTES = batchOf('v').length

interface Response {
  results: readonly FetchPartitionResult[] | null
  count: number
}

interface SetUp {
  readonly bench: PartitionBench
  readonly service: FetchService
  readonly purgatory: Purgatory
  readonly failures: Error[]
  readonly fetch: (
    offset: number,
    options?: Partial<FetchInput>,
    topics?: readonly string[],
  ) => Response
  /** Appends and commits a record, and notifies the service. */
  readonly commit: () => void
}

/** Broker 1 is the leader and only ISR member. Topic `other` maps to the same partition. */
function setUp(maxBytes = 10_000_000): SetUp {
  const bench = new PartitionBench()
  bench.lead({ isr: [1] })
  const failures: Error[] = []
  const { clock } = bench.world.node('broker-1').ports
  const purgatory = new Purgatory({ clock, name: 'test', limit: 100 })
  const service = new FetchService({
    slicer: new RequestSlicer({
      clock,
      steps: bench.partition.context.steps,
      sliceBytes: Infinity,
    }),
    purgatory,
    maxBytes,
    hosted: {
      find: (topic) =>
        topic === TOPIC || topic === 'other'
          ? { partition: bench.partition, error: ErrorCode.NONE }
          : { partition: null, error: ErrorCode.UNKNOWN_TOPIC_OR_PARTITION },
    },
    selector: null,
    steps: bench.partition.context.steps,
    quota: unlimitedReplication(bench.world.node('broker-1').ports).leader,
    lifecycle: { onStorageFailure: (_partition, error) => failures.push(error) },
  })
  return {
    bench,
    service,
    purgatory,
    failures,
    fetch(offset, options = {}, topics = [TOPIC]) {
      const holder: Response = { results: null, count: 0 }
      const entries = topics.map((topic) => fetchEntryOf({ topic, fetchOffset: offset }))
      service.fetch(fetchInputOf(entries, { maxWaitMs: 500, ...options }), (results) => {
        holder.results = results
        holder.count += 1
      })
      return holder
    },
    commit() {
      bench.append('v')
      purgatory.check(bench.partition.key)
    },
  }
}

function bytesOf(response: Response): readonly number[] {
  return response.results!.map(({ records }) => records.length)
}

describe('FetchService', () => {
  it('responds immediately when min bytes are available', () => {
    const { fetch, commit } = setUp()
    commit()
    expect(bytesOf(fetch(0))).toEqual([BATCH_BYTES])
  })

  it('waits for the first byte and returns it as soon as it is committed', () => {
    const { bench, fetch, commit, purgatory } = setUp()
    const response = fetch(0)
    expect(response.count).toBe(0)
    commit()
    expect(bytesOf(response)).toEqual([BATCH_BYTES])
    bench.world.runFor(1000)
    expect(response.count).toBe(1)
    expect(purgatory.size).toBe(0)
  })

  it('returns the available records when the wait expires', () => {
    const { bench, fetch, commit } = setUp()
    commit()
    const response = fetch(0, { minBytes: 10_000 })
    bench.world.runFor(499)
    expect(response.count).toBe(0)
    bench.world.runFor(2)
    expect(bytesOf(response)).toEqual([BATCH_BYTES])
  })

  it('accumulates bytes until min bytes is reached', () => {
    const { fetch, commit } = setUp()
    commit()
    const response = fetch(0, { minBytes: BATCH_BYTES * 3 })
    commit()
    expect(response.count).toBe(0)
    commit()
    expect(bytesOf(response)).toEqual([BATCH_BYTES * 3])
  })

  it('does not wait for more when a read stops at the end of a segment', () => {
    const { bench, fetch, commit } = setUp()
    const config = bench.config(1)
    bench.partition.configure({ ...config, log: { ...config.log, segmentBytes: BATCH_BYTES * 2 } })
    const waiting = fetch(0, { minBytes: 10_000 })
    commit()
    commit()
    expect(waiting.count).toBe(0)
    commit()
    expect(bytesOf(waiting)).toEqual([BATCH_BYTES * 2])
    expect(bytesOf(fetch(0, { minBytes: 10_000 }))).toEqual([BATCH_BYTES * 2])
  })

  it('caps min bytes at max bytes', () => {
    const { fetch, commit } = setUp(BATCH_BYTES)
    commit()
    expect(fetch(0, { minBytes: 1_000_000 }).count).toBe(1)
  })

  it('does not wait with a max wait of 0, without partitions, or after a partition error', () => {
    const { fetch, commit } = setUp()
    expect(fetch(0, { maxWaitMs: 0 }).count).toBe(1)
    expect(fetch(0, {}, []).results).toEqual([])
    commit()
    const mixed = fetch(0, { minBytes: 10_000 }, [TOPIC, 'nothing'])
    expect(mixed.results).toMatchObject([
      { error: ErrorCode.NONE },
      { error: ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, highWatermark: -1 },
    ])
  })

  it('returns the first batch regardless of the limit, then enforces the limit', () => {
    const { fetch, commit } = setUp()
    commit()
    commit()
    expect(bytesOf(fetch(0, { maxBytes: 1 }, [TOPIC, 'other']))).toEqual([BATCH_BYTES, 0])
    expect(bytesOf(fetch(0, { maxBytes: BATCH_BYTES * 3 }, [TOPIC, 'other']))).toEqual([
      BATCH_BYTES * 2,
      BATCH_BYTES,
    ])
  })

  it('wakes when leadership is lost, the epoch changes, or the position is truncated', () => {
    const { bench, fetch, purgatory, commit } = setUp()
    commit()
    const waiting = fetch(1)
    bench.lead({ isr: [1], leaderEpoch: 2, partitionEpoch: 2 })
    purgatory.check(bench.partition.key)
    expect(waiting.results).toMatchObject([{ error: ErrorCode.NONE }])
    const again = fetch(1, { version: 10 })
    bench.follow({ leaderEpoch: 3, partitionEpoch: 3 })
    purgatory.check(bench.partition.key)
    expect(again.results).toMatchObject([{ error: ErrorCode.NOT_LEADER_OR_FOLLOWER }])
    const fromFollower = fetch(1)
    truncateReplica(bench.partition, 0, 'test')
    purgatory.check(bench.partition.key)
    expect(fromFollower.results).toMatchObject([{ error: ErrorCode.OFFSET_OUT_OF_RANGE }])
  })

  it('wakes a follower on an append, and a consumer only on a commit', () => {
    const { bench, fetch, purgatory } = setUp()
    bench.lead({ isr: [1, 2], partitionEpoch: 2 })
    const follower = fetch(0, { replicaId: 2, replicaEpoch: 102 })
    const consumer = fetch(0)
    bench.append('v')
    purgatory.check(bench.partition.key)
    expect([follower.count, consumer.count]).toEqual([1, 0])
    bench.fetched(2, 1)
    purgatory.check(bench.partition.key)
    expect(consumer.count).toBe(1)
  })

  it('responds immediately when logs diverge', () => {
    const { bench, service, commit } = setUp()
    commit()
    bench.lead({ isr: [1], leaderEpoch: 2, partitionEpoch: 2 })
    const entries = [fetchEntryOf({ topic: TOPIC, fetchOffset: 3, lastFetchedEpoch: 1 })]
    let results: readonly FetchPartitionResult[] = []
    const input = fetchInputOf(entries, { maxWaitMs: 500, replicaId: 2, replicaEpoch: 102 })
    service.fetch(input, (given) => {
      results = given
    })
    expect(results).toMatchObject([{ error: 0, divergingEpoch: { epoch: 1, endOffset: 1 } }])
  })

  it('reports a disk that cannot be read', () => {
    const { bench, fetch, commit, failures } = setUp()
    commit()
    bench.partition.log.read = () => {
      throw new DiskError('EIO', 'no')
    }
    expect(fetch(0).results).toMatchObject([{ error: ErrorCode.KAFKA_STORAGE_ERROR }])
    expect(failures).toHaveLength(1)
  })

  it.each([0, 1])(
    'reports corrupt bytes, and does not read past them (isolation level %i)',
    (isolationLevel) => {
      const { bench, fetch, commit, failures } = setUp()
      commit()
      bench.world.node('broker-1').disk.loseNextAppend()
      commit()
      const response = fetch(0, { isolationLevel })
      expect(response.results).toMatchObject([{ error: ErrorCode.KAFKA_STORAGE_ERROR }])
      expect(failures).toHaveLength(1)
    },
  )

  it('completes delayed fetches when it closes', () => {
    const { fetch, purgatory } = setUp()
    const response = fetch(0)
    purgatory.close()
    expect(response.count).toBe(1)
    expect(fetch(0).count).toBe(1)
  })
})
