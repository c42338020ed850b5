import type { Profile, TopicPlan } from '../plan/plan.ts'
import type {
  ConnectGroupPlan,
  ConnectPlan,
  GroupPlan,
  KafkajsPlan,
  ProducerPlan,
  ReaderPlan,
  ShareGroupPlan,
  WorkloadPlan,
} from '../plan/workload-plan.ts'
import { DEAD_LETTERS } from '../plan/poison.ts'
import type { Sampler } from './sampler.ts'
import type { SizeRule } from './swarm-size.ts'
import {
  allPartitions,
  COPY_TOPIC,
  isCompacted,
  keepsRecords,
  KEYED_TOPIC,
  RECREATED_TOPIC,
  segmentBytesOf,
} from './topics-of-seed.ts'
import { transactionsOfSeed } from './transactions-of-seed.ts'

/** Profiles that may include kafkajs clients. About one seed in ten has them. */
const KAFKAJS_PROFILES: ReadonlySet<Profile> = new Set<Profile>(['data', 'groups'])
const KAFKAJS_PERMILLE = 150
/** The share of the producers that use its transaction protocol. */
const KAFKAJS_TRANSACTIONS_PERMILLE = 500
/** The share of Connect seeds that use distributed mode. */
const CONNECT_GROUP_PERMILLE = 600
/** Topics reserved for one purpose. */
const SPECIAL_TOPICS: ReadonlySet<string> = new Set([
  RECREATED_TOPIC,
  COPY_TOPIC,
  KEYED_TOPIC,
  DEAD_LETTERS,
])
const BATCH_RECORDS: Weights = [
  [1, 50],
  [3, 25],
  [10, 20],
  [60, 5],
]
/** Upper bounds on the overhead of a record and of a batch. */
const RECORD_OVERHEAD_BYTES = 64
const BATCH_OVERHEAD_BYTES = 128

/** The `voters` profile has a generator of its own. */
type ClientProfile = Exclude<Profile, 'voters'>
type Weights = readonly (readonly [number, number])[]

export function workloadOfSeed(
  sampler: Sampler,
  profile: ClientProfile,
  topics: readonly TopicPlan[],
  rule: SizeRule,
): readonly WorkloadPlan[] {
  const lasting = topics.filter(({ name }) => !SPECIAL_TOPICS.has(name))
  const pickTopic = (label: string): TopicPlan => sampler.pick(`topic of ${label}`, lasting)
  const plans: WorkloadPlan[] = []
  const counts = countsOf(sampler.fork('counts'), profile, rule)
  for (let index = 1; index <= counts.producers; index += 1) {
    const name = `producer-${index}`
    plans.push(producerOf(sampler.fork(name), name, pickTopic(name), rule))
  }
  for (let index = 1; index <= counts.readers; index += 1) {
    const name = `reader-${index}`
    plans.push(readerOf(sampler.fork(name), name, pickTopic(name), rule))
  }
  for (let index = 1; index <= counts.groups; index += 1) {
    const name = `group-${index}`
    plans.push(groupOf(sampler.fork(name), name, pickTopic(name)))
  }
  if (counts.watchers > 0) {
    const topic = pickTopic('watcher')
    const everyMs = sampler.pick('watcher every', [100, 300, 1000])
    const partitions = allPartitions(topic)
    plans.push({ kind: 'offsets-watcher', name: 'watcher', topic: topic.name, partitions, everyMs })
  }
  for (let index = 1; index <= counts.admins; index += 1) {
    const name = `admin-${index}`
    plans.push({ kind: 'admin', name, everyMs: sampler.pick(`${name} every`, [100, 400, 1500]) })
  }
  if (profile === 'connect') {
    // The Connect checks need a topic that keeps all records.
    const topic = sampler.pick('topic of connect', lasting.filter(keepsRecords))
    const forked = sampler.fork('connect')
    plans.push(
      forked.chance('group', CONNECT_GROUP_PERMILLE)
        ? connectGroupOf(forked.fork('group'), topic)
        : connectOf(forked, topic),
    )
  }
  if (profile === 'transactions') {
    plans.push(...transactionsOfSeed(sampler.fork('transactions'), topics, rule))
  }
  if (profile === 'shares') {
    const topic = sampler.pick('topic of shares', lasting.filter(keepsRecords))
    plans.push(
      producerOf(sampler.fork('shared'), 'shared', topic, rule),
      sharesOf(sampler.fork('shares'), topic),
    )
  }
  const recreated = topics.find(({ name }) => name === RECREATED_TOPIC)
  if (recreated !== undefined) {
    plans.push(producerOf(sampler.fork('producer-r'), 'producer-r', recreated, rule))
  }
  if (KAFKAJS_PROFILES.has(profile) && sampler.chance('kafkajs', KAFKAJS_PERMILLE)) {
    // kafkajs records have no keys, so the topic must not be compacted.
    const topic = sampler.pick(
      'topic of kafkajs',
      lasting.filter((each) => !isCompacted(each)),
    )
    plans.push(kafkajsOf(sampler.fork('kafkajs'), topic))
  }
  return plans
}

