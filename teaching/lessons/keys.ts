import type { Producer } from '../../src/client/index.ts'
import { count, defineLesson, list, type LessonEnvironment, type Round } from './index.ts'

const TOPIC = 'orders'
const CUSTOMERS = ['alice', 'bob', 'carol', 'frank']
const LATER_ORDER = 'ord-4'
const NONE_MOVE = 'Every key keeps its partition'
const NEW_RECORDS_MOVE = 'Some keys switch partition; their old records stay'
const ALL_RECORDS_MOVE = 'Some keys switch partition; their old records move too'

export const keysLesson = defineLesson({
  name: 'keys',
  title: 'Keys and partitions',
  summary: 'How a key selects a partition, and what a new partition changes',
  settings: { shop: { 'partitioner.ignore.keys': ['false', 'true'] } },
  async prepare(env, settings) {
    await env.createTopic(TOPIC, { partitions: 3, replicas: 1 })
    const shop = env.client('shop').producer(settings.shop)
    await shop.partitionsFor(TOPIC)
    return [sameKey(env, shop), addPartition(env, shop)]
  },
})

function sameKey(env: LessonEnvironment, shop: Producer): Round {
  return {
    context:
      'The topic `orders` has three partitions. `shop` will send three orders for each of four customers, with the name as the key. This time it does not specify a partition.',
    question: "How many partitions will hold alice's three orders?",
    choices: ['1 partition', '2 partitions', '3 partitions'],
    action: 'Send the orders',
    view: ['flow', TOPIC],
    explanation:
      'By default, the producer hashes the key and takes the remainder by the partition count. Records with the same key therefore share a partition, and stay in order. With `partitioner.ignore.keys=true`, each batch goes to a random partition instead.',
    act: async () => {
      for (const value of ['ord-1', 'ord-2', 'ord-3']) await sendOrders(env, shop, value)
      const { old } = await placeOrders(env)
      return {
        answer: count(old('alice').length, 'partition'),
        facts: CUSTOMERS.map((key) => `${key}: partition ${list(old(key))}`),
      }
    },
  }
}

function addPartition(env: LessonEnvironment, shop: Producer): Round {
  return {
    context:
      'More partitions let more consumers work in parallel. The topic will get a fourth partition, and then `shop` sends one more order for each customer.',
    question: 'What happens to the keys?',
    choices: [NONE_MOVE, NEW_RECORDS_MOVE, ALL_RECORDS_MOVE],
    action: 'Add a partition and send',
    view: ['flow', TOPIC],
    explanation:
      "When keys are hashed, a new partition count changes the remainder for many of them. Kafka never moves existing records. A consumer can now see a customer's new order before the old ones, so choose the count early if order matters.",
    act: async () => {
      const before = await placeOrders(env)
      await env.during('the new partition', async () => {
        await env.admin.createPartitions(TOPIC, 4)
        await shop.partitionsFor(TOPIC, 4)
      })
      await sendOrders(env, shop, LATER_ORDER)
      const { old, later } = await placeOrders(env)
      const differs = (placed: typeof old): boolean =>
        CUSTOMERS.some((key) => list(placed(key)) !== list(before.old(key)))
      const movement = differs(old) ? ALL_RECORDS_MOVE : NEW_RECORDS_MOVE
      return {
        answer: differs(later) ? movement : NONE_MOVE,
        facts: CUSTOMERS.map((key) => `${key}: partition ${list(old(key))} → ${list(later(key))}`),
      }
    },
  }
}

async function sendOrders(env: LessonEnvironment, shop: Producer, value: string): Promise<void> {
  await env.step(`shop sends ${value} for each customer`)
  for (const key of CUSTOMERS) await env.send(shop, TOPIC, [{ key, value }])
}

/** Finds the partitions that hold a customer's first three orders, and the later one. */
async function placeOrders(
  env: LessonEnvironment,
): Promise<Record<'old' | 'later', (key: string) => readonly number[]>> {
  const records = await env.read(TOPIC, 'read_committed', { isShown: false })
  const find = (customer: string, isLater: boolean): readonly number[] => {
    const own = records.filter(
      ({ key, value }) => key === customer && (value === LATER_ORDER) === isLater,
    )
    return [...new Set(own.map(({ partition }) => partition))]
  }
  return { old: (key) => find(key, false), later: (key) => find(key, true) }
}
