import { assert } from '../../../src/base/assert.ts'
import { ClassicGroup } from '../classic-group.ts'
import type { Group } from '../group.ts'

/** Looks up, creates and deletes a shard's groups of one class while their records are replayed. */
export class ReplayedGroups<Own extends Group> {
  readonly #groups: Map<string, Group>
  readonly #class: new (groupId: string) => Own

  constructor(groups: Map<string, Group>, groupClass: new (groupId: string) => Own) {
    this.#groups = groups
    this.#class = groupClass
  }

  /** Null if the group does not exist or has another type. */
  find(groupId: string): Own | null {
    const group = this.#groups.get(groupId)
    return group instanceof this.#class ? group : null
  }

  /** May replace a simple classic group, which earlier offset records in the log created. */
  getOrCreate(groupId: string): Own {
    const before = this.#groups.get(groupId)
    const mayReplace = before === undefined || (before instanceof ClassicGroup && before.isSimple)
    const type = before?.type
    if (before instanceof this.#class) return before
    assert(mayReplace, `Group ${groupId} already exists as a ${type} group`)
    const group = new this.#class(groupId)
    this.#groups.set(groupId, group)
    return group
  }

  /** Returns false if there is no such group. */
  drop(groupId: string): boolean {
    const group = this.find(groupId)
    if (group === null) return false
    assert(group.isEmpty, `Deleted group ${groupId} still has members`)
    return this.#groups.delete(groupId)
  }
}
