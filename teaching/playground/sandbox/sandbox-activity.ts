import type { CounterOptions } from '../../ledger/record-counter.ts'
import type { Action, ActivityState } from '../../model/playground.ts'
import type { ConsumerSettings, ProducerSettings } from '../../model/sandbox.ts'
import { activeController, type NewTopic } from '../../../scenarios/simulator/index.ts'
import type { Activity, ActivityStage } from '../activity.ts'
import { startStage } from '../stage.ts'
import type { SandboxProducer } from './sandbox-producer.ts'
import { topicPlan } from './sandbox-topics.ts'
import { Sandbox } from './sandbox.ts'

export const TOPIC = 'orders'
const GROUP = 'billing'

const POLL_MS = 100
const PROPERTIES = {
  // Only closed segments are compacted or deleted, so short ones bound a long run's memory use.
  'log.roll.ms': '20000',
  'log.cleaner.dedupe.buffer.size': '1048576',
  'metadata.log.segment.ms': '60000',
  'metadata.log.max.snapshot.interval.ms': '60000',
  'metadata.max.retention.ms': '60000',
  // Groups wait long enough for the slow network, and for the slowest processing.
  'group.consumer.heartbeat.interval.ms': '1000',
  'group.consumer.session.timeout.ms': '6000',
  'group.share.heartbeat.interval.ms': '1000',
  'group.share.session.timeout.ms': '6000',
  'group.share.record.lock.duration.ms': '15000',
  // Leaders move only when the viewer causes it.
  'auto.leader.rebalance.enable': 'false',
}

export interface SandboxStart extends CounterOptions {
  readonly topic?: NewTopic
  readonly producer?: Partial<ProducerSettings>
  readonly consumer?: Partial<ConsumerSettings>
}

/** Three brokers, a topic, a producer and a group. It is ready once a record has been processed. */
export class SandboxActivity implements Activity {
  readonly stage: ActivityStage
  readonly sandbox: Sandbox
  /** The first producer; null while the topic is being created. */
  producer: SandboxProducer | null = null

  constructor(seed: number, start: SandboxStart = {}) {
    this.stage = startStage(seed, { properties: PROPERTIES })
    this.sandbox = new Sandbox(this.stage, start)
    this.#createTopic(start)
  }

  get phase(): Activity['phase'] {
    return this.sandbox.counter.hasProcessed ? 'running' : 'preparing'
  }

  get burst(): number {
    return this.sandbox.counter.incidents.burst
  }

  apply(action: Action): void {
    this.sandbox.apply(action)
  }

  state(): ActivityState {
    return { sandbox: this.sandbox.state() }
  }

  /** Waits for every broker first, because one that is still fenced would lead no partition. */
  #createTopic(start: SandboxStart): void {
    const { admin, cluster } = this.stage.backend
    const brokers = activeController(cluster)?.image.brokers
    if (
      cluster.nodes.some((node) => node.isBroker && brokers?.get(node.nodeId)?.isFenced !== false)
    ) {
      return admin.after(POLL_MS, () => this.#createTopic(start))
    }
    admin.ensureTopic(start.topic ?? topicPlan(TOPIC, 3, 3), () => {
      this.producer = this.sandbox.addProducer(TOPIC, start.producer)
      this.sandbox.addConsumer({ topic: TOPIC, group: GROUP, protocol: 'classic' }, start.consumer)
    })
  }
}
