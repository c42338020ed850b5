import type { ClusterPlan, DiskPlan, NetworkPlan, Profile, TopicPlan } from '../plan/plan.ts'
import type { Sampler } from './sampler.ts'
import type { SizeRule } from './swarm-size.ts'
import { KEYED_TOPIC } from './topics-of-seed.ts'

const EAGER_CLEANER_PERMILLE = 200
const SEVERAL_LOG_DIRS_PERMILLE = 120
const SNAPSHOTS_PERMILLE = 150
const SMALL_SLICES_PERMILLE = 300

export const BYTES_BETWEEN_SNAPSHOTS = 'metadata.log.max.record.bytes.between.snapshots'

export function clusterOfSeed(sampler: Sampler, profile: Profile, rule: SizeRule): ClusterPlan {
  const brokers = sampler.weighted('brokers', rule.brokers)
  const layout = sampler.weighted('layout', rule.layouts)
  const table = profile === 'quorum' ? rule.quorumControllers : rule.controllers
  const sampled = sampler.weighted('controllers', table)
  return {
    layout,
    brokers,
    controllers: layout === 'combined' ? combinedControllers(sampled, brokers) : sampled,
    properties: propertiesOf(sampler.fork('properties'), brokers, rule),
    network: networkOf(sampler.fork('network')),
    disk: diskOf(sampler.fork('disk')),
  }
}

/** An even number of voters tolerates no more failures than one fewer, so it is not generated. */
function combinedControllers(sampled: number, brokers: number): number {
  if (sampled <= brokers) return sampled
  return brokers >= 3 ? 3 : 1
}

