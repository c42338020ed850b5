import type { ClusterPlan, DiskPlan, NetworkPlan, Profile, TopicPlan } from '../plan/plan.ts'
import type { Draw } from './draw.ts'
import type { SizeRule } from './swarm-size.ts'
import { KEYED_TOPIC } from './topics-of-seed.ts'

const EAGER_CLEANER_PERMILLE = 200
const SEVERAL_LOG_DIRS_PERMILLE = 120
const SNAPSHOTS_PERMILLE = 150
const SMALL_SLICES_PERMILLE = 300

export const BYTES_BETWEEN_SNAPSHOTS = 'metadata.log.max.record.bytes.between.snapshots'

export function clusterOfSeed(draw: Draw, profile: Profile, rule: SizeRule): ClusterPlan {
  const brokers = draw.weighted('brokers', rule.brokers)
  const layout = draw.weighted('layout', rule.layouts)
  const table = profile === 'quorum' ? rule.quorumControllers : rule.controllers
  const drawn = draw.weighted('controllers', table)
  return {
    layout,
    brokers,
    controllers: layout === 'combined' ? combinedControllers(drawn, brokers) : drawn,
    properties: propertiesOf(draw.part('properties'), brokers, rule),
    network: networkOf(draw.part('network')),
    disk: diskOf(draw.part('disk')),
  }
}

/** An even number of voters tolerates no more failures than one fewer, so it is not generated. */
function combinedControllers(drawn: number, brokers: number): number {
  if (drawn <= brokers) return drawn
  return brokers >= 3 ? 3 : 1
}

function propertiesOf(
  draw: Draw,
  brokers: number,
  rule: SizeRule,
): Readonly<Record<string, string>> {
  const fetchTimeoutMs = draw.pick('quorum fetch', [500, 800, 1500])
  const fetchWaitMs = draw.pick('fetch wait', rule.fetchWaitMs)
  const lagMs = draw.pick('lag', [500, 800, 1500])
  const consumerSessionMs = draw.pick('consumer session', [800, 1600, 4000])
  const values: Readonly<Record<string, number | boolean>> = {
    // Applies to a broker's requests to the controller.
    'request.timeout.ms': draw.pick('request timeout', [400, 1000, 30_000]),
    'broker.heartbeat.interval.ms': draw.pick('heartbeat', [100, 200, 300]),
    'broker.session.timeout.ms': draw.pick('session', [600, 900, 1500]),
    'controller.quorum.election.timeout.ms': draw.pick('election', [150, 300, 600]),
    'controller.quorum.election.backoff.max.ms': draw.pick('election backoff', [50, 300, 1000]),
    'controller.quorum.fetch.timeout.ms': fetchTimeoutMs,
    'metadata.max.idle.interval.ms': fetchTimeoutMs / 4,
    'controller.quorum.request.timeout.ms': draw.pick('quorum request', [400, 800, 1500]),
    'controller.quorum.retry.backoff.ms': draw.pick('quorum retry', [1, 20, 100]),
    'replica.lag.time.max.ms': lagMs,
    'replica.fetch.wait.max.ms': fetchWaitMs,
    'replica.fetch.backoff.ms': draw.pick('fetch backoff', [5, 50, 200]),
    'replica.fetch.max.bytes': draw.pick('fetch bytes', [0, 1, 300, 4096, 1_048_576, 1_048_576]),
    'replica.fetch.response.max.bytes': draw.pick('response bytes', [1, 2000, 10_485_760]),
    // If followers wait for more bytes longer than a client's timeout, no send ever succeeds.
    'replica.fetch.min.bytes': fetchWaitMs > 100 ? 1 : draw.pick('fetch min', [1, 100]),
    'replica.socket.timeout.ms': draw.pick('replica socket', [1000, 3000]),
    'replica.high.watermark.checkpoint.interval.ms': draw.pick('checkpoint', [100, 1000, 5000]),
    'log.flush.offset.checkpoint.interval.ms': draw.pick('flush checkpoint', [500, 5000, 60_000]),
    'log.index.interval.bytes': draw.pick('index interval', [0, 1, 200, 4096]),
    'log.retention.check.interval.ms': draw.pick('retention check', [1000, 10_000]),
    'leader.imbalance.check.interval.seconds': draw.pick('imbalance', [1, 5, 300]),
    'group.initial.rebalance.delay.ms': draw.pick('initial rebalance', [0, 100, 1000]),
    'group.min.session.timeout.ms': 500,
    'group.consumer.session.timeout.ms': consumerSessionMs,
    'group.consumer.heartbeat.interval.ms': consumerSessionMs / 4,
    'group.consumer.assignment.interval.ms': draw.pick('assignment interval', [0, 100, 1000]),
    'offsets.topic.replication.factor': Math.min(3, brokers),
    'offsets.topic.num.partitions': draw.between('offsets partitions', 1, 3),
    'offsets.commit.timeout.ms': draw.pick('commit timeout', [500, 2000, 5000]),
    // This also covers the internal topics, so with 2 a coordinator's append can be rejected.
    'min.insync.replicas': Math.min(brokers, draw.pick('min.isr', [1, 2])),
    'auto.create.topics.enable': false,
  }
  const all = {
    ...values,
    ...cleanerOf(draw.part('cleaner')),
    ...logDirsOf(draw),
    ...snapshotsOf(draw.part('snapshots')),
    ...slicesOf(draw.part('slices')),
  }
  return Object.fromEntries(Object.entries(all).map(([name, value]) => [name, String(value)]))
}

