// The Node services. The arguments are a service's name, and "slow" or "fixed".
import { setTimeout as sleep } from 'node:timers/promises'
import { Kafka, logLevel, Partitioners } from 'kafkajs'

const [name, variant] = process.argv.slice(2)
const isFixed = variant === 'fixed'
const brokers = process.env.KAFKA_BOOTSTRAP_SERVERS.split(',')
const kafka = new Kafka({ brokers, logLevel: logLevel.ERROR })

async function connect() {
  const producer = kafka.producer({ createPartitioner: Partitioners.DefaultPartitioner })
  await producer.connect()
  return producer
}

const shared = await connect()

function send(orders, producer = shared) {
  const messages = orders.map(({ key, value }) => ({ key, value }))
  return producer.send({ topic: 'invoices', messages })
}

async function invoke(orders) {
  const body = orders.map(({ value }) => value).join('\n')
  const response = await fetch(process.env.FUNCTION_URL, { method: 'POST', body })
  await response.text()
}

const oneByOne = (handle) => ({
  eachMessage: async ({ message }) => {
    await handle([message])
    await send([message])
  },
})

const inBatches = (handle) => ({
  eachBatch: async ({ batch: { messages } }) => {
    await handle(messages)
    await send(messages)
  },
})

const producerPerRecord = {
  eachMessage: async ({ message }) => {
    const producer = isFixed ? shared : await connect()
    await send([message], producer)
    if (!isFixed) await producer.disconnect()
  },
}

let nextSlotMs = 0

/** Handles a record every 10 ms, and makes up for late timers. */
function awaitSlot() {
  const nowMs = performance.now()
  nextSlotMs = Math.max(nextSlotMs, nowMs - 20) + 10
  return sleep(Math.max(0, nextSlotMs - nowMs))
}

const handlers = {
  'new-producer': producerPerRecord,
  invoker: (isFixed ? inBatches : oneByOne)(invoke),
  sleeper: (isFixed ? inBatches : oneByOne)((orders) => Promise.all(orders.map(() => sleep(25)))),
  // The fix is in the keys of the input.
  uploads: oneByOne(() => sleep(15)),
  'known-capacity': oneByOne(awaitSlot),
}

const consumer = kafka.consumer({ groupId: 'billing' })
await consumer.connect()
await consumer.subscribe({ topics: ['orders'], fromBeginning: true })
await consumer.run(handlers[name])
