import { TimeoutError } from '../../src/base/errors.ts'

/** Tracks the partitions of one topic that each group member reports owning. */
export class AssignmentTracker {
  readonly #partitions: number
  readonly #byMember = new Map<number, readonly number[]>()
  #wake: (() => void) | null = null

  constructor(partitions: number) {
    this.#partitions = partitions
  }

  set(member: number, partitions: readonly number[]): void {
    this.#byMember.set(member, partitions)
    this.#wake?.()
  }

  remove(member: number): void {
    this.#byMember.delete(member)
  }

  /** Resolves when the partitions are spread evenly over `members`, with one owner each. */
  async whenStable(members: number, limitMs: number): Promise<void> {
    const { promise, resolve, reject } = Promise.withResolvers<undefined>()
    const timer = setTimeout(() => reject(new TimeoutError(this.#describe(members))), limitMs)
    this.#wake = () => {
      if (this.#isStable(members)) resolve(undefined)
    }
    this.#wake()
    await promise.finally(() => clearTimeout(timer))
    this.#wake = null
  }

  #isStable(members: number): boolean {
    const all = [...this.#byMember.values()]
    const least = Math.floor(this.#partitions / members)
    if (all.filter((each) => each.length >= least).length < members) return false
    const owned = all.flat()
    return owned.length === this.#partitions && new Set(owned).size === owned.length
  }

  #describe(members: number): string {
    const all = [...this.#byMember.values()]
    const owned = all.flat()
    const some = `${all.filter((each) => each.length > 0).length} of ${members} members`
    return `The group did not stabilize: ${some} own ${new Set(owned).size} of ${this.#partitions} partitions (${owned.length} assignments)`
  }
}
