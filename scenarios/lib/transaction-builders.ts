import type { CopierPlan, TransactionalPlan } from '../../simulator/plan/workload-plan.ts'

/** A producer that commits transactions with one record in each of three partitions. */
export function transactional(
  name: string,
  shape: Omit<Partial<TransactionalPlan>, 'kind' | 'name'> = {},
): TransactionalPlan {
  return {
    kind: 'transactional',
    name,
    transactionalId: name,
    topic: 't',
    partitions: [0, 1, 2],
    everyMs: 30,
    records: 3,
    valueBytes: 40,
    transfers: false,
    openMs: 0,
    abortPermille: 0,
    latePermille: 0,
    zombiePermille: 0,
    timeoutMs: 10_000,
    requestTimeoutMs: 2000,
    protocol: 2,
    ...shape,
  }
}

/** Copies `t` into `copy`, exactly once. */
export function copier(shape: Omit<Partial<CopierPlan>, 'kind'> = {}): CopierPlan {
  return {
    kind: 'copier',
    name: 'copier',
    transactionalId: 'copier',
    groupId: 'copier',
    topic: 't',
    partitions: [0, 1, 2],
    into: 'copy',
    everyMs: 30,
    valueBytes: 40,
    abortPermille: 0,
    timeoutMs: 10_000,
    requestTimeoutMs: 2000,
    protocol: 2,
    ...shape,
  }
}

/** The coordinator of the transactional ID at the time the fault fires. */
export function txnCoordinatorOf(transactionalId: string): string {
  return `txn-coordinator(${transactionalId})`
}
