import type { Producer } from '../../src/client/index.ts'
import { keyed } from './api/records.ts'
import {
  count,
  defineLesson,
  list,
  type LessonEnvironment,
  type LessonFault,
  type Observation,
} from './index.ts'

const TOPIC = 'orders'
const ACCEPTED = 'The write succeeds'
const TIMED_OUT = 'The write times out'
const REJECTED = 'The leader rejects the write'
const ANSWERS: Readonly<Record<string, string>> = {
  REQUEST_TIMED_OUT: TIMED_OUT,
  TIMEOUT: TIMED_OUT,
  NOT_ENOUGH_REPLICAS: REJECTED,
}

export const isrLesson = defineLesson({
  name: 'isr',
  title: 'In-sync replicas',
  summary: 'How the ISR shrinks, and when min.insync.replicas rejects writes',
  settings: {
    topic: { 'min.insync.replicas': ['2', '1', '3'] },
    shop: { acks: ['all', '1'], retries: '0', 'request.timeout.ms': '10000' },
    'hasty-shop': { acks: '1' },
  },
  async prepare(env, settings) {
    const { replicas } = await env.createTopic(TOPIC, { configs: settings.topic })
    const victim = replicas[1] ?? -1
    const shop = env.client('shop').producer(settings.shop)
    const hasty = env.client('hasty-shop').producer(settings['hasty-shop'])
    await Promise.all([env.send(shop, TOPIC, keyed('ord', 1, 2)), hasty.partitionsFor(TOPIC)])
    await env.replicated(TOPIC)
    const prompt = {
      question: `What then happens to a write with \`acks=${settings.shop.acks}\`?`,
      choices: [ACCEPTED, TIMED_OUT, REJECTED],
      view: ['flow', TOPIC],
    } as const
    const write = (key: string): Promise<Observation> => observeWrite(env, shop, key)
    let stall: LessonFault | undefined
    return [
      {
        ...prompt,
        context: `This topic has three in-sync replicas (ISR) and \`min.insync.replicas=${settings.topic['min.insync.replicas']}\`. Broker ${victim} will crash and leave the ISR.`,
        action: `Kill broker ${victim} and send`,
        explanation:
          'The controller fences a broker whose heartbeats stop, which removes it from the ISR. `acks=all` waits only for the current ISR, which must have `min.insync.replicas` members. Three replicas tolerate one failure with a minimum of two, and none with a minimum of three.',
        act: async () => {
          await env.kill(victim)
          const what = `broker ${victim} to leave the ISR`
          await env.partition(TOPIC, what, ({ isr }) => !isr.includes(victim))
          return write('ord-3')
        },
      },
      {
        ...prompt,
        context:
          'A follower also leaves the ISR if it is behind for `replica.lag.time.max.ms`, here 6 seconds. The last follower will stall and miss a record, until the leader is alone in the ISR.',
        action: 'Stall the follower and send',
        explanation:
          'While the ISR is smaller than `min.insync.replicas`, the leader rejects `acks=all` writes without appending them. Kafka gives up availability rather than acknowledge a record that too few brokers have. With `acks=1`, or a minimum of one, the leader acknowledges a record that only it has.',
        act: async () => {
          stall = await env.stallFollowers(TOPIC, 'The remaining follower stalls')
          // A follower that has every record counts as in sync, even if it does not fetch.
          await env.send(hasty, TOPIC, [{ key: 'hasty', value: 'order' }])
          await env.partition(TOPIC, 'the follower to leave the ISR', ({ isr }) => isr.length === 1)
          return write('ord-4')
        },
      },
      {
        context: `Broker ${victim} will start again, and the stalled follower will resume.`,
        question: 'How many replicas end up in the ISR, without help from an operator?',
        choices: ['1 replica', '2 replicas', '3 replicas'],
        action: 'Repair both followers',
        view: ['flow', TOPIC],
        explanation:
          'A follower fetches the records that it missed. When it has caught up, the leader asks the controller to add it to the ISR again.',
        act: async () => {
          stall?.remove()
          await env.start(victim)
          const { isr } = await env.replicated(TOPIC)
          const { facts } = await write('ord-5')
          return { answer: count(isr.length, 'replica'), facts }
        },
      },
    ]
  },
})

async function observeWrite(
  env: LessonEnvironment,
  shop: Producer,
  key: string,
): Promise<Observation> {
  await env.step(`shop sends ${key}`)
  const error = await env.trySend(shop, TOPIC, { key, value: 'order' })
  // A follower learns the new high watermark only from its next Fetch response.
  const { isr, log } = await env.partition(TOPIC, 'the followers to catch up', (now) =>
    [...now.logs].every(
      ([id, { end, highWatermark }]) =>
        !now.isr.includes(id) || (end === now.log.end && highWatermark === now.log.highWatermark),
    ),
  )
  return {
    answer: error === null ? ACCEPTED : (ANSWERS[error] ?? `The write fails with ${error}`),
    facts: [
      `The ISR is [${list(isr)}].`,
      `Write of \`${key}\` with \`acks=${shop.config.string('acks')}\`: ${error ?? 'success'}`,
      `The leader has ${count(log.end, 'record')}.`,
    ],
  }
}
