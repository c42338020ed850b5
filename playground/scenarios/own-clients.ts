import type { Plan } from '../../simulator/plan/plan.ts'
import type { KafkajsPlan, WorkloadPlan } from '../../simulator/plan/workload-plan.ts'

const REQUEST_TIMEOUT_MS = 2000

/** Replaces each kafkajs client of a plan with similar ones that use src/client. */
export function withOwnClients(plan: Plan): Plan {
  const workload = plan.workload.flatMap((client): readonly WorkloadPlan[] => {
    if (client.kind === 'copier') return [{ ...client, library: undefined }]
    return client.kind === 'kafkajs' ? [producerOf(client), ...groupOf(client)] : [client]
  })
  return { ...plan, workload }
}

/** It keeps the name, which the plan's faults may target. */
function producerOf(client: KafkajsPlan): WorkloadPlan {
  const { name, topic, partitions, everyMs, idempotent, transactionalId } = client
  const common = { name, topic, partitions, everyMs, requestTimeoutMs: REQUEST_TIMEOUT_MS }
  if (transactionalId === undefined) {
    const batches = { inFlight: 1, batchRecords: 1, valueBytes: 0, keys: 0 }
    return { kind: 'producer', ...common, ...batches, acks: -1, idempotent, compression: 'none' }
  }
  return {
    kind: 'transactional',
    ...common,
    transactionalId,
    protocol: 2,
    records: partitions.length,
    valueBytes: 0,
    timeoutMs: 10_000,
    transfers: false,
    openMs: 0,
    abortPermille: 0,
    latePermille: 0,
    zombiePermille: 0,
  }
}

function groupOf(client: KafkajsPlan): readonly WorkloadPlan[] {
  const { name, topic, groupId, members, sessionTimeoutMs = 6000 } = client
  if (members === 0) return []
  return [
    {
      kind: 'group',
      name: `${name}-member`,
      groupId,
      topic,
      members,
      assignor: 'roundrobin',
      commit: 'after-processing',
      commitEveryMs: 500,
      sessionTimeoutMs,
      isStatic: false,
      churnEveryMs: 0,
    },
  ]
}
