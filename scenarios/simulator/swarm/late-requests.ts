import type { Fault } from '../plan/fault.ts'
import type { ClusterFaultKind } from '../../../failures/faults/index.ts'
import type { ClusterPlan } from '../plan/plan.ts'
import type { WorkloadPlan } from '../plan/workload-plan.ts'

/** Faults that never delay a request: it is handled promptly or not at all. */
const PROMPT: ReadonlySet<ClusterFaultKind> = new Set<ClusterFaultKind>([
  'crash',
  'power-cut',
  'power-cut-all',
  'shutdown',
  'reset',
  'lose-responses',
  'elect-preferred',
  'client-crash',
])
/** With this timeout, a client never retries a request that was merely slow. */
const PATIENT_MS = 3000

/**
 * Transaction protocol 1 cannot distinguish a delayed request from one of the next transaction
 * (KAFKA-17754), so plans that may delay requests use protocol 2.
 */
export function withoutLateRequests(
  workload: readonly WorkloadPlan[],
  faults: readonly Fault[],
  { network }: ClusterPlan,
): readonly WorkloadPlan[] {
  const slowestMs = (network.maxUs * network.tailFactor) / 1000
  const isPrompt = faults.every(({ kind }) => PROMPT.has(kind)) && slowestMs < PATIENT_MS
  return workload.map((plan) => {
    if (!('protocol' in plan) || plan.protocol === 2) return plan
    return isPrompt ? { ...plan, requestTimeoutMs: PATIENT_MS } : { ...plan, protocol: 2 }
  })
}
