import { defineLesson, list, type LessonEnvironment, type LessonRecord } from './index.ts'

const TOPIC = 'addresses'
const ADDRESSES = [
  { key: 'alice', value: 'Oslo' },
  { key: 'carol', value: 'Cairo' },
  { key: 'bob', value: 'Lima' },
  { key: 'alice', value: 'Rome' },
  { key: 'bob', value: 'Delhi' },
  { key: 'alice', value: 'Tokyo' },
]
const NOTHING = 'Nothing'
const TOMBSTONE = 'Only the tombstone'
const ADDRESS = 'The tombstone and at least one address'

export const compactionLesson = defineLesson({
  name: 'compaction',
  title: 'Log compaction',
  summary: 'The latest value of each key, offset gaps and tombstones',
  settings: {
    topic: {
      'min.compaction.lag.ms': ['0', '86400000'],
      'cleanup.policy': 'compact',
      // With this ratio, the background cleaner does not compact the log ahead of the student.
      'min.cleanable.dirty.ratio': '1',
    },
  },
  async prepare(env, settings) {
    await env.createTopic(TOPIC, { replicas: 1, configs: settings.topic })
    const shop = env.client('shop').producer()
    await env.send(shop, TOPIC, ADDRESSES)
    return [
      {
        context: `This topic holds six addresses of three customers at the offsets 0 to 5. It has \`cleanup.policy=compact\` and \`min.compaction.lag.ms=${settings.topic['min.compaction.lag.ms']}\`.`,
        question: 'Which offsets remain after compaction?',
        choices: ['0, 1, 2', '1, 4, 5', '3, 4, 5', '0, 1, 2, 3, 4, 5'],
        action: 'Compact the log',
        view: ['flow', TOPIC],
        explanation:
          'Compaction keeps the latest record of each key and never renumbers records, so committed offsets stay valid. It skips records that are younger than `min.compaction.lag.ms`. Normally it runs in the background, and consumers see the older values until then.',
        act: async () => {
          const records = await compact(env)
          return { answer: list(records.map(({ offset }) => offset)), facts: records.map(describe) }
        },
      },
      {
        context: '`shop` will send a tombstone for `bob`, and then the log is compacted again.',
        question: 'What remains of `bob`?',
        choices: [NOTHING, TOMBSTONE, ADDRESS],
        action: 'Delete bob and compact',
        view: ['flow', TOPIC],
        explanation:
          'Once it is older than `min.compaction.lag.ms`, a tombstone replaces the older values like any other record. It stays for `delete.retention.ms`, one day by default, so that consumers can see the deletion. A later compaction removes it.',
        act: async () => {
          await env.send(shop, TOPIC, [{ key: 'bob', value: null }])
          const records = await compact(env)
          const own = records.filter(({ key }) => key === 'bob')
          const remains = own.every(({ value }) => value === null) ? TOMBSTONE : ADDRESS
          return { answer: own.length === 0 ? NOTHING : remains, facts: records.map(describe) }
        },
      },
    ]
  },
})

async function compact(env: LessonEnvironment): Promise<readonly LessonRecord[]> {
  await env.step('The log cleaner runs')
  await env.compact()
  return env.read(TOPIC)
}

function describe({ offset, key, value }: LessonRecord): string {
  return `Offset ${offset}: ${key} = ${value ?? 'null (tombstone)'}`
}
