import type { Producer } from '../../src/client/index.ts'
import { count, defineLesson, list, type LessonEnvironment, type Observation } from './index.ts'

const TOPIC = 'payments'
const COPIES = {
  question: 'How many times is the payment stored?',
  choices: ['0 times', '1 time', '2 times'],
  action: 'Send and lose the response',
  view: ['flow', TOPIC],
} as const

export const idempotenceLesson = defineLesson({
  name: 'idempotence',
  title: 'Retries and duplicates',
  summary: 'What a lost response does, with and without idempotence',
  settings: {
    till: { retries: ['5', '0'], 'enable.idempotence': 'false' },
    'safe-till': { retries: '5', 'enable.idempotence': ['true', 'false'] },
    producers: { 'retry.backoff.ms': '1000' },
  },
  async prepare(env, settings) {
    await env.createTopic(TOPIC)
    const start = async (name: 'till' | 'safe-till'): Promise<Producer> => {
      const producer = env.client(name).producer({ ...settings.producers, ...settings[name] })
      producer.prefetchProducerId()
      await producer.partitionsFor(TOPIC)
      return producer
    }
    const [till, safeTill] = await Promise.all([start('till'), start('safe-till')])
    return [
      {
        ...COPIES,
        context: `The producer \`till\` has \`retries=${settings.till.retries}\` and no idempotence. It will send \`pay-1\`. The leader stores the record, but the connection breaks before the response arrives.`,
        explanation:
          'A producer cannot tell a lost request from a lost response. If it retries without idempotence, the broker cannot recognize the retry either, and appends the record again. If it does not retry, it reports an error for a record that was stored.',
        act: () => sendWithLostResponse(env, 'till', till, 'pay-1'),
      },
      {
        ...COPIES,
        context: `The same failure will hit \`pay-2\` from \`safe-till\`, which retries and has \`enable.idempotence=${settings['safe-till']['enable.idempotence']}\`.`,
        explanation:
          'An idempotent producer labels each batch with its producer ID and a sequence number. The leader acknowledges a repeated batch without appending it. The Java producer enables idempotence by default; kafkajs and librdkafka do not.',
        act: () => sendWithLostResponse(env, 'safe-till', safeTill, 'pay-2'),
      },
    ]
  },
})

async function sendWithLostResponse(
  env: LessonEnvironment,
  client: string,
  producer: Producer,
  key: string,
): Promise<Observation> {
  const fault = env.loseResponse(client)
  const error = await env.trySend(producer, TOPIC, { key, value: '$10' })
  fault.remove()
  await env.replicated(TOPIC)
  const copies = (await env.read(TOPIC)).filter((record) => record.key === key)
  const retries = producer.metrics.retriedRecords
  return {
    answer: count(copies.length, 'time'),
    facts: [
      `\`${client}\` retried ${count(retries, 'time')}, and reported ${error ?? 'success'}.`,
      `Offsets of \`${key}\`: ${list(copies.map(({ offset }) => offset))}`,
    ],
  }
}
