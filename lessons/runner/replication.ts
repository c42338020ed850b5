import type { Fault } from '../../fixture/index.ts'
import type { LedPartition, Stage } from './stage.ts'

/** Withholds the leader's Fetch responses from its in-sync followers, until the fault is removed. */
export async function stallFollowers(
  stage: Stage,
  { topic, leader, isr }: LedPartition,
): Promise<Fault> {
  const followers = isr.filter((broker) => broker !== leader)
  const fault = stage.k.fault({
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
  await stage.partition(topic, 'the followers to stall', (now) => fault.hits >= now.isr.length - 1)
  return fault
}

/** Does nothing if the viewer has already started the broker. */
export async function startBroker(stage: Stage, id: number): Promise<void> {
  if (stage.k.broker(id).isRunning) return
  await stage.during(`broker ${id} to start`, () => stage.k.broker(id).start())
}

/** Waits until every running replica of partition 0 is in the ISR and has all records. */
export function replicated(stage: Stage, topic: string): Promise<LedPartition> {
  return stage.partition(
    topic,
    'the followers to catch up',
    ({ replicas, isr, log }) =>
      log.highWatermark === log.end &&
      replicas.every(({ broker }) => isr.includes(broker) || !stage.k.broker(broker).isResponsive),
  )
}