function propertiesOf(
  sampler: Sampler,
  brokers: number,
  rule: SizeRule,
): Readonly<Record<string, string>> {
  const fetchTimeoutMs = sampler.pick('quorum fetch', [500, 800, 1500])
  const fetchWaitMs = sampler.pick('fetch wait', rule.fetchWaitMs)
  const lagMs = sampler.pick('lag', [500, 800, 1500])
  const consumerSessionMs = sampler.pick('consumer session', [800, 1600, 4000])
  const values: Readonly<Record<string, number | boolean>> = {
    // Applies to a broker's requests to the controller.
    'request.timeout.ms': sampler.pick('request timeout', [400, 1000, 30_000]),
    'broker.heartbeat.interval.ms': sampler.pick('heartbeat', [100, 200, 300]),
    'broker.session.timeout.ms': sampler.pick('session', [600, 900, 1500]),
    'controller.quorum.election.timeout.ms': sampler.pick('election', [150, 300, 600]),
    'controller.quorum.election.backoff.max.ms': sampler.pick('election backoff', [50, 300, 1000]),
    'controller.quorum.fetch.timeout.ms': fetchTimeoutMs,
    'metadata.max.idle.interval.ms': fetchTimeoutMs / 4,
    'controller.quorum.request.timeout.ms': sampler.pick('quorum request', [400, 800, 1500]),
    'controller.quorum.retry.backoff.ms': sampler.pick('quorum retry', [1, 20, 100]),
    'replica.lag.time.max.ms': lagMs,
    'replica.fetch.wait.max.ms': fetchWaitMs,
    'replica.fetch.backoff.ms': sampler.pick('fetch backoff', [5, 50, 200]),
    'replica.fetch.max.bytes': sampler.pick('fetch bytes', [0, 1, 300, 4096, 1_048_576, 1_048_576]),
    'replica.fetch.response.max.bytes': sampler.pick('response bytes', [1, 2000, 10_485_760]),
    // If followers wait for more bytes longer than a client's timeout, no send ever succeeds.
    'replica.fetch.min.bytes': fetchWaitMs > 100 ? 1 : sampler.pick('fetch min', [1, 100]),
    'replica.socket.timeout.ms': sampler.pick('replica socket', [1000, 3000]),
    'replica.high.watermark.checkpoint.interval.ms': sampler.pick('checkpoint', [100, 1000, 5000]),
    'log.flush.offset.checkpoint.interval.ms': sampler.pick(
      'flush checkpoint',
      [500, 5000, 60_000],
    ),
    'log.index.interval.bytes': sampler.pick('index interval', [0, 1, 200, 4096]),
    'log.retention.check.interval.ms': sampler.pick('retention check', [1000, 10_000]),
    'leader.imbalance.check.interval.seconds': sampler.pick('imbalance', [1, 5, 300]),
    'group.initial.rebalance.delay.ms': sampler.pick('initial rebalance', [0, 100, 1000]),
    'group.min.session.timeout.ms': 500,
    'group.consumer.session.timeout.ms': consumerSessionMs,
    'group.consumer.heartbeat.interval.ms': consumerSessionMs / 4,
    'group.consumer.assignment.interval.ms': sampler.pick('assignment interval', [0, 100, 1000]),
    'offsets.topic.replication.factor': Math.min(3, brokers),
    'offsets.topic.num.partitions': sampler.between('offsets partitions', 1, 3),
    'offsets.commit.timeout.ms': sampler.pick('commit timeout', [500, 2000, 5000]),
    // This also covers the internal topics, so with 2 a coordinator's append can be rejected.
    'min.insync.replicas': Math.min(brokers, sampler.pick('min.isr', [1, 2])),
    'auto.create.topics.enable': false,
  }
  const all = {
    ...values,
    ...cleanerOf(sampler.fork('cleaner')),
    ...logDirsOf(sampler),
    ...snapshotsOf(sampler.fork('snapshots'), SNAPSHOTS_PERMILLE),
    ...slicesOf(sampler.fork('slices')),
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
function cleanerOf(sampler: Sampler): Readonly<Record<string, number>> {
  if (!sampler.chance('eager', EAGER_CLEANER_PERMILLE)) return {}
  return {
    'log.cleaner.backoff.ms': sampler.pick('backoff', [100, 400]),
    'log.cleaner.min.cleanable.ratio': sampler.pick('ratio', [0.01, 0.3]),
    'log.roll.ms': sampler.pick('roll', [300, 1000]),
  }
}

/** With Kafka's default of 20 MiB between snapshots, no run would take one. */
export function snapshotsOf(sampler: Sampler, permille: number): Readonly<Record<string, number>> {
  if (!sampler.chance('frequent', permille)) return {}
  return {
    [BYTES_BETWEEN_SNAPSHOTS]: sampler.pick('between', [100, 400, 1500]),
    'metadata.max.retention.bytes': sampler.pick('retention', [1, 1, 10_000]),
    'internal.metadata.log.segment.bytes': sampler.pick('segment', [4096, 1_048_576]),
  }
}

/** With the default size, every simulated log would be opened, recovered or closed in one slice. */
function slicesOf(sampler: Sampler): Readonly<Record<string, number>> {
  if (!sampler.chance('small', SMALL_SLICES_PERMILLE)) return {}
  return { 'kafkette.log.slice.bytes': sampler.pick('bytes', [1, 4096, 300_000]) }
}

function logDirsOf(sampler: Sampler): Readonly<Record<string, string>> {
  const hasSeveral = sampler.chance('several log.dirs', SEVERAL_LOG_DIRS_PERMILLE)
  return hasSeveral ? { 'log.dirs': sampler.pick('log.dirs', ['/1,/2', '/1,/2,/3']) } : {}
}

export function networkOf(sampler: Sampler): NetworkPlan {
  const minUs = sampler.pick('least', [20, 50, 200, 1000])
  return {
    minUs,
    maxUs: minUs + sampler.pick('spread', [0, 200, 1000, 5000]),
    tailPermille: sampler.pick('tail', [0, 1, 5, 20]),
    tailFactor: sampler.pick('tail factor', [20, 100]),
    cutPermille: sampler.pick('cuts', [0, 10, 100, 300]),
  }
}

export function diskOf(sampler: Sampler): DiskPlan {
  const fsyncMinUs = sampler.pick('least', [50, 200, 1000])
  return {
    fsyncMinUs,
    fsyncMaxUs: fsyncMinUs + sampler.pick('spread', [100, 3000, 20_000]),
    tailPermille: sampler.pick('tail', [0, 2, 10]),
    tailFactor: sampler.pick('tail factor', [10, 100]),
  }
}
