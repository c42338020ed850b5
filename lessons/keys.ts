import type { Round } from './runner/lesson.ts'
import { count, list } from './api/phrases.ts'
import type { LessonEnvironment } from './runner/environment.ts'

const TOPIC = 'orders'
const CUSTOMERS = ['alice', 'bob', 'carol', 'dave']
const NONE_MOVE = 'Every key keeps its partition'
const NEW_RECORDS_MOVE = 'Some keys switch partition; their old records stay'
const ALL_RECORDS_MOVE = 'Some keys switch partition; their old records move too'

export async function prepare(env: LessonEnvironment): Promise<readonly Round[]> {
  await env.createTopic(TOPIC, { partitions: 3 })
  return [sameKey(env), addPartition(env)]
}

function sameKey(env: LessonEnvironment): Round {
  return {
    context:
      'A topic is split into partitions, and each partition is an ordered log. The topic `orders` has three. Four customers will send three orders each, with their name as the record key.',
    question: "How many partitions will hold alice's three orders?",
    choices: ['1 partition', '2 partitions', '3 partitions'],
    action: 'Send the orders',
    view: ['cluster', TOPIC],
    resultView: ['topics', TOPIC],
    explanation:
      'The producer hashes the key and takes the remainder by the partition count. Records with the same key therefore share a partition, which keeps them in order. Kafka does not order records across partitions.',
    act: async () => {
      await sendOrders(env, ['order-1', 'order-2', 'order-3'])
      const placed = await partitionsByKey(env, 'order-')
      return {
        answer: count(placed.get('alice')?.length ?? 0, 'partition'),
        facts: CUSTOMERS.map((key) => `${key}: partition ${list(placed.get(key) ?? [])}`),
      }
    },
  }
}

function addPartition(env: LessonEnvironment): Round {
  return {
    context:
      'More partitions let more consumers work in parallel. The topic will get a fourth partition, and then each customer sends one more order.',
    question: 'What happens to the keys?',
    choices: [NONE_MOVE, NEW_RECORDS_MOVE, ALL_RECORDS_MOVE],
    action: 'Add a partition and send',
    view: ['cluster', TOPIC],
    resultView: ['topics', TOPIC],
    explanation:
      "A new partition count changes the remainder for many keys, and Kafka never moves existing records. A consumer can now see a customer's new order before the old ones, so choose the count early if order matters.",
    act: async () => {
      const before = await partitionsByKey(env, 'order-')
      await env.change(env.k.admin.createPartitions(TOPIC, 4))
      await sendOrders(env, ['later-order'])
      const old = await partitionsByKey(env, 'order-')
      const later = await partitionsByKey(env, 'later-order')
      const at = (placed: typeof old, key: string): string => list(placed.get(key) ?? [])
      const hasMoved = (placed: typeof old): boolean =>
        CUSTOMERS.some((key) => at(placed, key) !== at(before, key))
      const movement = hasMoved(old) ? ALL_RECORDS_MOVE : NEW_RECORDS_MOVE
      return {
        answer: hasMoved(later) ? movement : NONE_MOVE,
        facts: CUSTOMERS.map(
          (key) => `${key}: old orders in partition ${at(old, key)}, new in ${at(later, key)}`,
        ),
      }
    },
  }
}

function sendOrders(env: LessonEnvironment, values: readonly string[]): Promise<void> {
  return env.produce(
    TOPIC,
    values.flatMap((value) => CUSTOMERS.map((key) => ({ key, value }))),
  )
}

/** The partitions that hold each key's records whose value starts with `prefix`. */
async function partitionsByKey(
  env: LessonEnvironment,
  prefix: string,
): Promise<ReadonlyMap<string | null, readonly number[]>> {
  const records = (await env.k.read(TOPIC)).filter(({ value }) => value?.startsWith(prefix))
  return new Map(
    [...Map.groupBy(records, ({ key }) => key)].map(([key, own]) => [
      key,
      [...new Set(own.map(({ partition }) => partition))],
    ]),
  )
}
