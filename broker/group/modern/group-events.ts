import type { CoordinatorResult } from '../../coordinator/outcome.ts'
import type { GroupType, ShardContext } from '../group.ts'
import type { GroupError } from './group-error.ts'

/** Emits the events of a shard's groups of one type. */
export class GroupEvents {
  readonly #context: ShardContext
  readonly #type: GroupType
  /** The last state emitted for each group. */
  readonly #emittedStates = new Map<string, string>()
  #isLoaded = false

  constructor(context: ShardContext, type: GroupType) {
    this.#context = context
    this.#type = type
  }

  onLoaded(): void {
    this.#isLoaded = true
  }

  /** Adds a step to the outcome that emits the group's new state after the append. */
  withState<Result>(
    groupId: string,
    outcome: CoordinatorResult<Result>,
  ): CoordinatorResult<Result> {
    if (outcome.records.length === 0) return outcome
    const onAppended = (): void => {
      outcome.onAppended?.()
      this.#emitState(groupId)
    }
    return { ...outcome, onAppended }
  }

  /** Deletions that are replayed during loading emit no events. */
  emitDeleted(groupId: string): void {
    this.#emittedStates.delete(groupId)
    if (!this.#isLoaded) return
    const fields = { group: groupId, state: 'Dead', generation: 0, members: 0 }
    this.#context.events.emit('group.state-changed', fields)
  }

  emitRejectedHeartbeat(groupId: string, { errorCode }: GroupError): void {
    const fields = { group: groupId, request: `${this.#type}-heartbeat`, errorCode }
    this.#context.events.emit('group.request-refused', fields)
  }

  #emitState(groupId: string): void {
    const group = this.#context.groups.get(groupId)
    if (group?.type !== this.#type || this.#emittedStates.get(groupId) === group.state) return
    const { state, generation, memberIds } = group
    this.#emittedStates.set(groupId, state)
    const fields = { group: groupId, state, generation, members: [...memberIds].length }
    this.#context.events.emit('group.state-changed', fields)
  }
}
