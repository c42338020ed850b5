import type { Observation } from '../observer/model/lesson-state.ts'
import type { Round } from './runner/lesson.ts'
import { count, list, numbered } from './api/phrases.ts'
import type { LessonEnvironment } from './runner/environment.ts'

const TOPIC = 'orders'
const OFFSETS_TOPIC = '__consumer_offsets'
/** In a record of the offsets topic, the key and the value each start with a 16-bit version. */
const VERSION_BYTES = 2

export async function prepare(env: LessonEnvironment): Promise<readonly Round[]> {
  await env.createTopic(TOPIC)
  await env.produce(TOPIC, numbered('order', 1, 6))
  await consumeAll(env, 'billing')
  return [
    {
      context:
        'The group `billing` has read all six records of `orders`. A new group, `shipping`, will now subscribe with `auto.offset.reset=earliest`.',
      question: 'How many records does `shipping` receive?',
      choices: ['0 records', '3 records', '6 records'],
      action: 'Start shipping',
      view: ['groups', 'billing'],
      resultView: ['groups', 'shipping'],
      explanation:
        'Reading does not remove records from a topic. Each group has its own position in each partition, so any number of groups can read the same records independently.',
      act: () => consumeAll(env, 'shipping'),
    },
    {
      context:
        "A consumer saves its position by committing an offset. The group's coordinator writes each commit to the internal topic `__consumer_offsets`. `billing` has processed the offsets 0 to 5.",
      question: 'Which offset does the latest commit of `billing` contain?',
      choices: ['Offset 0', 'Offset 5', 'Offset 6'],
      action: 'Read __consumer_offsets',
      view: ['cluster', OFFSETS_TOPIC],
      explanation:
        'The committed offset is the next offset to read. Commits are ordinary replicated records whose key is the group, topic and partition, so they survive the loss of a consumer or a broker.',
      act: () => readLatestCommit(env, 'billing'),
    },
    {
      context:
        'Both consumers have shut down. Three more orders will arrive, and then only `billing` starts again.',
      question: 'How many records does `billing` receive?',
      choices: ['0 records', '3 records', '9 records'],
      action: 'Send, then restart billing',
      view: ['groups', 'billing'],
      explanation:
        'A consumer resumes at the committed offset of its group. `auto.offset.reset` applies only if there is no valid one. The position of `shipping` is unaffected, so that group now has a lag.',
      act: async () => {
        await env.produce(TOPIC, numbered('order', 7, 9))
        return consumeAll(env, 'billing')
      },
    },
  ]
}

/** Runs a consumer until it has committed the end of the topic. */
async function consumeAll(env: LessonEnvironment, group: string): Promise<Observation> {
  const { consumer, offsets } = await env.during(`${group} to join`, () =>
    env.client(`${group}-1`).consumer({ group, topic: TOPIC }),
  )
  const committed = await env.caughtUp(group, TOPIC)
  await consumer.disconnect()
  return {
    answer: count(offsets.length, 'record'),
    facts: [`${group} received the offsets ${list(offsets)}.`, `It committed offset ${committed}.`],
  }
}

async function readLatestCommit(env: LessonEnvironment, group: string): Promise<Observation> {
  const records = await env.k.read(OFFSETS_TOPIC, { isolation: 'read_uncommitted' })
  const key = Buffer.concat([encodeString(group), encodeString(TOPIC), Buffer.alloc(4)])
  const latest = records.findLast(({ keyBytes }) => keyBytes?.subarray(VERSION_BYTES).equals(key))
  const offset = latest?.bytes?.readBigInt64BE(VERSION_BYTES)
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
  return Buffer.concat([Buffer.of(0, text.length), Buffer.from(text)])
}
