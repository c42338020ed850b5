// Scripted brokers return one error at a time, to test how producers and readers classify outcomes,
// bump the epoch after a lost batch, and handle corrupt data.
import { describe, expect, it } from 'vitest'
import { OperationHistory } from '../../../../../scenarios/simulator/history/history.ts'
import type { SendOperation } from '../../../../../scenarios/simulator/history/operation.ts'
import type { ProducerPlan } from '../../../../../scenarios/simulator/plan/workload-plan.ts'
import { createProducerActor } from '../../../../../scenarios/simulator/workload/producer/producer-actor.ts'
import { ReaderIncarnation } from '../../../../../scenarios/simulator/workload/consumer/reader-actor.ts'
import {
  createActor,
  type WorkloadContext,
} from '../../../../../scenarios/simulator/workload/workload-actor.ts'
import { ErrorCode } from '../../../../../src/wire/error-codes.ts'
import {
  produceApi,
  type ProduceRequest,
  type ProduceResponse,
} from '../../../../../src/wire/messages/00-produce.ts'
import { readBatchHeader } from '../../../../../src/wire/record-batch.ts'
import { historyProblems } from '../../../../support/simulator/chaos-world.ts'
import type { Handler } from '../../../../support/client/scripted-broker.ts'
import { ScriptedCluster } from '../../../../support/client/scripted-cluster.ts'
import { LONG } from '../../../../support/tiers/long-tests.ts'

const PLAN: ProducerPlan = {
  kind: 'producer',
  name: 'p',
  topic: 't',
  partitions: [0],
  acks: -1,
  idempotent: true,
  inFlight: 1,
  everyMs: 100,
  batchRecords: 1,
  valueBytes: 0,
  compression: 'none',
  keys: 0,
  requestTimeoutMs: 400,
}

class Script {
  readonly cluster = new ScriptedCluster({ brokers: 1 })
  readonly history = new OperationHistory(() => this.cluster.world.scheduler.nowMs)
  readonly context: WorkloadContext

  constructor() {
    this.cluster.createTopic('t', 1)
    this.context = {
      history: this.history,
      bootstrap: [{ host: 'b1', port: 9092 }],
      random: this.cluster.world.random('workload'),
    }
  }

  produce(plan: Partial<ProducerPlan>, ms: number): void {
    const producer = createProducerActor({ ...PLAN, ...plan }, this.context)
    const { world } = this.cluster
    producer.start(world.node('p').ports)
    world.runFor(ms)
    producer.stop()
    world.runUntil(() => producer.pending() === null, 10_000)
    expect(producer.pending()).toBeNull()
    expect(historyProblems(this.history.entries)).toEqual([])
  }

  /** Kind and error of each send, by value. */
  get ends(): ReadonlyMap<string, readonly [string, string | null, number]> {
    return new Map(
      this.history.entries
        .filter(({ kind }) => kind !== 'invoke')
        .map(({ kind, operation }) => {
          const { value, error, producerEpoch } = operation as SendOperation
          return [value, [kind, error ?? null, producerEpoch]]
        }),
    )
  }
}

function respondWith(errorCode: number): Handler<ProduceRequest, ProduceResponse> {
  return ({ body }, reply) => {
    reply({
      responses: body.topicData.map(({ name, topicId, partitionData }) => ({
        name,
        topicId,
        partitionResponses: partitionData.map(({ index }) => ({
          index,
          errorCode,
          baseOffset: -1,
        })),
      })),
    })
  }
}

const drop: Handler<ProduceRequest, ProduceResponse> = (_request, reply) => reply.drop()
const silence: Handler<ProduceRequest, ProduceResponse> = () => undefined

describe('a producer without idempotence', () => {
  it.each([
    ['fail', 'NOT_ENOUGH_REPLICAS', respondWith(ErrorCode.NOT_ENOUGH_REPLICAS)],
    ['info', 'NOT_LEADER_OR_FOLLOWER', respondWith(ErrorCode.NOT_LEADER_OR_FOLLOWER)],
    ['info', 'REQUEST_TIMED_OUT', respondWith(ErrorCode.REQUEST_TIMED_OUT)],
    ['info', 'DISCONNECTED', drop],
    ['info', 'TIMEOUT', silence],
  ] as const)('records %s %s and does not retry', (kind, error, handler) => {
    const script = new Script()
    script.cluster.broker(1).next(produceApi, handler)
    script.produce({ idempotent: false }, 1500)
    expect(script.ends.get('p:0')).toEqual([kind, error, -1])
    expect(script.ends.get('p:1')).toEqual(['ok', null, -1])
  })
})

