import type { Configs, LessonEnvironment } from 'kafkette/lesson'

export const TOPIC = 'orders'
export const CUSTOMERS = ['ana', 'ben', 'eva', 'tom']

/** Starts the shop anew, sends one order for each customer, and returns the partition of each key. */
export async function placeOrders(env: LessonEnvironment, configs: Configs, value: string) {
  // A running producer would learn of new partitions only after `metadata.max.age.ms`.
  await env.client('shop').stop()
  const producer = env.client('shop').producer(configs)
  const places = new Map<string, number>()
  for (const key of CUSTOMERS) {
    const { partition } = await producer.send({ topic: TOPIC, key, value })
    places.set(key, partition)
  }
  return places
}
