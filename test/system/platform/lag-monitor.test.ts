import { expect, it, onTestFinished, vi } from 'vitest'
import { realPorts } from '../../../fixture/launch/real-ports.ts'
import { startCluster, type Cluster } from '../../../fixture/index.ts'
import { LagMonitor } from '../../../platform/monitor/index.ts'
import { NodeClock } from '../../../src/real/node-clock.ts'
import { kafkaOf } from '../../support/client/kafkajs.ts'
import { eventually } from '../../support/eventually.ts'

/** Its wall time stands still, so a slow machine cannot turn a status into STOP. */
class FrozenClock extends NodeClock {
  nowMs = Date.now()

  override wallMs(): number {
    return this.nowMs
  }
}

/** The test chooses the offsets that this consumer commits. */
async function startConsumer(k: Cluster) {
  const consumer = kafkaOf(k).consumer({ groupId: 'billing', maxWaitTimeInMs: 50 })
  onTestFinished(() => consumer.disconnect())
  await consumer.subscribe({ topic: 'orders' })
  await consumer.run({ autoCommit: false, eachMessage: () => Promise.resolve() })
  return consumer
}

it('follows a kafkajs consumer through every status, and through a leader failure', async () => {
  const k = await startCluster({ brokers: 3, topics: { orders: { replicationFactor: 3 } } })
  onTestFinished(() => k.stop())
  const clock = new FrozenClock()
  const emit = vi.fn()
  const monitor = new LagMonitor(
    { 'bootstrap.servers': k.bootstrapServers },
    { ...realPorts(), clock, events: { emit } },
    { offsetRefreshMs: 50, intervals: 3 },
  )
  onTestFinished(() => monitor.close())
  monitor.start()
  let consumer = await startConsumer(k)

  const partition = () => monitor.status('billing')?.partitions[0]
  let endOffset = 0
  /** Appends ten records before each commit. */
  const statusAfter = async (...offsets: number[]) => {
    for (const offset of offsets) {
      await k.produce('orders', Array.from({ length: 10 }, String))
      endOffset += 10
      await eventually(() => expect(monitor.store.endOffset('orders', 0)).toBe(endOffset))
      const previous = partition()?.end
      await consumer.commitOffsets([{ topic: 'orders', partition: 0, offset: String(offset) }])
      await eventually(() => expect(partition()?.end).not.toBe(previous))
    }
    return [monitor.status('billing')?.status, partition()?.status]
  }

  expect(await statusAfter(10, 20, 30)).toEqual(['OK', 'OK'])
  expect(partition()).toMatchObject({ owner: '/127.0.0.1', client_id: 'test', complete: 1 })
  expect(await statusAfter(31, 32, 33)).toEqual(['WARN', 'WARN'])
  expect(await statusAfter(33, 33)).toEqual(['ERR', 'STALL'])
  expect(await statusAfter(5)).toEqual(['ERR', 'REWIND'])

  // kafkajs silently drops commits while it recovers from a broker failure, so start afresh.
  await consumer.disconnect()
  const leader = await k.until.leader('orders', 0)
  await k.moveCoordinator('billing', leader)
  await k.broker(leader).kill()
  await k.until.leader('orders', 0)
  consumer = await startConsumer(k)
  expect(await statusAfter(95)).toEqual(['OK', 'OK'])

  await consumer.disconnect()
  clock.nowMs += 3_600_000
  await eventually(() =>
    expect(partition()).toMatchObject({ status: 'STOP', current_lag: 5, owner: '' }),
  )
  expect(emit.mock.calls.filter(([kind]) => kind === 'client.retrying')).toEqual([])
})
