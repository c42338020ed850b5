import type { Transaction } from 'kafkajs'
import type { Observation } from '../observer/model/lesson-state.ts'
import type { Round } from './runner/lesson.ts'
import { count, list, numbered } from './api/phrases.ts'
import type { LessonEnvironment } from './runner/environment.ts'

const TOPIC = 'payments'
/** The default `transaction.max.timeout.ms`, because the transaction stays open between rounds. */
const TRANSACTION_TIMEOUT_MS = 900_000
const VISIBLE = {
  question: 'How many records can a `read_committed` consumer read?',
  choices: ['1 record', '2 records', '4 records'],
  view: ['cluster', TOPIC],
} as const

export async function prepare(env: LessonEnvironment): Promise<readonly Round[]> {
  await env.createTopic(TOPIC)
  await env.produce(TOPIC, ['plain-1'])
  const producer = await env.client('checkout').producer({
    transactionalId: 'checkout',
    transactionTimeout: TRANSACTION_TIMEOUT_MS,
  })
  let transaction: Transaction | undefined
  return [
    {
      ...VISIBLE,
      context:
        'The records of a transaction become visible together or not at all. The topic has one ordinary record. A transaction will add two records and stay open, and then another producer adds a second ordinary record.',
      action: 'Send three records',
      explanation:
        'The last stable offset is the first offset of the oldest open transaction. A `read_committed` consumer stops there to keep records in order, so an open transaction also delays the records of other producers.',
      act: async () => {
        await env.during('the transactional records to be acknowledged', async () => {
          transaction = await producer.transaction()
          const messages = numbered('transactional', 1, 2).map((value) => ({ value }))
          await transaction.send({ topic: TOPIC, messages })
        })
        await env.produce(TOPIC, ['plain-2'])
        await env.partition(
          TOPIC,
          'the records to be replicated',
          ({ log }) => log.highWatermark === log.end && log.end >= 4,
        )
        return compareIsolationLevels(env)
      },
    },
    {
      ...VISIBLE,
      context: 'The producer will now abort the transaction.',
      action: 'Abort the transaction',
      explanation:
        'An abort deletes nothing. The coordinator appends a marker, which takes one offset, and the last stable offset moves on. A `read_committed` consumer skips the aborted records, but a `read_uncommitted` consumer receives them.',
      act: async () => {
        await env.during('the abort', async () => transaction?.abort())
        await env.partition(TOPIC, 'the abort marker', ({ log }) => log.lastStable === log.end)
        return compareIsolationLevels(env)
      },
    },
  ]
}

async function compareIsolationLevels(env: LessonEnvironment): Promise<Observation> {
  const { log } = await env.partition(TOPIC)
  const committed = await env.k.read(TOPIC, { isolation: 'read_committed' })
  const all = await env.k.read(TOPIC, { isolation: 'read_uncommitted' })
  return {
    answer: count(committed.length, 'record'),
    facts: [
      `The last stable offset is ${log.lastStable}, and the high watermark is ${log.highWatermark}.`,
      `\`read_committed\`: ${list(committed.map(({ value }) => value))}`,
      `\`read_uncommitted\`: ${list(all.map(({ value }) => value))}`,
    ],
  }
}