/**
 * Replaces some protocol 1 producers with kafkajs, keeping their names and IDs. It gets no
 * consumers, because 2.2.4 returns aborted records when transactions of two producers overlap.
 */
export function withKafkajsTransactions(
  sampler: Sampler,
  workload: readonly WorkloadPlan[],
): readonly WorkloadPlan[] {
  return workload.map((plan) => {
    if (plan.kind !== 'transactional' || plan.protocol !== 1 || plan.keys !== undefined) return plan
    const { name, transactionalId, topic, partitions, everyMs } = plan
    if (!sampler.chance(name, KAFKAJS_TRANSACTIONS_PERMILLE)) return plan
    const kept = { name, transactionalId, topic, partitions, everyMs }
    return { kind: 'kafkajs', ...kept, groupId: name, members: 0, idempotent: true }
  })
}

interface Counts {
  readonly producers: number
  readonly readers: number
  readonly groups: number
  readonly watchers: number
  readonly admins: number
}

const NO_CLIENTS: Counts = { producers: 0, readers: 0, groups: 0, watchers: 0, admins: 0 }

function countsOf(sampler: Sampler, profile: ClientProfile, { maxProducers }: SizeRule): Counts {
  const some = (label: string, permille: number): number =>
    sampler.chance(label, permille) ? 1 : 0
  switch (profile) {
    case 'data':
      return {
        producers: sampler.between('producers', 1, maxProducers),
        readers: sampler.between('readers', 1, 2),
        groups: some('groups', 150),
        watchers: some('watchers', 500),
        admins: some('admins', 200),
      }
    case 'groups':
      return {
        producers: sampler.between('producers', 1, 2),
        readers: some('readers', 300),
        groups: sampler.between('groups', 1, 2),
        watchers: some('watchers', 100),
        admins: some('admins', 150),
      }
    case 'quorum':
      return {
        producers: sampler.between('producers', 1, 2),
        readers: some('readers', 300),
        groups: 0,
        watchers: some('watchers', 100),
        admins: sampler.between('admins', 1, 2),
      }
    case 'connect':
      return { ...NO_CLIENTS, producers: 1, readers: 1 }
    case 'shares':
      return { ...NO_CLIENTS, producers: 1 }
    case 'transactions':
      return { ...NO_CLIENTS, producers: some('producers', 400) }
  }
}

function producerOf(
  sampler: Sampler,
  name: string,
  topic: TopicPlan,
  { producerEveryMs }: SizeRule,
): ProducerPlan {
  const acks = sampler.weighted('acks', [
    [-1 as const, 75],
    [1 as const, 17],
    [0 as const, 8],
  ])
  const idempotent = acks === -1 && sampler.chance('idempotent', 700)
  const valueBytes = sampler.pick('value', [16, 16, 100, 800])
  const roomBytes = segmentBytesOf(topic) - BATCH_OVERHEAD_BYTES
  // A batch larger than a segment would be rejected.
  const mostRecords = Math.max(1, Math.floor(roomBytes / (valueBytes + RECORD_OVERHEAD_BYTES)))
  return {
    kind: 'producer',
    name,
    topic: topic.name,
    partitions: partitionsOf(sampler, topic),
    acks,
    idempotent,
    inFlight: sampler.pick('in flight', [1, 2, 5, 5]),
    everyMs: sampler.weighted('every', producerEveryMs),
    batchRecords: Math.min(mostRecords, sampler.weighted('batch', BATCH_RECORDS)),
    valueBytes,
    compression: sampler.weighted('compression', [
      ['none' as const, 60],
      ['gzip' as const, 10],
      ['snappy' as const, 10],
      ['lz4' as const, 10],
      ['zstd' as const, 10],
    ]),
    keys: sampler.pick('keys', isCompacted(topic) ? [1, 10, 1000] : [0, 1, 10]),
    requestTimeoutMs: sampler.pick('timeout', [150, 800, 3000]),
    ...(idempotent && sampler.chance('probes', 400) && { probes: true }),
  }
}

