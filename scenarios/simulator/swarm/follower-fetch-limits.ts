import type { ClusterPlan } from '../plan/plan.ts'
import type { WorkloadPlan } from '../plan/workload-plan.ts'

const FETCH_BYTES = 'replica.fetch.max.bytes'
const RESPONSE_BYTES = 'replica.fetch.response.max.bytes'
const AMPLE_BYTES = '1048576'
/** Approximate overhead of a batch and of a record. */
const BATCH_BYTES = 70
const RECORD_BYTES = 20
/** The share of follower throughput that producers may use, leaving room to catch up. */
const LOAD_PERMILLE = 400

/**
 * Raises the fetch limits if followers could not keep up with the producers over the plan's links.
 * Otherwise nothing would ever be committed, even without faults.
 */
export function withFollowerFetchLimits(
  cluster: ClusterPlan,
  workload: readonly WorkloadPlan[],
): ClusterPlan {
  const { properties, network, brokers } = cluster
  const limitBytes = Math.min(Number(properties[FETCH_BYTES]), Number(properties[RESPONSE_BYTES]))
  let batchesPerSecond = 0
  let bytesPerSecond = 0
  for (const client of workload) {
    if (client.kind !== 'producer') continue
    const bytes = BATCH_BYTES + client.batchRecords * (client.valueBytes + RECORD_BYTES)
    batchesPerSecond += 1000 / client.everyMs
    bytesPerSecond += (1000 / client.everyMs) * bytes
  }
  if (brokers === 1 || batchesPerSecond === 0) return cluster
  const { minUs, maxUs, tailPermille, tailFactor } = network
  const tail = 1 + (tailPermille * (tailFactor - 1)) / 1000
  const fetchesPerSecond = 1_000_000 / ((minUs + maxUs) * tail)
  // Every fetch returns at least one batch.
  const batchesPerFetch = Math.max(1, (limitBytes * batchesPerSecond) / bytesPerSecond)
  if (batchesPerSecond * 1000 <= fetchesPerSecond * batchesPerFetch * LOAD_PERMILLE) return cluster
  return {
    ...cluster,
    properties: { ...properties, [FETCH_BYTES]: AMPLE_BYTES, [RESPONSE_BYTES]: AMPLE_BYTES },
  }
}
