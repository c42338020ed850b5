import type { Consumer, KafkaMessage, Producer } from 'kafkajs'
import type { Observation } from '../observer/model/lesson-state.ts'
import { evictMembers } from './runner/cleanup.ts'
import type { Round } from './runner/lesson.ts'
import { count, list, numbered } from './api/phrases.ts'
import type { LessonEnvironment } from './runner/environment.ts'

const INPUT = 'payments'
const FATAL_PAYMENT = 'payment-3'

/** Names the consumer group and its topic of receipts. */
type Guarantee = 'at-most-once' | 'at-least-once' | 'exactly-once'

interface Application {
  readonly guarantee: Guarantee
  readonly consumer: Consumer
  readonly producer: Producer
}

export async function prepare(env: LessonEnvironment): Promise<readonly Round[]> {
  await env.createTopic(INPUT)
  await env.produce(INPUT, numbered('payment', 1, 5))
  const round = (guarantee: Guarantee, context: string, explanation: string): Round => ({
    context,
    explanation,
    question: `How many receipts does \`${FATAL_PAYMENT}\` get?`,
    choices: ['0 receipts', '1 receipt', '2 receipts'],
    action: 'Run, crash and restart',
    view: ['topics', INPUT],
    resultView: ['topics', guarantee],
    act: () => runWithCrash(env, guarantee),
  })
  return [
    round(
      'at-most-once',
      'An application reads five payments. For each, it first commits the offset and then writes a receipt to another topic. At `payment-3` it crashes between the two steps, and a new instance takes over.',
      'This is at-most-once delivery. The new instance resumes after the committed offset, so a record that was committed but not processed is skipped.',
    ),
    round(
      'at-least-once',
      'The second application swaps the steps: it first writes the receipt and then commits the offset. It also crashes between them at `payment-3`.',
      'This is at-least-once delivery. The new instance repeats every record that was processed but not committed. Nothing is lost, but the processing must tolerate duplicates.',
    ),
    round(
      'exactly-once',
      'The third application writes the receipt and the offset in one transaction. At `payment-3` it crashes before the commit. Receipts are read with `read_committed`.',
      'This is exactly-once processing. The new instance uses the same transactional ID, which aborts the open transaction, so the first receipt does not count. The guarantee covers Kafka topics, not side effects such as sending an email.',
    ),
  ]
}

async function runWithCrash(env: LessonEnvironment, guarantee: Guarantee): Promise<Observation> {
  await env.createTopic(guarantee)
  let hasCrashed = false
  await startInstance(env, guarantee, () => (hasCrashed = true))
  await env.until(`the crash at ${FATAL_PAYMENT}`, () => hasCrashed)
  await evictMembers(env.k, guarantee)
  const resumed = await startInstance(env, guarantee, null)
  await env.caughtUp(guarantee, INPUT)
  await env.until('the last receipt', () => resumed.isIdle)
  await env.partition(guarantee, 'the last receipt', ({ log }) => log.lastStable === log.end)
  const receipts = (await env.k.read(guarantee)).map(({ key }) => key)
  const written = await env.k.read(guarantee, { isolation: 'read_uncommitted' })
  const aborted = written.length - receipts.length
  return {
    answer: count(receipts.filter((key) => key === FATAL_PAYMENT).length, 'receipt'),
    facts: [
      `The new instance resumed at ${resumed.payments[0] ?? 'the end'}.`,
      `Receipts: ${list(receipts)}`,
      ...(aborted > 0 ? [`The log also holds ${count(aborted, 'aborted receipt')}.`] : []),
    ],
  }
}

/** With `onCrash`, the instance is killed halfway through the fatal payment. */
async function startInstance(
  env: LessonEnvironment,
  guarantee: Guarantee,
  onCrash: (() => void) | null,
): Promise<{ readonly payments: readonly string[]; readonly isIdle: boolean }> {
  const client = env.client(onCrash === null ? 'new-instance' : 'first-instance')
  const instance = { payments: [] as string[], isIdle: true }
  await env.during('the application to start', async () => {
    const isTransactional = guarantee === 'exactly-once'
    const producer = await client.producer(isTransactional ? { transactionalId: 'receipts' } : {})
    const onRecord = async (record: KafkaMessage, consumer: Consumer): Promise<void> => {
      instance.isIdle = false
      instance.payments.push(String(record.value))
      const finish = await beginPayment({ guarantee, consumer, producer }, record)
      if (onCrash !== null && String(record.value) === FATAL_PAYMENT) {
        client.kill()
        onCrash()
        // A crashed process never returns to kafkajs.
        await new Promise(() => undefined)
      }
      await finish()
      instance.isIdle = true
    }
    await client.consumer({ group: guarantee, topic: INPUT, autoCommit: false, onRecord })
  })
  return instance
}

/** Performs the first step of processing a payment, and returns the second. */
async function beginPayment(
  { guarantee, consumer, producer }: Application,
  { value, offset }: KafkaMessage,
): Promise<() => Promise<unknown>> {
  const receipt = { topic: guarantee, messages: [{ key: value, value: 'receipt' }] }
  const next = { partition: 0, offset: String(Number(offset) + 1) }
  const commit = (): Promise<void> => consumer.commitOffsets([{ topic: INPUT, ...next }])
  switch (guarantee) {
    case 'at-most-once':
      await commit()
      return () => producer.send(receipt)
    case 'at-least-once':
      await producer.send(receipt)
      return commit
    case 'exactly-once': {
      const transaction = await producer.transaction()
      await transaction.send(receipt)
      const topics = [{ topic: INPUT, partitions: [next] }]
      await transaction.sendOffsets({ consumerGroupId: guarantee, topics })
      return () => transaction.commit()
    }
  }
}
