import type { Plan } from '../plan/plan.ts'
import type { GroupPlan } from '../plan/workload-plan.ts'
import type { Sampler } from './sampler.ts'

const SESSION_MS = 3000
/** By then the group has formed. */
const FIRST_MS = 2500

/**
 * Replaces the faults with restarts of static members. static-membership is only checked without
 * other faults, which rarely happens by chance.
 */
export function withRestartsOnly(sampler: Sampler, plan: Plan): Plan {
  const group = plan.workload.find((client): client is GroupPlan => client.kind === 'group')
  if (group === undefined) return plan
  const { groupProtocol: _protocol, late: _late, ...classic } = group
  const restarted = { ...classic, isStatic: true, churnEveryMs: 0, sessionTimeoutMs: SESSION_MS }
  const member = sampler.between('member', 1, group.members)
  const awayMs = sampler.pick('away', [50, 300, 900])
  return {
    ...plan,
    workload: plan.workload.map((client) => (client === group ? restarted : client)),
    faults: [
      {
        atMs: FIRST_MS,
        kind: 'client-crash',
        target: `${group.name}-${member}`,
        untilMs: FIRST_MS + awayMs,
      },
    ],
    chaosMs: FIRST_MS + SESSION_MS,
  }
}
