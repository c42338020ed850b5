import type { Producer } from '../../src/client/index.ts'
import {
  count,
  defineLesson,
  list,
  type LessonEnvironment,
  type LessonFault,
  type Observation,
} from './index.ts'

const TOPIC = 'orders'
const LARGE_BYTES = 2000
/** Short, because all three records must reach the leader before the ISR shrinks. */
const SEND_INTERVAL_MS = 400
const SUCCESS = {
  question: 'Which producers report success?',
  choices: ['None', 'acks=0', 'acks=0 and acks=1', 'All three'],
  view: ['flow', TOPIC],
} as const

/** By the value of `acks`. */
type Producers = readonly (readonly [acks: string, producer: Producer])[]

export const acksLesson = defineLesson({
  name: 'acks',
  title: 'Acknowledgements',
  summary: 'What acks=0, acks=1 and acks=all tell the producer',
  settings: {
    topic: { 'max.message.bytes': ['1000', '5000'], 'min.insync.replicas': '2' },
    'acks-0': { acks: '0' },
    'acks-1': { acks: '1' },
    'acks-all': { acks: 'all' },
    producers: { retries: '0', 'request.timeout.ms': '2000' },
  },
  async prepare(env, settings) {
    await env.createTopic(TOPIC, { configs: settings.topic })
    const producers: Producers = (['acks-0', 'acks-1', 'acks-all'] as const).map((name) => [
      settings[name].acks,
      env.client(name).producer({ ...settings.producers, ...settings[name] }),
    ])
    await Promise.all(producers.map(([, producer]) => producer.partitionsFor(TOPIC)))
    let stall: LessonFault | undefined
    return [
      {
        ...SUCCESS,
        context: `\`acks=0\` waits for nothing, \`acks=1\` for the leader, and \`acks=all\` for its followers too. A producer of each kind will send ${LARGE_BYTES} bytes to a topic whose limit is ${settings.topic['max.message.bytes']}.`,
        action: 'Send the large records',
        explanation:
          'The leader rejects a batch that exceeds `max.message.bytes`. With `acks=0` it never sends a response, so success means only that the record left the producer. That application would never learn of a rejection.',
        act: () => sendWithEach(env, producers, 'big', 'x'.repeat(LARGE_BYTES)),
      },
      {
        ...SUCCESS,
        context:
          'A fault will now stop the followers from copying from the leader. The three producers then each send a small record, without retries.',
        action: 'Stall the followers and send',
        explanation:
          '`acks=1` succeeds although only the leader has the record. `acks=all` waits for the whole ISR, and times out. The new records are above the high watermark, so no consumer can read them yet.',
        act: async () => {
          await env.replicated(TOPIC)
          stall = await env.stallFollowers(TOPIC)
          env.showReader(TOPIC)
          return sendWithEach(env, producers, 'ok', 'order')
        },
      },
      {
        context:
          'Only the leader has the three small records, and the producer with `acks=all` has reported an error. Replication will now resume, and no producer sends anything again.',
        question: 'How many of the small records can a consumer read afterwards?',
        choices: ['0 records', '1 record', '2 records', '3 records'],
        action: 'Resume replication',
        view: ['flow', TOPIC],
        explanation:
          'The leader appends a record before it waits for the followers, and keeps it after a timeout. A timeout therefore means that the outcome is unknown, not that the write failed.',
        act: async () => {
          stall?.remove()
          const { log } = await env.replicated(TOPIC)
          const keys = (await env.read(TOPIC)).map(({ key }) => key)
          return {
            answer: count(keys.filter((key) => key?.startsWith('ok-')).length, 'record'),
            facts: [
              `The high watermark is ${log.highWatermark}.`,
              `Readable records: ${list(keys)}`,
            ],
          }
        },
      },
    ]
  },
})

async function sendWithEach(
  env: LessonEnvironment,
  producers: Producers,
  prefix: string,
  value: string,
): Promise<Observation> {
  const outcomes = await Promise.all(
    producers.map(async ([acks, producer], index) => {
      await env.sleep((index + 1) * SEND_INTERVAL_MS)
      const error = await env.trySend(producer, TOPIC, { key: `${prefix}-${acks}`, value })
      return { name: `acks=${acks}`, error }
    }),
  )
  const { log } = await env.partition(TOPIC)
  const succeeded = outcomes.filter(({ error }) => error === null).map(({ name }) => name)
  return {
    answer: succeeded.length === producers.length ? 'All three' : succeeded.join(' and ') || 'None',
    facts: [
      ...outcomes.map(({ name, error }) => `\`${name}\`: ${error ?? 'success'}`),
      `The leader has ${count(log.end, 'record')}, of which consumers can read ${log.highWatermark}.`,
    ],
  }
}
