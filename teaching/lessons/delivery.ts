import type { Consumer, IsolationLevel, Producer } from '../../src/client/index.ts'
import { keyed } from './api/records.ts'
import {
  count,
  defineLesson,
  list,
  type Configs,
  type LessonEnvironment,
  type LessonRecord,
  type Observation,
  type Round,
} from './index.ts'

const INPUT = 'payments'
const OUTPUT = 'receipts'
const GROUP = 'billing'
const PAYMENTS = keyed('pay', 1, 3, '$10')
const FATAL_PAYMENT = 'pay-2'
const FIRST = 'app-1'
const SECOND = 'app-2'

type Guarantee = 'at-most-once' | 'at-least-once' | 'exactly-once'

interface Application {
  readonly guarantee: Guarantee
  readonly consumerConfigs: Configs
  readonly producerConfigs: Configs
}

export const deliveryLesson = defineLesson({
  name: 'delivery',
  title: 'Delivery guarantees',
  summary: 'At most once, at least once and exactly once across a crash',
  settings: {
    'receipt reader': { 'isolation.level': ['read_committed', 'read_uncommitted'] },
    apps: { 'group.id': GROUP, 'enable.auto.commit': 'false', 'auto.offset.reset': 'earliest' },
    'apps in round 3': { 'transactional.id': 'billing' },
  },
  async prepare(env, settings) {
    await env.createTopic(INPUT, { replicas: 1 })
    await env.createTopic(OUTPUT, { replicas: 1 })
    await env.send(env.client('till').producer(), INPUT, PAYMENTS)
    const isolation = settings['receipt reader']['isolation.level']
    const round = (guarantee: Guarantee, context: string, explanation: string): Round => ({
      context,
      explanation,
      question: `How many receipts does \`${FATAL_PAYMENT}\` get?`,
      choices: ['0 receipts', '1 receipt', '2 receipts'],
      action: 'Run, crash and restart',
      view: ['flow'],
      act: async () => {
        if (guarantee !== 'at-most-once') await startOver(env)
        const producerConfigs = guarantee === 'exactly-once' ? settings['apps in round 3'] : {}
        const app = { guarantee, consumerConfigs: settings.apps, producerConfigs }
        return countReceipts(env, isolation, await runWithCrash(env, app))
      },
    })
    return [
      round(
        'at-most-once',
        'An application reads the three records of `payments`. For each, it first commits the offset and then writes a record to `receipts`. At `pay-2`, the instance `app-1` crashes between the two steps, and `app-2` takes over.',
        'This is at-most-once delivery. The new instance resumes at the committed offset, so a record that was committed but not processed is skipped.',
      ),
      round(
        'at-least-once',
        'The application will start over with an empty `receipts` topic, and swap the steps: it first writes the receipt and then commits the offset. Again `app-1` crashes between them at `pay-2`.',
        'This is at-least-once delivery. The new instance repeats every record that was processed but not committed. Nothing is lost, but the processing must tolerate duplicates.',
      ),
      round(
        'exactly-once',
        `The application will start over once more, and write each receipt and its offset in one transaction. At \`pay-2\`, \`app-1\` crashes before the commit. The receipts are read with \`${isolation}\`.`,
        'The new instance uses the same transactional ID, which aborts the open transaction. A `read_committed` consumer skips the aborted receipt, which makes this exactly-once processing; a `read_uncommitted` consumer still sees it. The guarantee covers Kafka topics, not side effects such as sending an email.',
      ),
    ]
  },
})

async function startOver(env: LessonEnvironment): Promise<void> {
  await env.during('the previous run to be removed', async () => {
    await env.client(SECOND).stop()
    await env.admin.groups.delete(GROUP)
    await env.createTopic(OUTPUT, { replicas: 1 })
  })
}

/** Returns the payments that the second instance processed. */
async function runWithCrash(env: LessonEnvironment, app: Application): Promise<readonly string[]> {
  const first = env.client(FIRST)
  await startInstance(env, FIRST, app)
  await env.until(`the crash at ${FATAL_PAYMENT}`, () => !first.isRunning)
  await env.step(`${SECOND} takes over`)
  // Removing the members saves the student the wait for the session timeout.
  for (const { memberId } of (await env.admin.groups.describe(GROUP)).members) {
    await env.admin.groups.removeMember(GROUP, memberId, 'the consumer was killed')
  }
  const processed = await startInstance(env, SECOND, app)
  await env.until('the last receipt', () => processed.at(-1) === PAYMENTS.at(-1)?.key)
  await env.partition(OUTPUT, 'the last receipt', ({ log }) => log.lastStable === log.end)
  return processed
}

async function countReceipts(
  env: LessonEnvironment,
  isolation: IsolationLevel,
  resumed: readonly string[],
): Promise<Observation> {
  const [committed, written] = await Promise.all([
    env.read(OUTPUT, 'read_committed', { isShown: isolation === 'read_committed' }),
    env.read(OUTPUT, 'read_uncommitted', { isShown: isolation === 'read_uncommitted' }),
  ])
  const receipts = (isolation === 'read_committed' ? committed : written).map(({ key }) => key)
  const aborted = written.length - committed.length
  return {
    answer: count(receipts.filter((key) => key === FATAL_PAYMENT).length, 'receipt'),
    facts: [
      `\`${SECOND}\` resumed at \`${resumed[0]}\`.`,
      `Receipts read with \`${isolation}\`: ${list(receipts)}`,
      ...(aborted > 0 ? [`The log holds ${count(aborted, 'aborted receipt')}.`] : []),
    ],
  }
}

/** Returns a growing list of the finished payments. The first instance crashes halfway through one. */
async function startInstance(
  env: LessonEnvironment,
  name: string,
  { guarantee, consumerConfigs, producerConfigs }: Application,
): Promise<readonly string[]> {
  const client = env.client(name)
  const producer = client.producer(producerConfigs)
  if (guarantee === 'exactly-once') {
    await env.during(`${name} to start`, () => producer.initTransactions())
  }
  const processed: string[] = []
  const onRecord = async (payment: LessonRecord, consumer: Consumer): Promise<void> => {
    const finish = await beginPayment(guarantee, consumer, producer, payment)
    if (name === FIRST && payment.key === FATAL_PAYMENT) {
      await env.step(`${name} is halfway through ${FATAL_PAYMENT}`)
      return client.kill()
    }
    await finish()
    processed.push(String(payment.key))
  }
  client.consume(INPUT, consumerConfigs, { onRecord })
  return processed
}

/** Performs the first step of processing a payment, and returns the second. */
async function beginPayment(
  guarantee: Guarantee,
  consumer: Consumer,
  producer: Producer,
  { key, partition, offset }: LessonRecord,
): Promise<() => Promise<unknown>> {
  const offsets = [{ topic: INPUT, partition, offset: offset + 1 }]
  const commit = (): Promise<void> => consumer.commitSync(offsets)
  const write = (): Promise<unknown> => producer.send({ topic: OUTPUT, key, value: 'paid' })
  switch (guarantee) {
    case 'at-most-once':
      await commit()
      return write
    case 'at-least-once':
      await write()
      return commit
    case 'exactly-once':
      producer.beginTransaction()
      await write()
      await producer.sendOffsetsToTransaction(offsets, consumer.groupMetadata())
      return () => producer.commitTransaction()
  }
}
