import type { ReadRecord } from '../fixture/index.ts'
import type { Round } from './runner/lesson.ts'
import { list } from './api/phrases.ts'
import { replicated } from './runner/replication.ts'
import type { LessonEnvironment } from './runner/environment.ts'

const TOPIC = 'addresses'
const ADDRESSES = [
  ['alice', 'Oslo'],
  ['carol', 'Cairo'],
  ['bob', 'Lima'],
  ['alice', 'Rome'],
  ['bob', 'Delhi'],
  ['alice', 'Tokyo'],
] as const
const NOTHING = 'Nothing'
const TOMBSTONE = 'Only the tombstone'
const ADDRESS = 'His last address and the tombstone'

export async function prepare(env: LessonEnvironment): Promise<readonly Round[]> {
  // With this ratio, the background cleaner does not compact the log ahead of the viewer.
  const configs = { 'cleanup.policy': 'compact', 'min.cleanable.dirty.ratio': '1' }
  await env.createTopic(TOPIC, { configs })
  await env.produce(
    TOPIC,
    ADDRESSES.map(([key, value]) => ({ key, value })),
  )
  return [
    {
      context:
        'With `cleanup.policy=compact`, a topic works like a table: a newer record replaces an older one with the same key. This topic has six addresses of three customers, at the offsets 0 to 5.',
      question: 'Which offsets remain after compaction?',
      choices: ['0, 1, 2', '1, 4, 5', '3, 4, 5', '0, 1, 2, 3, 4, 5'],
      action: 'Compact the log',
      view: ['topics', TOPIC],
      explanation:
        'Compaction keeps the latest record of each key and never renumbers records, so committed offsets stay valid. Normally it runs in the background, and consumers see the older values until then.',
      act: async () => {
        const records = await compact(env)
        return { answer: list(records.map(({ offset }) => offset)), facts: records.map(describe) }
      },
    },
    {
      context:
        'To delete a key, a producer sends a tombstone: a record with a null value. Bob will get one, and then the log is compacted again.',
      question: 'What remains of bob?',
      choices: [NOTHING, TOMBSTONE, ADDRESS],
      action: 'Delete bob and compact',
      view: ['topics', TOPIC],
      explanation:
        'A tombstone replaces the older values like any other record. It stays for `delete.retention.ms`, one day by default, so that consumers can see the deletion. A later compaction removes it.',
      act: async () => {
        await env.produce(TOPIC, [{ key: 'bob', value: null }])
        const records = await compact(env)
        const own = records.filter(({ key }) => key === 'bob')
        const remains = own.every(({ value }) => value === null) ? TOMBSTONE : ADDRESS
        return { answer: own.length === 0 ? NOTHING : remains, facts: records.map(describe) }
      },
    },
  ]
}

async function compact(env: LessonEnvironment): Promise<readonly ReadRecord[]> {
  await replicated(env, TOPIC)
  await env.during('the compaction', () => env.k.compact())
  return env.k.read(TOPIC)
}

function describe({ offset, key, value }: ReadRecord): string {
  return `Offset ${offset}: ${key} = ${value ?? 'null (tombstone)'}`
}
