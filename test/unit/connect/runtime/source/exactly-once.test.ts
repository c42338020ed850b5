// An exactly-once source writes records and their offsets in the same transaction, and only its
// newest task can write (KIP-618).
import { describe, expect, it } from 'vitest'
import type {
  AsyncConverterPlugin,
  SourceRecord,
  SourceTaskContext,
} from '../../../../../connect/api/plugin-types.ts'
import { readOffsetRecord } from '../../../../../connect/store/offset-records.ts'
import { KafkaError } from '../../../../../src/client/index.ts'
import { ErrorCode } from '../../../../../src/wire/error-codes.ts'
import {
  batches,
  scriptedSource,
  sourceRecord as record,
} from '../../../../support/connect/connect-scripts.ts'
import { MemoryOffsets } from '../../../../../connect/testing/memory-offsets.ts'
import { WorkerFixture } from '../../../../support/connect/connect-worker.ts'
import type { GroupOffsets } from '../../../../../connect/store/offset-store.ts'

const SOURCE = { 'connector.class': 'Scripted' }
const OWN = new MemoryOffsets()
const GROUP: GroupOffsets = {
  id: 'g',
  offsetsTopic: 'offsets',
  isExactlyOnce: true,
  openOffsets: () => OWN,
}

function fixtureOf(
  poll: (context: SourceTaskContext) => ReturnType<ReturnType<typeof batches>>,
  task: Parameters<typeof scriptedSource>[1] = {},
): WorkerFixture {
  return new WorkerFixture([scriptedSource(poll, task)], { group: GROUP })
}

/** The offsets that were committed, in order. */
function offsetsIn(fixture: WorkerFixture, topic = 'offsets'): readonly unknown[] {
  const records = fixture.kafka.topics.get(topic) ?? []
  return records.map(({ key, value }) => readOffsetRecord(key, value)?.offset?.at)
}

