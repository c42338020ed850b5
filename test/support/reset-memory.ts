// Run with --expose-gc. Prints the buffer memory of a cluster before and after a reset.
import { setImmediate } from 'node:timers/promises'
import { Kafka, logLevel } from 'kafkajs'
import { startCluster } from '../../fixture/index.ts'

async function bufferMiB(): Promise<number> {
  // Buffers are freed by the collection after the one that finds them unreachable.
  for (let round = 0; round < 3; round += 1) await setImmediate(globalThis.gc?.())
  return process.memoryUsage().arrayBuffers / 2 ** 20
}

const k = await startCluster({ brokers: 3, topics: { deleted: {}, emptied: {} } })
const kafka = new Kafka({ ...k.clientConfig('kafkajs'), logLevel: logLevel.NOTHING })
const consumer = kafka.consumer({ groupId: 'app', maxWaitTimeInMs: 50 })
await consumer.subscribe({ topic: 'emptied' })
await consumer.run()
consumer.pause([{ topic: 'emptied' }])
const baseMiB = await bufferMiB()
const records = Array.from({ length: 100 }, () => 'x'.repeat(100_000))
for (const topic of ['deleted', 'emptied']) await k.produce(topic, records)
const beforeMiB = (await bufferMiB()) - baseMiB
await k.reset()
console.log(JSON.stringify({ beforeMiB, afterMiB: (await bufferMiB()) - baseMiB }))
await consumer.disconnect()
await k.stop()