describe('an idempotent producer', () => {
  it.each([
    ['a retriable error', [respondWith(ErrorCode.NOT_LEADER_OR_FOLLOWER)]],
    ['a lost connection', [drop]],
    ['two request timeouts', [silence, silence]],
  ] as const)('sends the same bytes again after %s', (_what, handlers) => {
    const script = new Script()
    script.cluster.broker(1).next(produceApi, ...handlers)
    script.produce({}, 2000)
    expect(script.ends.get('p:0')).toEqual(['ok', null, 0])
    const [first, second] = script.cluster.broker(1).requests(produceApi)
    const bytes = (each: typeof first): Buffer =>
      each!.body.topicData[0]!.partitionData[0]!.records!
    expect(bytes(second).equals(bytes(first))).toBe(true)
  })

  it.each([
    ['a rejected first attempt', [], 1],
    ['an attempt that may have been written', [drop], -1],
  ] as const)(
    'resends an out-of-order batch in the next epoch after %s',
    (_what, before, epoch) => {
      const script = new Script()
      const outOfOrder = respondWith(ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER)
      script.cluster.broker(1).next(produceApi, ...before, outOfOrder)
      script.produce({}, 1500)
      // The history names no session for a record that may be in the log in two of them.
      expect(script.ends.get('p:0')).toEqual(['ok', null, epoch])
      expect(script.ends.get('p:1')).toEqual(['ok', null, 1])
    },
  )

  it('stays idempotent with acks=1', () => {
    const script = new Script()
    script.cluster.broker(1).next(produceApi, drop)
    script.produce({ acks: 1 }, 1000)
    expect(script.ends.get('p:0')).toEqual(['ok', null, 0])
    const requests = script.cluster.broker(1).requests(produceApi)
    expect(new Set(requests.map(({ body }) => body.acks))).toEqual(new Set([1]))
  })

  it.each([
    ['fail', ErrorCode.MESSAGE_TOO_LARGE, []],
    ['fail', ErrorCode.INVALID_PRODUCER_EPOCH, []],
    ['info', ErrorCode.INVALID_PRODUCER_EPOCH, [drop]],
  ] as const)('records %s after error %i and continues in the next epoch', (kind, code, before) => {
    const script = new Script()
    script.cluster.broker(1).next(produceApi, ...before, respondWith(code))
    script.produce({}, 1500)
    expect(script.ends.get('p:0')).toMatchObject([kind, expect.any(String), 0])
    expect(script.ends.get('p:1')).toEqual(['ok', null, 1])
    const later = script.cluster.partition('t', 0).batches[0]!
    expect(readBatchHeader(later, 0)).toMatchObject({ producerEpoch: 1, baseSequence: 0 })
  })

  it('records DUPLICATE_SEQUENCE_NUMBER as info and keeps its epoch', () => {
    const script = new Script()
    script.cluster.broker(1).next(produceApi, respondWith(ErrorCode.DUPLICATE_SEQUENCE_NUMBER))
    script.produce({}, 1000)
    expect(script.ends.get('p:0')).toEqual(['info', 'DUPLICATE_SEQUENCE_NUMBER', 0])
    expect(script.ends.get('p:1')).toEqual(['ok', null, 0])
  })

  it('retries the batches behind a failed batch in order', LONG, () => {
    const script = new Script()
    script.cluster.dropDuplicates()
    const outOfOrder = respondWith(ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER)
    const handlers = [
      respondWith(ErrorCode.NOT_LEADER_OR_FOLLOWER),
      outOfOrder,
      outOfOrder,
      outOfOrder,
    ]
    script.cluster.broker(1).next(produceApi, ...handlers)
    // Sends in one burst, so that the requests are in flight together.
    script.produce({ inFlight: 5, everyMs: 1 }, 1000)
    const ends = [...script.ends.values()]
    expect(ends.filter(([kind]) => kind === 'ok').length).toBeGreaterThan(20)
    const sequences = script.cluster
      .partition('t', 0)
      .batches.map((batch) => readBatchHeader(batch, 0))
      .filter(({ producerEpoch }) => producerEpoch === 0)
      .map(({ baseSequence }) => baseSequence)
    expect(sequences).toEqual(sequences.map((_, index) => index))
  })

  it('records an expired batch as fail if every attempt was rejected, and otherwise as info', () => {
    for (const [kind, handler] of [
      ['fail', respondWith(ErrorCode.NOT_ENOUGH_REPLICAS)],
      ['info', silence],
    ] as const) {
      const script = new Script()
      script.cluster.broker(1).on(produceApi, handler)
      script.produce({}, 5000)
      const [end] = [...script.ends.values()]
      expect(end![0]).toBe(kind)
      expect([...script.ends.values()].at(-1)![2]).toBeGreaterThan(0)
    }
  })
})

describe('a reader', () => {
  it('records corrupt data as CORRUPT_MESSAGE and keeps its position', () => {
    const script = new Script()
    script.produce({}, 500)
    const { batches } = script.cluster.partition('t', 0)
    const good = Buffer.from(batches[1]!)
    batches[1]![batches[1]!.length - 2]! ^= 1
    const reader = createActor(
      {
        kind: 'reader',
        name: 'r',
        topic: 't',
        partitions: [0],
        isolation: 'read_uncommitted',
        everyMs: 20,
      },
      script.context,
      ReaderIncarnation,
    )
    const { world } = script.cluster
    reader.start(world.node('r').ports)
    world.runFor(1000)
    const errors = script.history.entries.filter(
      ({ kind, operation }) => kind === 'fail' && operation.op === 'poll',
    )
    expect(errors).toHaveLength(1)
    expect(errors[0]!.operation).toMatchObject({ error: 'CORRUPT_MESSAGE', position: 0 })
    batches[1] = good
    world.runFor(1000)
    reader.stop()
    world.runUntil(() => reader.pending() === null, 5000)
    const read = script.history.entries.flatMap(({ operation }) =>
      operation.op === 'poll' ? (operation.records ?? []) : [],
    )
    expect(read.map(({ offset }) => offset)).toEqual(batches.map((_, index) => index))
  })
})

describe('a workload in simulation', () => {
  it('has a history that depends only on the seed', () => {
    const run = (seed: number): string => {
      const cluster = new ScriptedCluster({ brokers: 2, seed })
      cluster.createTopic('t', 2)
      const history = new OperationHistory(() => cluster.world.scheduler.nowMs)
      const random = cluster.world.random('workload')
      const context = { history, bootstrap: [{ host: 'b1', port: 9092 }], random }
      const plan = { ...PLAN, partitions: [0, 1], inFlight: 5, everyMs: 10, probes: true }
      createProducerActor(plan, context).start(cluster.world.node('p').ports)
      cluster.world.runFor(2000)
      return JSON.stringify(history.entries)
    }
    const first = run(1)
    const other = run(2)
    expect(run(1)).toBe(first)
    expect(other).not.toBe(first)
  })
})
