import * as v from 'valibot'
import { faultSchema } from './fault.ts'
import {
  array,
  boolean,
  integer,
  ms,
  nonEmptyString,
  object,
  oneOf,
  permille,
  positiveMs,
  stringMap,
  type Infer,
} from '../../../src/base/value-schema.ts'
import { MAX_PARTITIONS, workloadSchema } from './workload-plan.ts'

export const PROFILES = [
  'data',
  'groups',
  'quorum',
  'connect',
  'transactions',
  'shares',
  'voters',
] as const
export type Profile = (typeof PROFILES)[number]

const nodeCount = integer(1, 15)

/** One-way latencies in microseconds. Ignored with real processes. */
const network = object({
  minUs: integer(0),
  maxUs: integer(0),
  /** The share of deliveries that take `tailFactor` times as long. */
  tailPermille: permille,
  tailFactor: integer(1),
  /** The share of writes that arrive in two chunks. */
  cutPermille: permille,
})

const disk = object({
  fsyncMinUs: integer(0),
  fsyncMaxUs: integer(0),
  tailPermille: permille,
  tailFactor: integer(1),
})

const cluster = object({
  /** `separate`: brokers b1.. (IDs from 1) and controllers c1.. (from 101). `combined`: n1... */
  layout: oneOf(['separate', 'combined']),
  brokers: nodeCount,
  /** In a combined cluster, the first `controllers` nodes are also voters. */
  controllers: nodeCount,
  /** Without it the quorum is static, until a `voter-changer` upgrades it. */
  dynamicQuorum: v.optional(
    object({
      /** The first controllers are formatted as the voters. The others start as observers. */
      initialVoters: nodeCount,
      /** A controller advertises a new port at each start. Its earlier ones keep working. */
      changesEndpoints: boolean,
    }),
  ),
  /** Brokers are assigned round-robin to the racks `r1`, `r2` and so on. */
  racks: v.optional(nodeCount),
  /** Server properties for every node, which override the harness's defaults. */
  properties: stringMap,
  network,
  disk,
})

const topic = object({
  name: nonEmptyString,
  partitions: integer(1, MAX_PARTITIONS),
  replicationFactor: nodeCount,
  configs: stringMap,
})

export const planSchema = object({
  name: nonEmptyString,
  /** Seeds everything that the plan leaves open, such as latencies, elections and jitter. */
  seed: integer(0),
  profile: oneOf(PROFILES),
  cluster,
  topics: array(topic),
  workload: array(workloadSchema),
  /** Sorted by `atMs`. */
  faults: array(faultSchema),
  /** Length of the chaos phase, which starts once the cluster and the workload are running. */
  chaosMs: ms,
  /** Time allowed for recovery and the final reads before the run counts as stuck. */
  healLimitMs: positiveMs,
})

/** The complete input of a run. In simulation, the same plan and code give the same trace. */
export type Plan = Infer<typeof planSchema>
export type ClusterPlan = Infer<typeof cluster>
export type NodesPlan = Omit<ClusterPlan, 'network' | 'disk'>
export type NetworkPlan = Infer<typeof network>
export type DiskPlan = Infer<typeof disk>
export type TopicPlan = Infer<typeof topic>
