import type { Observation } from '../observer/model/lesson-state.ts'
import type { Round } from './runner/lesson.ts'
import { count, list } from './api/phrases.ts'
import type { LessonEnvironment } from './runner/environment.ts'

const TOPIC = 'payments'
const COPIES = {
  question: 'How often is the payment in the topic afterwards?',
  choices: ['0 times', '1 time', '2 times'],
  action: 'Send and lose the response',
  view: ['topics', TOPIC],
} as const

export async function prepare(env: LessonEnvironment): Promise<readonly Round[]> {
  await env.createTopic(TOPIC)
  return [
    {
      ...COPIES,
      context:
        'A producer will send one payment. The broker stores it, but the connection breaks before the response arrives, so the producer retries.',
      explanation:
        'A producer cannot tell a lost request from a lost response. Without idempotence, the broker cannot recognize the retry either, and appends the record again.',
      act: () => sendWithLostResponse(env, 'payment-1', false),
    },
    {
      ...COPIES,
      context:
        'The same failure will hit another payment, from a producer with idempotence enabled.',
      explanation:
        'An idempotent producer labels each batch with its producer ID and a sequence number. The leader acknowledges a repeated batch without appending it. The Java producer enables idempotence by default; kafkajs does not.',
      act: () => sendWithLostResponse(env, 'payment-2', true),
    },
  ]
}

async function sendWithLostResponse(
  env: LessonEnvironment,
  value: string,
  idempotent: boolean,
): Promise<Observation> {
  const filter = { api: 'Produce', clientId: idempotent ? 'idempotent-till' : 'till' } as const
  await env.during('the retry to be acknowledged', async () => {
    const producer = await env.client(filter.clientId).producer({ idempotent })
    const fault = env.k.fault({ ...filter, disconnect: true, applied: true, optional: true })
    await producer.send({ topic: TOPIC, messages: [{ value }] })
    fault.remove()
  })
  const requests = await env.k.requests(filter)
  const copies = (await env.k.read(TOPIC)).filter((record) => record.value === value)
  return {
    answer: count(copies.length, 'time'),
    facts: [
      `The broker received ${count(requests.length, 'Produce request')}.`,
      `Offsets of ${value}: ${list(copies.map(({ offset }) => offset))}`,
    ],
  }
}
