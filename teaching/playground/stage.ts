import { RunFeed } from '../../dashboard/frames/run-feed.ts'
import {
  OperationHistory,
  SimBackend,
  SimObserver,
  worldOf,
  type ClusterPlan,
  type Plan,
} from '../../scenarios/simulator/index.ts'
import type { ActivityStage } from './activity.ts'

export type StageShape = Partial<Pick<ClusterPlan, 'brokers' | 'controllers' | 'properties'>> & {
  /** Leaves the nodes stopped, for a recording, which needs only the clock and the feed. */
  readonly isIdle?: boolean
}

/** A slow network, on which a viewer can follow a message. */
const NETWORK = { minUs: 60_000, maxUs: 80_000, tailPermille: 0, tailFactor: 1, cutPermille: 0 }
const DISK = { fsyncMinUs: 300, fsyncMaxUs: 1500, tailPermille: 0, tailFactor: 1 }
/** Timeouts that are short enough to wait for, and long enough for that network. */
const PROPERTIES = {
  'broker.session.timeout.ms': '3000',
  'controller.quorum.election.timeout.ms': '1000',
  'controller.quorum.election.backoff.max.ms': '1000',
  'controller.quorum.request.timeout.ms': '2000',
  'replica.lag.time.max.ms': '6000',
  'replica.socket.timeout.ms': '3000',
  'offsets.topic.num.partitions': '1',
  'transaction.state.log.num.partitions': '1',
  'share.coordinator.state.topic.num.partitions': '1',
}

/** Starts brokers b1.. and dedicated controllers c1..; by default three and one. */
export function startStage(seed: number, shape: StageShape = {}): ActivityStage {
  const { brokers = 3, controllers = 1 } = shape
  const properties = { ...PROPERTIES, ...shape.properties }
  const plan: Plan = {
    name: 'playground',
    seed,
    profile: 'data',
    cluster: { layout: 'separate', brokers, controllers, properties, network: NETWORK, disk: DISK },
    topics: [],
    workload: [],
    faults: [],
    chaosMs: 0,
    healLimitMs: 1,
  }
  const world = worldOf(plan)
  const backend = new SimBackend(plan, world, new OperationHistory(() => world.scheduler.nowMs))
  const observer = new SimObserver(backend, new RunFeed())
  if (shape.isIdle !== true) backend.cluster.start()
  return { backend, observer }
}
