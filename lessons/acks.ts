import type { Observation } from '../observer/model/lesson-state.ts'
import type { Fault } from '../fixture/index.ts'
import { trySend } from '../launch/app-client.ts'
import type { Round } from './runner/lesson.ts'
import { count, list } from './api/phrases.ts'
import { replicated, stallFollowers } from './runner/replication.ts'
import type { LessonEnvironment } from './runner/environment.ts'

const TOPIC = 'orders'
const MAX_BYTES = 1000
const REPLICATION_TIMEOUT_MS = 1500
const ACKS = [
  ['acks=0', 0],
  ['acks=1', 1],
  ['acks=all', -1],
] as const
const CHOICES = ['None', 'acks=0', 'acks=0 and acks=1', 'All three']

export async function prepare(env: LessonEnvironment): Promise<readonly Round[]> {
  const configs = { 'min.insync.replicas': '2', 'max.message.bytes': String(MAX_BYTES) }
  await env.createTopic(TOPIC, { configs })
  let stall: Fault | undefined
  return [
    {
      context:
        "A partition's leader stores each record, and its followers copy it. With `acks`, a producer chooses what to wait for: nothing (0), the leader (1) or all in-sync replicas (all). Three producers will each send a record that is too large for the topic.",
      question: 'Which producers report success?',
      choices: CHOICES,
      action: 'Send oversized records',
      view: ['cluster', TOPIC],
      explanation:
        'With `acks=0` the broker sends no response, so success means only that the record left the producer. The application never learns that the record was rejected.',
      act: () => sendWithEach(env, 2 * MAX_BYTES),
    },
    {
      context:
        'Now the followers will stop copying from the leader. The three producers then each send a valid record, without retries.',
      question: 'Which producers report success?',
      choices: CHOICES,
      action: 'Stall the followers and send',
      view: ['cluster', TOPIC],
      explanation:
        '`acks=1` succeeds although only the leader has the record. `acks=all` waits for every in-sync replica. Consumers can read only up to the high watermark, which marks the end of the replicated records.',
      act: async () => {
        stall = await stallFollowers(env, await env.partition(TOPIC))
        return sendWithEach(env, 1)
      },
    },
    {
      context:
        'Only the leader has the three records, and stalled followers soon drop out of the in-sync replicas (ISR). Replication will now resume, and no producer sends anything again.',
      question: 'How many records can a consumer read afterwards?',
      choices: ['0 records', '1 record', '2 records', '3 records'],
      action: 'Resume replication',
      view: ['cluster', TOPIC],
      explanation:
        'The leader appends a record before it waits for the followers, and keeps it after a timeout. A timeout therefore means that the outcome is unknown, not that the write failed.',
      act: async () => {
        stall?.remove()
        const { log } = await replicated(env, TOPIC)
        const records = await env.k.read(TOPIC)
        return {
          answer: count(records.length, 'record'),
          facts: [
            `The high watermark is ${log.highWatermark}.`,
            `Readable records: ${list(records.map(({ key }) => key))}`,
          ],
        }
      },
    },
  ]
}

async function sendWithEach(env: LessonEnvironment, valueBytes: number): Promise<Observation> {
  const outcomes = await env.during('the responses', () =>
    Promise.all(
      ACKS.map(async ([name, acks]) => {
        const producer = await env.client(name).producer({ retry: { retries: 0 } })
        const messages = [{ key: name, value: 'x'.repeat(valueBytes) }]
        const record = { topic: TOPIC, acks, timeout: REPLICATION_TIMEOUT_MS, messages }
        return { name, error: await trySend(producer, record) }
      }),
    ),
  )
  const { log } = await env.partition(TOPIC)
  const succeeded = outcomes.filter(({ error }) => error === null).map(({ name }) => name)
  return {
    answer: succeeded.length === ACKS.length ? 'All three' : succeeded.join(' and ') || 'None',
    facts: [
      ...outcomes.map(({ name, error }) => `\`${name}\`: ${error ?? 'success'}`),
      `The leader has ${count(log.end, 'record')}, and the high watermark is ${log.highWatermark}.`,
    ],
  }
}
