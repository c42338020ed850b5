import { keyed } from './api/records.ts'
import {
  count,
  defineLesson,
  list,
  type Configs,
  type LessonEnvironment,
  type Observation,
  type RunningConsumer,
} from './index.ts'

const TOPIC = 'orders'
const OFFSETS_TOPIC = '__consumer_offsets'
/** In a record of the offsets topic, the key and the value each start with a 16-bit version. */
const VERSION_BYTES = 2

export const offsetsLesson = defineLesson({
  name: 'offsets',
  title: 'Committed offsets',
  summary: 'Independent groups, and their positions in __consumer_offsets',
  settings: {
    shipping: { 'auto.offset.reset': ['earliest', 'latest'], 'enable.auto.commit': 'false' },
    billing: { 'auto.offset.reset': 'earliest', 'enable.auto.commit': 'false' },
  },
  async prepare(env, settings) {
    await env.createTopic(TOPIC, { replicas: 1 })
    const shop = env.client('shop').producer()
    await env.send(shop, TOPIC, keyed('ord', 1, 4))
    const billing = await startConsumer(env, 'billing', settings.billing)
    return [
      {
        context:
          'The group `billing` has processed the offsets 0 to 3 of `orders`, and will now commit.',
        question: 'Which offset does the commit contain?',
        choices: ['Offset 0', 'Offset 3', 'Offset 4'],
        action: 'Commit',
        view: ['flow', TOPIC],
        explanation:
          'The committed offset is the next offset to read. The coordinator writes each commit as a record to the internal topic `__consumer_offsets`, so the position survives the loss of a consumer.',
        act: async () => {
          await env.during('the commit', () => billing.consumer.commitSync())
          return readLatestCommit(env, 'billing')
        },
      },
      {
        context: `\`billing\` has read all four records. A new group, \`shipping\`, will now subscribe with \`auto.offset.reset=${settings.shipping['auto.offset.reset']}\`, and then commit its position.`,
        question: 'How many records does `shipping` receive?',
        choices: ['0 records', '2 records', '4 records'],
        action: 'Start shipping',
        view: ['flow', TOPIC],
        explanation:
          'Reading does not remove records from a topic. Each group has its own position in each partition, so any number of groups can read the same records independently. A new group starts at the beginning with `earliest`, and at the end with `latest`, which is the default.',
        act: () => consumeAll(env, 'shipping', settings.shipping),
      },
      {
        context:
          'Both consumers will shut down. Two more orders arrive, and then only `billing` starts again.',
        question: 'How many records does `billing` receive?',
        choices: ['0 records', '2 records', '6 records'],
        action: 'Stop, send and restart billing',
        view: ['flow', TOPIC],
        explanation:
          'A consumer resumes at the committed offset of its group. `auto.offset.reset` applies only if there is no valid one. The position of `shipping` is unaffected, so that group is now behind.',
        act: async () => {
          await env.during('the consumers to shut down', () =>
            Promise.all(['billing-1', 'shipping-1'].map((name) => env.client(name).stop())),
          )
          await env.step('shop sends two more orders')
          await env.send(shop, TOPIC, keyed('ord', 5, 6))
          await env.step('billing-1 starts again')
          return consumeAll(env, 'billing', settings.billing)
        },
      },
    ]
  },
})

/** Resolves when the group's consumer has reached the end of the topic. */
async function startConsumer(
  env: LessonEnvironment,
  group: string,
  configs: Configs,
): Promise<RunningConsumer> {
  const running = env.client(`${group}-1`).consume(TOPIC, { ...configs, 'group.id': group })
  await env.caughtUp(running)
  return running
}

/** Starts a consumer, which commits at the end of the topic. */
async function consumeAll(
  env: LessonEnvironment,
  group: string,
  configs: Configs,
): Promise<Observation> {
  const running = await startConsumer(env, group, configs)
  await env.step(`${group}-1 commits its position`)
  await env.during('the commit', () => running.consumer.commitSync())
  const committed = (await env.admin.groups.offsets(group)).get(`${TOPIC}-0`)?.offset
  const offsets = running.records.map(({ offset }) => offset)
  return {
    answer: count(offsets.length, 'record'),
    facts: [
      `Offsets that \`${group}\` received: ${list(offsets)}`,
      `Its committed offset: ${committed ?? 'none'}`,
    ],
  }
}

async function readLatestCommit(env: LessonEnvironment, group: string): Promise<Observation> {
  const records = await env.read(OFFSETS_TOPIC, 'read_uncommitted')
  const key = Buffer.concat([encodeString(group), encodeString(TOPIC), Buffer.alloc(4)])
  const latest = records.findLast(({ keyBytes }) => keyBytes?.subarray(VERSION_BYTES).equals(key))
  const offset = latest?.valueBytes?.readBigInt64BE(VERSION_BYTES)
  if (latest === undefined || offset === undefined) return { answer: 'No offset', facts: [] }
  return {
    answer: `Offset ${offset}`,
    facts: [
      `The commit is record ${latest.offset} of \`${OFFSETS_TOPIC}-${latest.partition}\`.`,
      `Key: group ${group}, topic ${TOPIC}, partition 0`,
      `Value: offset ${offset}`,
    ],
  }
}

/** A protocol string: a 16-bit length and the text. */
function encodeString(text: string): Buffer {
  return Buffer.concat([Buffer.from([0, text.length]), Buffer.from(text)])
}