function readerOf(
  sampler: Sampler,
  name: string,
  topic: TopicPlan,
  { readerEveryMs }: SizeRule,
): ReaderPlan {
  return {
    kind: 'reader',
    name,
    topic: topic.name,
    partitions: partitionsOf(sampler, topic),
    isolation: sampler.pick('isolation', ['read_uncommitted', 'read_committed'] as const),
    everyMs: sampler.weighted('every', readerEveryMs),
  }
}

function groupOf(sampler: Sampler, name: string, topic: TopicPlan): GroupPlan {
  return {
    kind: 'group',
    name,
    groupId: name,
    topic: topic.name,
    members: sampler.between('members', 1, 4),
    assignor: sampler.pick('assignor', ['range', 'roundrobin', 'cooperative-sticky'] as const),
    commit: sampler.weighted('commit', [
      ['after-processing' as const, 80],
      ['before-processing' as const, 20],
    ]),
    commitEveryMs: sampler.pick('commit every', [50, 200, 1000]),
    sessionTimeoutMs: sampler.pick('session', [600, 1500, 4000]),
    isStatic: sampler.chance('static', 250),
    churnEveryMs: sampler.pick('churn', [0, 0, 700, 3000]),
    ...(sampler.chance('consumer protocol', 350) && {
      groupProtocol: sampler.chance('mixed', 300) ? 'mixed' : 'consumer',
    }),
  }
}

function sharesOf(sampler: Sampler, topic: TopicPlan): ShareGroupPlan {
  return {
    kind: 'share-group',
    name: 'shares',
    groupId: 'shares',
    topic: topic.name,
    members: sampler.between('members', 2, 4),
    records: sampler.pick('records', [1, 5, 50]),
    requestTimeoutMs: sampler.pick('timeout', [800, 2000]),
  }
}

function connectOf(sampler: Sampler, topic: TopicPlan): ConnectPlan {
  return {
    kind: 'connect',
    name: 'connect',
    topic: topic.name,
    tasks: sampler.between('tasks', 1, 3),
    everyMs: sampler.pick('every', [50, 200]),
  }
}

function connectGroupOf(sampler: Sampler, topic: TopicPlan): ConnectGroupPlan {
  return {
    kind: 'connect-group',
    name: 'connect',
    topic: topic.name,
    workers: sampler.between('workers', 2, 3),
    tasks: sampler.between('tasks', 1, 4),
    everyMs: sampler.pick('every', [100, 300]),
    exactlyOnce: sampler.chance('exactly once', 400),
    delayMs: sampler.pick('delay', [0, 300, 1500]),
    ...(sampler.chance('changes', 400) && {
      changeEveryMs: sampler.pick('change every', [700, 2000]),
    }),
    ...(sampler.chance('misfortune', 500) && {
      misfortune: { line: sampler.between('line of misfortune', 3, 30), how: 'throw' },
    }),
    ...(sampler.chance('poison', 300) && { poisonEvery: sampler.pick('poison every', [3, 10]) }),
  }
}

function kafkajsOf(sampler: Sampler, topic: TopicPlan): KafkajsPlan {
  return {
    kind: 'kafkajs',
    name: 'kafkajs',
    topic: topic.name,
    partitions: allPartitions(topic),
    groupId: 'kafkajs',
    members: sampler.between('members', 1, 2),
    idempotent: sampler.chance('idempotent', 500),
    everyMs: sampler.pick('every', [100, 300]),
  }
}

/** All partitions of the topic, sometimes only one: a hot one. */
function partitionsOf(sampler: Sampler, topic: TopicPlan): readonly number[] {
  const all = allPartitions(topic)
  return sampler.chance('one partition', 200) ? [sampler.pick('the partition', all)] : all
}
