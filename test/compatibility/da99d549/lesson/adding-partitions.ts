import { count, defineLesson, list } from 'kafkette/lesson'
import { CUSTOMERS, placeOrders, TOPIC } from './shop.ts'

export default defineLesson({
  name: 'adding-partitions',
  title: 'Adding partitions',
  summary: 'What happens to old records and to keys when a topic grows',
  settings: {
    topic: { 'partitions before': '2', 'partitions after': ['3', '4', '6'] },
    shop: { acks: 'all' },
  },
  async prepare(env, settings) {
    const { 'partitions before': before, 'partitions after': after } = settings.topic
    await env.createTopic(TOPIC, { partitions: Number(before) })
    const oldPlaces = await placeOrders(env, settings.shop, 'first')
    return [
      {
        context: `Four customers have each placed one order in \`${TOPIC}\`, which has ${before} partitions. The customer's name is the key. The topic will now grow to ${after} partitions.`,
        question: 'How many of the four records move to a new partition?',
        choices: ['0 records', '1 record', '2 records', '4 records'],
        action: 'Add partitions',
        view: ['flow', TOPIC],
        explanation: 'Kafka never moves records between partitions. A new partition starts empty.',
        async act() {
          await env.admin.createPartitions(TOPIC, Number(after))
          await env.until('the new partitions to have leaders', async () => {
            const partitions = await env.partitions(TOPIC)
            return partitions.filter(({ log }) => log !== null).length === Number(after)
          })
          const records = await env.read(TOPIC)
          const moved = records.filter(({ partition }) => partition >= Number(before))
          return {
            answer: count(moved.length, 'record'),
            facts: [`Partitions with records: ${list(new Set(records.map((r) => r.partition)))}`],
          }
        },
      },
      {
        context: 'The shop restarts, and each customer places a second order with the same key.',
        question: 'Does every customer still have all orders in one partition?',
        choices: ['Yes', 'No'],
        action: 'Send the second orders',
        view: ['flow', TOPIC],
        explanation:
          'The producer takes the hash of the key modulo the number of partitions. When that number changes, a key can move, and a consumer may then read its new records before its old ones.',
        async act() {
          const newPlaces = await placeOrders(env, settings.shop, 'second')
          const hasStayed = (key: string) => newPlaces.get(key) === oldPlaces.get(key)
          return {
            answer: CUSTOMERS.every(hasStayed) ? 'Yes' : 'No',
            facts: CUSTOMERS.map(
              (key) => `\`${key}\`: partition ${oldPlaces.get(key)}, then ${newPlaces.get(key)}`,
            ),
          }
        },
      },
    ]
  },
})
