import type { Producer } from '../../src/client/index.ts'
import { count, defineLesson, list, type LessonEnvironment, type Round } from './index.ts'
import type { Configs, LessonRecord, NewRecord } from './index.ts'

const TOPIC = 'orders'
const VIEW = ['flow', TOPIC] as const
const RECORDS = ['0 records', '1 record', '4 records']

export const recordsLesson = defineLesson({
  name: 'records',
  title: 'Records, offsets and partitions',
  summary: 'What a broker stores, and how producers and consumers use it',
  settings: {
    producer: { acks: 'all' },
    consumer: { 'group.id': 'kitchen', 'auto.offset.reset': ['earliest', 'latest'] },
  },
  async prepare(env, settings) {
    await env.createTopic(TOPIC, { partitions: 3, replicas: 1 })
    const producer = env.client('shop').producer(settings.producer)
    return [...producerRounds(env, producer), ...consumerRounds(env, producer, settings.consumer)]
  },
})

function producerRounds(env: LessonEnvironment, producer: Producer): readonly Round[] {
  const send = async (records: readonly NewRecord[]): Promise<readonly LessonRecord[]> => {
    for (const record of records) {
      await env.step(`The shop sends ${record.value}`)
      await env.send(producer, TOPIC, [record])
    }
    const stored = await env.read(TOPIC, 'read_committed', { isShown: false })
    return stored.filter(({ value }) => records.some((record) => record.value === value))
  }
  return [
    {
      context:
        'The producer `shop` will send three orders to the same partition. Each order is one record.',
      question: 'The broker numbers the records. Which numbers do the orders get?',
      choices: ['0, 1, 2', '1, 2, 3', 'Random numbers'],
      action: 'Send three orders',
      view: VIEW,
      explanation:
        'A partition is an append-only log. A new record goes at the end and gets the next offset, starting from 0. Its offset never changes.',
      act: async () => {
        const orders = ['tea', 'cake', 'soup'].map((value) => ({ key: 'alice', value }))
        const stored = await send(orders.map((order) => ({ ...order, partition: 0 })))
        return { answer: list(stored.map(({ offset }) => offset)), facts: stored.map(describe) }
      },
    },
    {
      context:
        'The topic `orders` has three partitions, one on each broker. The first three orders went to partition 0, and the next goes to partition 1.',
      question: 'Which offset does it get?',
      choices: ['Offset 0', 'Offset 3', 'Offset 4'],
      action: 'Send one more order',
      view: VIEW,
      explanation:
        'Each partition counts its own offsets, so a record is identified by its topic, partition and offset. Records are ordered only within a partition. More partitions spread a topic over more brokers.',
      act: async () => {
        const stored = await send([{ key: 'bob', value: 'pie', partition: 1 }])
        const partitions = await env.partitions(TOPIC)
        return {
          answer: `Offset ${list(stored.map(({ offset }) => offset))}`,
          facts: [
            ...stored.map(describe),
            ...partitions.map(
              (each) => `Broker ${each.leader} stores partition ${each.partition}.`,
            ),
          ],
        }
      },
    },
  ]
}

function consumerRounds(
  env: LessonEnvironment,
  producer: Producer,
  configs: Configs,
): readonly Round[] {
  let received: readonly LessonRecord[] = []
  return [
    {
      context: `The consumer \`kitchen\` starts only now, after four orders were written. Its setting \`auto.offset.reset\` is \`${configs['auto.offset.reset']}\`.`,
      question: 'How many of the four orders does `kitchen` receive?',
      choices: RECORDS,
      action: 'Start the consumer',
      view: VIEW,
      explanation:
        'A consumer has a position in each partition: the offset that it fetches next. A new consumer starts at the beginning of the log with `earliest`, and at its end with `latest`, which is the default.',
      act: async () => {
        const kitchen = env.client('kitchen').consume(TOPIC, configs)
        const { records } = kitchen
        received = records
        await env.caughtUp(kitchen)

        return {
          answer: count(records.length, 'record'),
          facts: [`Received: ${list(records.map(({ value }) => value))}`],
        }
      },
    },
    {
      context: 'The shop will send a fifth order, and the kitchen will receive it.',
      question: 'How many records does the topic have afterwards?',
      choices: [...RECORDS, '5 records'],
      action: 'Send and receive an order',
      view: VIEW,
      explanation:
        "Reading does not remove a record, as it would from a queue. It only moves that consumer's position, so other consumers can read the same records at their own pace.",
      act: async () => {
        await env.send(producer, TOPIC, [{ key: 'carol', value: 'rice', partition: 2 }])
        await env.until('the kitchen to receive it', () => received.at(-1)?.value === 'rice')
        const values = (await env.read(TOPIC, 'read_committed', { isShown: false })).map(
          ({ value }) => value,
        )
        return { answer: count(values.length, 'record'), facts: [`In the topic: ${list(values)}`] }
      },
    },
  ]
}

function describe({ value, partition, offset }: LessonRecord): string {
  return `${value}: partition ${partition}, offset ${offset}`
}
