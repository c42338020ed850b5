import type { Fault, FaultKind } from '../../checker/plan/fault.ts'
import type { ClusterPlan } from '../../checker/plan/plan.ts'
import type { WorkloadPlan } from '../../checker/plan/workload-plan.ts'

/** After these a request is carried out soon, or never: its bytes do not wait anywhere. */
const PROMPT: ReadonlySet<FaultKind> = new Set<FaultKind>([
  'crash',
  'power-cut',
  'power-cut-all',
  'shutdown',
  'reset',
  'lose-responses',
  'elect-preferred',
  'client-crash',
])
/** A client that waits longer than any link takes never sends a request twice that was only slow. */
const PATIENT_MS = 3000

/**
 * Clients of the first transaction protocol cannot tell a request that comes late from one of the next transaction
 * (KAFKA-17754), so they are only where none does. In all other seeds they speak the second.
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
