import { keyed } from './api/records.ts'
import { count, defineLesson, list, type Observation } from './index.ts'

const TOPIC = 'payments'

export const transactionsLesson = defineLesson({
  name: 'transactions',
  title: 'Transactions',
  summary: 'How the last stable offset holds back read_committed consumers',
  settings: {
    audit: {
      'isolation.level': ['read_committed', 'read_uncommitted'],
      'auto.offset.reset': 'earliest',
    },
    // The longest timeout that brokers allow, because the transaction stays open between rounds.
    checkout: { 'transactional.id': 'checkout', 'transaction.timeout.ms': '900000' },
  },
  async prepare(env, settings) {
    await env.createTopic(TOPIC, { replicas: 1 })
    const till = env.client('till').producer()
    const checkout = env.client('checkout').producer(settings.checkout)
    const audit = env.client('audit').consume(TOPIC, settings.audit)
    await Promise.all([
      env.send(till, TOPIC, keyed('cash', 1, 1, '$10')),
      env.during('the producer to start', () => checkout.initTransactions()),
      checkout.partitionsFor(TOPIC),
    ])
    await env.caughtUp(audit)
    const isolation = `\`isolation.level=${settings.audit['isolation.level']}\``
    const prompt = {
      question: 'How many records has `audit` received in total afterwards?',
      choices: ['1 record', '2 records', '4 records'],
      view: ['flow', TOPIC],
    } as const
    const observe = async (): Promise<Observation> => {
      await env.caughtUp(audit)
      const { log } = await env.partition(TOPIC)
      return {
        answer: count(audit.records.length, 'record'),
        facts: [
          `The last stable offset is ${log.lastStable}, and the high watermark is ${log.highWatermark}.`,
          `\`audit\` has received ${list(audit.records.map(({ key }) => key))}`,
        ],
      }
    }
    return [
      {
        ...prompt,
        context: `The consumer \`audit\` has ${isolation}, and has received \`cash-1\`. \`checkout\` will add two records in a transaction that stays open, and then \`till\` adds the ordinary record \`cash-2\`.`,
        action: 'Send three records',
        explanation:
          'A `read_committed` consumer stops at the last stable offset to keep records in order, so an open transaction also delays the records of other producers. A `read_uncommitted` consumer, which is the default, reads up to the high watermark.',
        act: async () => {
          checkout.beginTransaction()
          await env.send(checkout, TOPIC, keyed('txn', 1, 2, '$10'))
          await env.step('The transaction stays open, and till sends cash-2')
          await env.send(till, TOPIC, keyed('cash', 2, 2, '$10'))
          return observe()
        },
      },
      {
        ...prompt,
        context: '`checkout` will now abort the transaction.',
        action: 'Abort the transaction',
        explanation:
          'An abort deletes nothing. The coordinator appends a marker, which takes one offset, and the last stable offset moves on. A `read_committed` consumer fetches the aborted records and discards them, but a `read_uncommitted` consumer processes them like any others.',
        act: async () => {
          // This also succeeds if the coordinator has aborted the transaction after its timeout.
          await env.during('the abort', () => checkout.abortTransaction())
          await env.partition(TOPIC, 'the abort marker', ({ log }) => log.lastStable === log.end)
          return observe()
        },
      },
    ]
  },
})
