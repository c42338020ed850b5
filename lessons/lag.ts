import type { Observation } from '../observer/model/lesson-state.ts'
import type { Round } from './runner/lesson.ts'
import { count, numbered } from './api/phrases.ts'
import type { LessonEnvironment } from './runner/environment.ts'

const TOPIC = 'orders'
const GROUP = 'billing'
const LAG = {
  question: 'What is the lag afterwards?',
  choices: ['0 records', '20 records', '30 records'],
  view: ['groups', GROUP],
} as const

export async function prepare(env: LessonEnvironment): Promise<readonly Round[]> {
  await env.createTopic(TOPIC)
  await env.produce(TOPIC, numbered('order', 1, 10))
  const client = env.client('billing-1')
  const { consumer, offsets } = await client.consumer({
    group: GROUP,
    topic: TOPIC,
    autoCommit: false,
  })
  const position = (): number => (offsets.at(-1) ?? -1) + 1
  const processAll = async (): Promise<void> => {
    const { highWatermark } = (await env.partition(TOPIC)).log
    await env.until('the consumer to process the records', () => position() >= highWatermark)
  }
  const commit = (): Promise<void> =>
    consumer.commitOffsets([{ topic: TOPIC, partition: 0, offset: String(position()) }])
  await processAll()
  await commit()
  consumer.pause([{ topic: TOPIC }])
  return [
    {
      ...LAG,
      context:
        'Lag measures how far a group is behind. The consumer in `billing` has processed and committed 10 records, and is now paused. A producer will send 20 more.',
      action: 'Send 20 records',
      explanation:
        "Lag is the partition's high watermark minus the group's committed offset. Producers do not wait for consumers, so a slow consumer shows up only as growing lag.",
      act: async () => {
        await env.produce(TOPIC, numbered('order', 11, 30))
        return measureLag(env, offsets.length)
      },
    },
    {
      ...LAG,
      context: 'The consumer will resume and process every record, but it does not commit yet.',
      action: 'Resume the consumer',
      explanation:
        'Brokers know only the committed offset, not what a consumer has processed. If this consumer crashed now, its replacement would process all uncommitted records again.',
      act: async () => {
        consumer.resume([{ topic: TOPIC }])
        await processAll()
        return measureLag(env, offsets.length)
      },
    },
    {
      ...LAG,
      context: 'The consumer will now commit its position.',
      action: 'Commit',
      explanation:
        'Lag drops with each commit, so a healthy group has a sawtooth lag chart. A lag that keeps growing is a better alarm signal than any single value.',
      act: async () => {
        await env.during('the commit', commit)
        return measureLag(env, offsets.length)
      },
    },
  ]
}

async function measureLag(env: LessonEnvironment, processed: number): Promise<Observation> {
  const found = (await env.k.admin.consumerGroups.lag(GROUP)).get(`${TOPIC}-0`)
  const lag = found?.lag ?? null
  return {
    answer: lag === null ? 'Unknown' : count(lag, 'record'),
    facts: [
      `High watermark: ${found?.end ?? 'unknown'}`,
      `Committed offset: ${found?.committed?.offset ?? 'none'}`,
      `The consumer has processed ${count(processed, 'record')}.`,
    ],
  }
}
