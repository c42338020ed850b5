// Kills a broker process while it reports requests to its parent. The history must stay complete.
import { Kafka } from 'kafkajs'
import { startCluster } from 'kafkette'

const KILLS = 4
const SENDS_BEFORE_KILL = 50
const timeoutMs = 240_000

const k = await startCluster({
  brokers: 1,
  isolation: 'process',
  topics: { orders: { partitions: 1 } },
  startTimeoutMs: timeoutMs,
})
const kafka = new Kafka({ ...k.clientConfig('kafkajs'), connectionTimeout: timeoutMs, logLevel: 0 })

for (let round = 0; round < KILLS; round += 1) {
  const producer = kafka.producer({ retry: { retries: 0 } })
  const send = () => producer.send({ topic: 'orders', messages: [{ value: 'two books' }] })
  await producer.connect()
  await send()

  const sends = Array.from({ length: 4 * SENDS_BEFORE_KILL }, send)
  const settled = Promise.allSettled(sends)
  await sends[SENDS_BEFORE_KILL]
  await k.broker(1).kill()

  await k.broker(1).start()
  await k.until.leader('orders', 0)
  await settled
  await producer.disconnect()
}

await k.check.noAckedLoss()
await k.stop()
console.log('passed')
