// The traffic behind the first screen of the playground and of `kafkette demo`.
import type { LessonEnvironment } from './api/environment.ts'
import type { NewRecord } from './api/records.ts'

const TOPIC = 'cafe'
/** Each customer has a partition. */
const CUSTOMERS = ['alice', 'bob', 'carol']
const DISHES = ['tea', 'cake', 'soup', 'pie', 'rice', 'juice', 'salad']
const INITIAL_ORDERS = 6
const START_TIMEOUT_MS = 60_000
/** The first screen may stay open all day. */
const TOPIC_CONFIGS = { 'retention.ms': '120000', 'segment.ms': '60000' }

/**
 * Starts a producer that sends an order every `pauseMs` plus a round trip, and a consumer. Resolves
 * when the first orders have arrived. The clients need no coordinator, which would delay the start.
 */
export function startWelcomeTraffic(env: LessonEnvironment, pauseMs: number): Promise<void> {
  return env.run(async () => {
    const partitions = CUSTOMERS.length
    await env.createTopic(TOPIC, { partitions, replicas: 1, configs: TOPIC_CONFIGS })

    const shop = env.client('shop')
    const producer = shop.producer({ 'enable.idempotence': 'false' })
    const kitchen = env.client('kitchen').consume(TOPIC, { 'auto.offset.reset': 'earliest' })

    let sent = 0
    const nextOrder = (): NewRecord => orderOf(sent++)
    await env.send(producer, TOPIC, Array.from({ length: INITIAL_ORDERS }, nextOrder))

    shop.loop(async () => {
      await env.trySend(producer, TOPIC, nextOrder())
      await env.sleep(pauseMs)
    })
    await env.until('the first orders', () => kitchen.records.length > 0)
  }, START_TIMEOUT_MS)
}

function orderOf(number: number): NewRecord {
  const partition = number % CUSTOMERS.length

  return { partition, key: CUSTOMERS[partition], value: DISHES[number % DISHES.length] ?? null }
}
