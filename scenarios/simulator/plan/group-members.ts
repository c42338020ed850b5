import type { GroupPlan } from './workload-plan.ts'

export interface PlannedMember {
  readonly protocol: 'classic' | 'consumer'
  /** Null for a dynamic member. */
  readonly instanceId: string | null
  /** Relative to the start of the clients. */
  readonly joinAfterMs: number
}

/** Members are numbered from 1. In a mixed group, even-numbered ones use the consumer protocol. */
export function plannedMember(plan: GroupPlan, number: number): PlannedMember {
  const { name, members, isStatic, late, groupProtocol = 'classic' } = plan
  const early = members - (late?.members ?? 0)
  const isLate = number > early
  const instance = isLate && late?.takesOver === true ? number - early : number
  const mixed = number % 2 === 1 ? 'classic' : 'consumer'
  return {
    protocol: groupProtocol === 'mixed' ? mixed : groupProtocol,
    instanceId: isStatic ? `${name}-${instance}` : null,
    joinAfterMs: isLate ? (late?.afterMs ?? 0) : 0,
  }
}

/** Under KIP-848 every member has its own epoch, including classic members of a mixed group. */
export function hasMemberEpochs({ groupProtocol = 'classic' }: GroupPlan): boolean {
  return groupProtocol !== 'classic'
}