/** A compacted topic needs a log cleaner that runs before the run ends. */
export function withCleaner(cluster: ClusterPlan, topics: readonly TopicPlan[]): ClusterPlan {
  if (topics.every(({ name }) => name !== KEYED_TOPIC)) return cluster
  const eager = { 'log.cleaner.backoff.ms': '100', 'log.cleaner.min.cleanable.ratio': '0.01' }
  return { ...cluster, properties: { ...cluster.properties, ...eager } }
}

/** With Kafka's defaults nothing, not even the offsets topic, would be compacted within a run. */
function cleanerOf(draw: Draw): Readonly<Record<string, number>> {
  if (!draw.chance('eager', EAGER_CLEANER_PERMILLE)) return {}
  return {
    'log.cleaner.backoff.ms': draw.pick('backoff', [100, 400]),
    'log.cleaner.min.cleanable.ratio': draw.pick('ratio', [0.01, 0.3]),
    'log.roll.ms': draw.pick('roll', [300, 1000]),
  }
}

/** With Kafka's default of 20 MiB between snapshots, no run would take one. */
function snapshotsOf(draw: Draw): Readonly<Record<string, number>> {
  if (!draw.chance('frequent', SNAPSHOTS_PERMILLE)) return {}
  return {
    [BYTES_BETWEEN_SNAPSHOTS]: draw.pick('between', [100, 400, 1500]),
    'metadata.max.retention.bytes': draw.pick('retention', [1, 1, 10_000]),
    'internal.metadata.log.segment.bytes': draw.pick('segment', [4096, 1_048_576]),
  }
}

/** With the default size, every simulated log would be opened, recovered or closed in one slice. */
function slicesOf(draw: Draw): Readonly<Record<string, number>> {
  if (!draw.chance('small', SMALL_SLICES_PERMILLE)) return {}
  return { 'kafkette.log.slice.bytes': draw.pick('bytes', [1, 4096, 300_000]) }
}

function logDirsOf(draw: Draw): Readonly<Record<string, string>> {
  const hasSeveral = draw.chance('several log.dirs', SEVERAL_LOG_DIRS_PERMILLE)
  return hasSeveral ? { 'log.dirs': draw.pick('log.dirs', ['/1,/2', '/1,/2,/3']) } : {}
}

function networkOf(draw: Draw): NetworkPlan {
  const minUs = draw.pick('least', [20, 50, 200, 1000])
  return {
    minUs,
    maxUs: minUs + draw.pick('spread', [0, 200, 1000, 5000]),
    tailPermille: draw.pick('tail', [0, 1, 5, 20]),
    tailFactor: draw.pick('tail factor', [20, 100]),
    cutPermille: draw.pick('cuts', [0, 10, 100, 300]),
  }
}

function diskOf(draw: Draw): DiskPlan {
  const fsyncMinUs = draw.pick('least', [50, 200, 1000])
  return {
    fsyncMinUs,
    fsyncMaxUs: fsyncMinUs + draw.pick('spread', [100, 3000, 20_000]),
    tailPermille: draw.pick('tail', [0, 2, 10]),
    tailFactor: draw.pick('tail factor', [10, 100]),
  }
}
