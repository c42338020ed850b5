import type { Observation } from '../observer/model/lesson-state.ts'
import type { Fault } from '../fixture/index.ts'
import { trySend } from '../launch/app-client.ts'
import type { Round } from './runner/lesson.ts'
import { count, list, numbered } from './api/phrases.ts'
import { replicated, stallFollowers, startBroker } from './runner/replication.ts'
import type { LessonEnvironment } from './runner/environment.ts'

const TOPIC = 'orders'
const CRASHING_BROKER = 3
const ACCEPTED = 'The write succeeds'
const TIMED_OUT = 'The write times out'
const REJECTED = 'The leader rejects the write'
const ANSWERS: Readonly<Record<string, string>> = {
  REQUEST_TIMED_OUT: TIMED_OUT,
  NOT_ENOUGH_REPLICAS: REJECTED,
}
const WRITE = {
  question: 'What then happens to a write with `acks=all`?',
  choices: [ACCEPTED, TIMED_OUT, REJECTED],
  view: ['cluster', TOPIC],
} as const

export async function prepare(env: LessonEnvironment): Promise<readonly Round[]> {
  await env.createTopic(TOPIC, { configs: { 'min.insync.replicas': '2' } })
  await env.produce(TOPIC, numbered('order', 1, 3))
  let stall: Fault | undefined
  return [
    {
      ...WRITE,
      context:
        'The in-sync replicas (ISR) are the leader and the followers that keep up with it. This topic has three replicas and `min.insync.replicas=2`. Broker 3 will crash and leave the ISR.',
      action: 'Kill broker 3 and send',
      explanation:
        '`acks=all` waits for the current ISR, not for every replica. The controller removes a broker from the ISR when its heartbeats stop, so three replicas with a minimum of two tolerate one failure.',
      act: async () => {
        await env.k.broker(CRASHING_BROKER).kill()
        const what = `broker ${CRASHING_BROKER} to leave the ISR`
        await env.partition(TOPIC, what, ({ isr }) => !isr.includes(CRASHING_BROKER))
        return write(env)
      },
    },
    {
      ...WRITE,
      context:
        'A running follower also leaves the ISR if it falls behind for `replica.lag.time.max.ms`, which is 6 seconds here. The remaining follower will stall and miss an `acks=1` record, until the leader is alone in the ISR.',
      action: 'Stall the follower and send',
      explanation:
        'While the ISR is smaller than `min.insync.replicas`, the leader rejects `acks=all` writes without appending them. Kafka gives up availability rather than acknowledge a record that only one broker has.',
      act: async () => {
        stall = await stallFollowers(env, await env.partition(TOPIC))
        // A follower that has every record counts as in sync, even if it does not fetch.
        const producer = await env.client('hasty-shop').producer()
        await producer.send({ topic: TOPIC, acks: 1, messages: [{ value: 'unreplicated' }] })
        await env.partition(TOPIC, 'the follower to leave the ISR', ({ isr }) => isr.length === 1)
        return write(env)
      },
    },
    {
      context: 'Broker 3 will start again, and the stalled follower will resume.',
      question: 'How many replicas end up in the ISR, without help from an operator?',
      choices: ['1 replica', '2 replicas', '3 replicas'],
      action: 'Repair both followers',
      view: ['cluster', TOPIC],
      explanation:
        'A follower fetches the records that it missed. When it has caught up, the leader asks the controller to add it to the ISR again.',
      act: async () => {
        stall?.remove()
        await startBroker(env, CRASHING_BROKER)
        const { isr } = await replicated(env, TOPIC)
        return { answer: count(isr.length, 'replica'), facts: (await write(env)).facts }
      },
    },
  ]
}

async function write(env: LessonEnvironment): Promise<Observation> {
  const producer = await env.client('shop').producer({ retry: { retries: 0 } })
  const record = { topic: TOPIC, acks: -1, timeout: 10_000, messages: [{ value: 'order' }] }
  const error = await env.during('the response', () => trySend(producer, record))
  const { isr, log } = await env.partition(TOPIC)
  return {
    answer: error === null ? ACCEPTED : (ANSWERS[error] ?? `The write fails with ${error}`),
    facts: [
      `The ISR is [${list(isr.toSorted((a, b) => a - b))}].`,
      `Write with \`acks=all\`: ${error ?? 'success'}`,
      `The leader has ${count(log.end, 'record')}.`,
    ],
  }
}
