import { present } from '../../../src/base/assert.ts'
import type { TopicPlan } from '../plan/plan.ts'
import type {
  CopierPlan,
  ReaderPlan,
  TransactionalPlan,
  WorkloadPlan,
} from '../plan/workload-plan.ts'
import type { Sampler } from './sampler.ts'
import type { SizeRule } from './swarm-size.ts'
import {
  allPartitions,
  COPY_TOPIC,
  keepsRecords,
  KEYED_TOPIC,
  RECREATED_TOPIC,
} from './topics-of-seed.ts'

const MOST_PRODUCERS = 3
const COPIER_PERMILLE = 600
const PROTOCOL_1_PERMILLE = 300
/** Kafka's default is a minute, but a run lasts only seconds. */
const TIMEOUTS_MS = [1000, 2500, 6000]
const REQUEST_TIMEOUTS_MS = [300, 800, 3000]

/** Generates transactional producers, a copier and readers with both isolation levels. */
export function transactionsOfSeed(
  sampler: Sampler,
  topics: readonly TopicPlan[],
  rule: SizeRule,
): readonly WorkloadPlan[] {
  // Atomicity can only be checked on topics that keep all records.
  const kept = topics.filter(
    (topic) => topic.name !== RECREATED_TOPIC && topic.name !== COPY_TOPIC && keepsRecords(topic),
  )
  const main = present(kept[0], 'the main topic')
  const plans: WorkloadPlan[] = []
  const count = sampler.between('count', 1, Math.min(MOST_PRODUCERS, rule.maxProducers))
  for (let index = 1; index <= count; index += 1) {
    const name = `txn-${index}`
    const forked = sampler.fork(name)
    plans.push(transactionalOf(forked, name, index === 1 ? main : forked.pick('topic', kept), rule))
  }
  plans.push(readerOf(sampler.fork('committed'), 'committed', main, 'read_committed', rule))
  if (sampler.chance('uncommitted', 500)) {
    plans.push(readerOf(sampler.fork('uncommitted'), 'uncommitted', main, 'read_uncommitted', rule))
  }
  const copy = topics.find(({ name }) => name === COPY_TOPIC)
  if (copy !== undefined && sampler.chance('copier', COPIER_PERMILLE)) {
    plans.push(copierOf(sampler.fork('copier'), main))
    plans.push(readerOf(sampler.fork('copied'), 'copied', copy, 'read_committed', rule))
  }
  const keyed = topics.find(({ name }) => name === KEYED_TOPIC)
  if (keyed !== undefined) plans.push(...keyedOf(sampler.fork('keyed'), keyed, rule))
  return plans
}

/** One producer commits while another holds long, often aborted transactions on the same keys. */
function keyedOf(sampler: Sampler, topic: TopicPlan, rule: SizeRule): readonly TransactionalPlan[] {
  const common = { transfers: false, keys: 20, valueBytes: 100, latePermille: 0, zombiePermille: 0 }
  return [
    {
      ...transactionalOf(sampler.fork('commits'), 'keyed-1', topic, rule),
      ...common,
      everyMs: 50,
      records: 5,
      abortPermille: 0,
    },
    {
      ...transactionalOf(sampler.fork('waits'), 'keyed-2', topic, rule),
      ...common,
      everyMs: 100,
      records: 12,
      openMs: sampler.pick('open', [300, 800]),
      abortPermille: 600,
    },
  ]
}

function transactionalOf(
  sampler: Sampler,
  name: string,
  topic: TopicPlan,
  { producerEveryMs }: SizeRule,
): TransactionalPlan {
  const transfers = topic.partitions > 1 && sampler.chance('transfers', 250)
  return {
    kind: 'transactional',
    name,
    transactionalId: name,
    topic: topic.name,
    partitions: allPartitions(topic),
    everyMs: sampler.weighted('every', producerEveryMs),
    records: sampler.pick('records', [1, 2, 5, 12]),
    valueBytes: sampler.pick('value', [16, 16, 100]),
    transfers,
    openMs: sampler.pick('open', [0, 0, 20, 150]),
    abortPermille: sampler.pick('aborts', [0, 150, 400]),
    latePermille: sampler.pick('late', [0, 0, 60]),
    zombiePermille: sampler.pick('zombies', [0, 50, 150]),
    earlyAbortPermille: sampler.pick('early aborts', [0, 0, 150]),
    ...timesOf(sampler),
  }
}

function copierOf(sampler: Sampler, topic: TopicPlan): CopierPlan {
  return {
    kind: 'copier',
    name: 'copier',
    transactionalId: 'copier',
    groupId: 'copier',
    topic: topic.name,
    partitions: allPartitions(topic),
    into: COPY_TOPIC,
    everyMs: sampler.pick('every', [50, 200]),
    valueBytes: 16,
    abortPermille: sampler.pick('aborts', [0, 150]),
    rereadPermille: sampler.pick('reread', [0, 150, 600]),
    ...timesOf(sampler),
  }
}

function timesOf(
  sampler: Sampler,
): Pick<TransactionalPlan, 'timeoutMs' | 'requestTimeoutMs' | 'protocol'> {
  return {
    timeoutMs: sampler.pick('transaction timeout', TIMEOUTS_MS),
    requestTimeoutMs: sampler.pick('timeout', REQUEST_TIMEOUTS_MS),
    protocol: sampler.chance('protocol 1', PROTOCOL_1_PERMILLE) ? 1 : 2,
  }
}

function readerOf(
  sampler: Sampler,
  name: string,
  topic: TopicPlan,
  isolation: ReaderPlan['isolation'],
  { readerEveryMs }: SizeRule,
): ReaderPlan {
  return {
    kind: 'reader',
    name,
    topic: topic.name,
    partitions: allPartitions(topic),
    isolation,
    everyMs: sampler.weighted('every', readerEveryMs),
  }
}