describe('an exactly-once source', () => {
  it('commits each batch with its offsets, then notifies the task', async () => {
    const reported: unknown[] = []
    const fixture = fixtureOf(batches([record(1), record(2)], [record(3)]), {
      task: {
        commitRecord: ({ sourceOffset }, stored) =>
          void reported.push([sourceOffset.at, stored?.offset]),
        commit: () => void reported.push('commit'),
      },
    })
    fixture.startTask(SOURCE)
    await fixture.run(100)
    expect(fixture.kafka.values('t')).toEqual(['v1', 'v2', 'v3'])
    expect(offsetsIn(fixture)).toEqual([2, 3])
    expect(reported).toEqual([[1, 0], [2, 1], 'commit', [3, 2], 'commit'])
    const [, settings] = fixture.kafka.createdClients[0]!
    expect(settings).toMatchObject({ 'transactional.id': 'g-c-0', 'enable.idempotence': 'true' })
  })

  it('fails without exposing a batch that cannot be committed', async () => {
    const fixture = fixtureOf(batches([record(1)], [record(2), record(3)]))
    fixture.kafka.onSend = ({ value }) => (String(value) === 'v3' ? new Error('too large') : null)
    fixture.startTask({ ...SOURCE, 'errors.tolerance': 'all' })
    await fixture.run(100)
    expect(fixture.kafka.values('t')).toEqual(['v1'])
    expect(offsetsIn(fixture)).toEqual([1])
    expect(fixture.traces[0]).toContain('Failed to flush offsets and/or records for task c-0')
  })

  it('aborts a batch that is still being converted when the task stops', async () => {
    const source = scriptedSource(batches([record(1)], [record(2), record(3)]))
    const converter: AsyncConverterPlugin = {
      ...source,
      kind: 'converter',
      className: 'Hanging',
      convertsHeaders: false,
      create: () => ({
        fromConnectData: (_topic, _schema, value) =>
          value === 'v3'
            ? new Promise(() => undefined)
            : Promise.resolve(Buffer.from(value as string)),
        toConnectData: () => expect.unreachable(),
      }),
    }
    const fixture = new WorkerFixture([source, converter], { group: GROUP })
    fixture.startTask({ ...SOURCE, 'errors.tolerance': 'all', 'value.converter': 'Hanging' })
    await fixture.run(100)
    await fixture.wait(fixture.worker.stop())
    expect(fixture.kafka.values('t')).toEqual(['v1'])
    expect(offsetsIn(fixture)).toEqual([1])
    expect(fixture.states.at(-1)).toBe('c-0 UNASSIGNED')
  })

  it('reports an expired transaction', async () => {
    const fixture = fixtureOf(batches([record(1)]))
    fixture.kafka.onCommitTransaction = () => new KafkaError(ErrorCode.INVALID_PRODUCER_EPOCH)
    fixture.startTask(SOURCE)
    await fixture.run(100)
    expect(fixture.traces[0]).toContain('before its producer transaction expired')
  })

  it('commits at intervals, and when it is paused or stopped', async () => {
    let at = 0
    const poll = async (context: SourceTaskContext): Promise<readonly SourceRecord[]> => {
      await context.sleep(1000)
      return [record((at += 1))]
    }
    const fixture = fixtureOf(poll)
    const interval = {
      'transaction.boundary': 'interval',
      'transaction.boundary.interval.ms': '4500',
    }
    fixture.startTask({ ...SOURCE, ...interval })
    await fixture.run(9500)
    expect(offsetsIn(fixture)).toEqual([5])
    await fixture.wait(fixture.worker.setTarget('c', 'PAUSED'))
    await fixture.run(2000)
    expect(offsetsIn(fixture)).toEqual([5, 10])
    await fixture.wait(fixture.worker.setTarget('c', 'STARTED'))
    await fixture.run(1500)
    await fixture.wait(fixture.worker.stop())
    expect(offsetsIn(fixture)).toEqual([5, 10, 12])
    expect(fixture.kafka.values('t').length).toBe(12)
  })

  it('lets the task commit and abort its transactions', async () => {
    const steps: ((context: SourceTaskContext) => readonly SourceRecord[])[] = [
      () => [record(1)],
      ({ transactions }) => {
        const records = [record(2), record(3), record(4)]
        transactions!.commit(records[1])
        return records
      },
      ({ transactions }) => {
        transactions!.abort()
        return [record(5)]
      },
      () => [record(6)],
    ]
    const fixture = fixtureOf(async (context) => {
      const step = steps.shift()
      if (step !== undefined) return step(context)
      await context.sleep(1000)
      return null
    })
    fixture.startTask({ ...SOURCE, 'transaction.boundary': 'connector' })
    await fixture.run(100)
    expect(fixture.kafka.values('t')).toEqual(['v1', 'v2', 'v3'])
    expect(offsetsIn(fixture)).toEqual([3, 5])
    await fixture.wait(fixture.worker.stop())
    expect(fixture.kafka.values('t')).toEqual(['v1', 'v2', 'v3'])
    expect(offsetsIn(fixture)).toEqual([3, 5])
    expect(fixture.states.at(-1)).toBe('c-0 UNASSIGNED')
  })

  it('initializes its producer between the two herder checks', async () => {
    const calls: string[] = []
    const fixture = fixtureOf(batches([record(1)]))
    const note = (what: string) => async (): Promise<void> => {
      calls.push(`${what}, owned: ${fixture.kafka.owners.has('g-c-0')}`)
    }
    const checks = { beforeProducer: note('before'), afterProducer: note('after') }
    fixture.startTask(SOURCE, { checks })
    await fixture.run(100)
    expect(calls).toEqual(['before, owned: false', 'after, owned: true'])
    const late = fixtureOf(batches([record(1)]))
    const reject = { ...checks, afterProducer: () => Promise.reject(new Error('not mine')) }
    late.startTask(SOURCE, { checks: reject })
    await late.run(100)
    expect(late.states).toEqual(['c-0 FAILED'])
    expect(late.kafka.values('t')).toEqual([])
  })

  it('writes nothing once its producer was fenced', async () => {
    let at = 0
    const fixture = fixtureOf(async (context) => {
      await context.sleep(1000)
      return [record((at += 1))]
    })
    fixture.startTask(SOURCE)
    await fixture.run(1500)
    await fixture.wait(fixture.worker.fenceZombies('c', { name: 'c', ...SOURCE }, 2))
    await fixture.run(5000)
    expect([...fixture.kafka.owners.keys()]).toEqual(['g-c-0', 'g-c-1'])
    expect(fixture.kafka.values('t')).toEqual(['v1'])
    expect(fixture.states.at(-1)).toBe('c-0 FAILED')
  })

  it('keeps its offsets in a topic of its own, with a copy in the worker’s', async () => {
    const fixture = fixtureOf(batches([record(1)]))
    fixture.startTask({ ...SOURCE, 'offsets.storage.topic': 'mine' })
    await fixture.run(100)
    expect(offsetsIn(fixture, 'mine')).toEqual([1])
    expect(offsetsIn(fixture)).toEqual([])
    expect(fixture.offsets.read('c', { file: 'f' })).toEqual({ at: 1 })
  })

  it('closes the store of its own offsets topic when it stops', async () => {
    let closed = 0
    const own = Object.assign(new MemoryOffsets(), {
      close: () => Promise.resolve(void (closed += 1)),
    })
    const fixture = new WorkerFixture([scriptedSource(batches([record(1)]))], {
      group: { ...GROUP, openOffsets: () => own },
    })
    fixture.startTask({ ...SOURCE, 'offsets.storage.topic': 'mine' })
    await fixture.run(100)
    expect(closed).toBe(0)
    const stopped = fixture.worker.stop()
    await fixture.run(100)
    await stopped
    expect(closed).toBe(1)
  })

  it('may not write to its own offsets topic', async () => {
    const fixture = fixtureOf(batches([record(1, { topic: 'offsets' })]))
    fixture.startTask(SOURCE)
    await fixture.run(100)
    expect(fixture.traces[0]).toContain('may not produce to their own offsets topics')
  })

  it('fails when exactly-once is required and the worker does not support it', async () => {
    const fixture = new WorkerFixture([scriptedSource(() => null)])
    fixture.startTask({ ...SOURCE, 'exactly.once.support': 'REQUIRED' })
    await fixture.run(1)
    expect(fixture.traces[0]).toContain('does not have exactly-once source support enabled')
  })
})
