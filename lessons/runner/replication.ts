import type { Fault } from '../../fixture/index.ts'
import type { LedPartition, LessonEnvironment } from './environment.ts'

/** Withholds the leader's Fetch responses from its in-sync followers, until the fault is removed. */
export async function stallFollowers(
  env: LessonEnvironment,
  { topic, leader, isr }: LedPartition,
): Promise<Fault> {
  const followers = isr.filter((broker) => broker !== leader)
  const fault = env.k.fault({
    api: 'Fetch',
    from: 'brokers',
    broker: leader,
    clientId: new RegExp(`broker-[${followers.join('')}]-fetcher`),
    silence: true,
    times: Infinity,
    optional: true,
  })
  // A Fetch that arrived before the fault would still return new records. A follower that has
  // left the ISR meanwhile may never send another.
  await env.partition(topic, 'the followers to stall', (now) => fault.hits >= now.isr.length - 1)
  return fault
}

/** Does nothing if the viewer has already started the broker. */
export async function startBroker(env: LessonEnvironment, id: number): Promise<void> {
  if (env.k.broker(id).isRunning) return
  await env.during(`broker ${id} to start`, () => env.k.broker(id).start())
}

/** Waits until every running replica of partition 0 is in the ISR and has all records. */
export function replicated(env: LessonEnvironment, topic: string): Promise<LedPartition> {
  return env.partition(
    topic,
    'the followers to catch up',
    ({ replicas, isr, log }) =>
      log.highWatermark === log.end &&
      replicas.every(({ broker }) => isr.includes(broker) || !env.k.broker(broker).isResponsive),
  )
}
