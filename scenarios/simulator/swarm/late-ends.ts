import type { Fault } from '../plan/fault.ts'
import type { Plan } from '../plan/plan.ts'
import type { Sampler } from './sampler.ts'

const BUSY = { everyMs: 10, openMs: 60, requestTimeoutMs: 300, timeoutMs: 6000, records: 5 }
const ENDS = { abortPermille: 400, latePermille: 0, zombiePermille: 0, protocol: 2 } as const
const ROUNDS = 12
const ROUND_MS = 700

/**
 * Reduces the plan to one transactional producer whose coordinator requests are held until just
 * after their retries (KAFKA-17754). An old EndTxn rarely meets the next transaction by chance.
 */
export function withLateEndsOnly(sampler: Sampler, plan: Plan): Plan {
  const producer = plan.workload.find((client) => client.kind === 'transactional')
  if (producer === undefined) return plan
  const faults = Array.from({ length: ROUNDS }, (_, round): Fault => ({
    atMs: round * ROUND_MS,
    kind: 'hold',
    target: `txn-coordinator(${producer.transactionalId})`,
    untilMs: round * ROUND_MS + BUSY.requestTimeoutMs + sampler.between(`late ${round}`, 100, 300),
    params: { peers: producer.name },
  }))
  const others = plan.workload.filter(({ kind }) => kind === 'reader' || kind === 'producer')
  const workload = [{ ...producer, ...BUSY, ...ENDS }, ...others]
  return { ...plan, workload, faults, chaosMs: ROUNDS * ROUND_MS }
}
