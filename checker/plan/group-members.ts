import type { GroupPlan } from './workload-plan.ts'

/** One member of a group as its plan has it. */
export interface PlannedMember {
  readonly protocol: 'classic' | 'consumer'
  /** Null: a dynamic member. */
  readonly instanceId: string | null
  /** After the start of the clients. */
  readonly joinAfterMs: number
}

/** Members are numbered from 1. In a mixed group every other one speaks the consumer protocol. */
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

/** Members of the consumer protocol have epochs of their own, and so have classic ones among them. */
export function hasMemberEpochs({ groupProtocol = 'classic' }: GroupPlan): boolean {
  return groupProtocol !== 'classic'
}
