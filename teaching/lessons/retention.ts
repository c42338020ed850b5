import { count, defineLesson, list } from './index.ts'

const TOPIC = 'clicks'
const PARTITION = { topic: TOPIC, partition: 0 }
const VIEW = ['flow', TOPIC] as const
const GROUP = 'reports'
const WAIT_MS = 8000

export const retentionLesson = defineLesson({
  name: 'retention',
  title: 'Retention',
  summary: 'When records are deleted, and where a slow consumer continues',
  settings: {
    topic: { 'retention.ms': ['4000', '604800000'] },
    consumer: { 'group.id': GROUP, 'auto.offset.reset': 'earliest' },
  },
  async prepare(env, settings) {
    await env.createTopic(TOPIC, { replicas: 1, configs: settings.topic })
    const producer = env.client('website').producer()
    const retentionMs = Number(settings.topic['retention.ms'])
    const period = retentionMs < WAIT_MS ? '4 seconds' : '7 days, which is the default'
    return [
      {
        context: `Here \`retention.ms\` is ${period}. The website will send four clicks. The group \`reports\` has committed offset 1 and has no running consumer, so three clicks stay unread.`,
        question: 'How many records remain after 8 seconds?',
        choices: ['0 records', '3 records', '4 records'],
        action: 'Send, then wait',
        view: VIEW,
        explanation:
          'Retention depends on age or size, not on whether anyone has read a record. A broker deletes a whole segment when its newest record has expired, and moves the log start offset past it.',
        act: async () => {
          const pages = ['home', 'shop', 'cart', 'pay']
          await env.send(
            producer,
            TOPIC,
            pages.map((value) => ({ key: 'alice', value })),
          )
          await env.admin.groups.alterOffsets(GROUP, [{ ...PARTITION, offset: 1 }])
          await env.during('8 seconds to pass', () => env.sleep(WAIT_MS))
          const { log } = await env.partition(TOPIC)
          return {
            answer: count(
              (await env.read(TOPIC, 'read_committed', { isShown: false })).length,
              'record',
            ),
            facts: [`Log start offset: ${log.start}`, `Log end offset: ${log.end}`],
          }
        },
      },
      {
        context:
          'A consumer of `reports` will start and ask for its committed offset, 1. Then the website sends one more click.',
        question: 'Which offset does the consumer receive first?',
        choices: ['Offset 0', 'Offset 1', 'Offset 4'],
        action: 'Start the consumer, then send',
        view: VIEW,
        explanation:
          'Offsets are never reused, even when the log is empty. If a committed offset has been deleted, the broker responds with `OFFSET_OUT_OF_RANGE`, and the consumer moves on according to `auto.offset.reset`. The application gets no error and misses those records.',
        act: async () => {
          const { consumer, records } = env.client('reporter').consume(TOPIC, settings.consumer)
          await env.until(
            'the consumer to reach the end of the log',
            () => consumer.assignment().length > 0 && consumer.currentLag(PARTITION) === 0,
          )
          await env.step('The website sends one more click')
          await env.send(producer, TOPIC, [{ key: 'bob', value: 'help' }])
          await env.until('the consumer to receive it', () => records.at(-1)?.value === 'help')
          return {
            answer: `Offset ${records[0]?.offset}`,
            facts: [`Received offsets: ${list(records.map(({ offset }) => offset))}`],
          }
        },
      },
    ]
  },
})
