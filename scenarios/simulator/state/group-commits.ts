import type { HistoryEntry } from '../history/history.ts'
import { generationScope, type CommitOperation } from '../history/operation.ts'
import type { CheckedCluster, StateCheck, StateReport } from './state-check.ts'
import { getOrInsert } from '../../../src/base/get-or-insert.ts'

/** The commits of one partition by one group. */
interface Commits {
  /** How many commits with this offset may have taken effect. */
  readonly possible: Map<number, number>
  readonly rejected: Set<number>
}

/**
 * A commit succeeds only if no member had received a later generation when it started. A
 * coordinator never stores an offset that only rejected commits contained.
 */
export class GroupCommitsCheck implements StateCheck {
  readonly #state: CheckedCluster
  readonly #report: StateReport
  readonly #groups = new Map<string, Map<string, Commits>>()
  /** The highest generation received by a group, or by one member under KIP-848. */
  readonly #announced = new Map<string, number>()
  /** That generation at the start of each commit, by history index. */
  readonly #announcedAt = new Map<number, number>()

  constructor(state: CheckedCluster, report: StateReport) {
    this.#state = state
    this.#report = report
  }

  onHistory(entry: HistoryEntry): void {
    const { operation } = entry
    if (operation.op === 'assigned') {
      const scope = generationScope(operation)
      const announced = this.#announced.get(scope) ?? -1
      this.#announced.set(scope, Math.max(announced, operation.generation))
    }
    if (operation.op === 'commit') this.#onCommit(entry, operation)
  }

  atBarrier(): void {
    this.#checkHeld()
  }

  atEnd(): void {
    this.#checkHeld()
  }

  #onCommit({ kind, index, of }: HistoryEntry, commit: CommitOperation): void {
    const { possible, rejected } = this.#commitsOf(commit)
    const { offset } = commit
    const count = possible.get(offset) ?? 0
    if (kind === 'invoke') {
      possible.set(offset, count + 1)
      this.#announcedAt.set(index, this.#announced.get(generationScope(commit)) ?? -1)
      return
    }
    const announced = this.#announcedAt.get(of)
    this.#announcedAt.delete(of)
    if (kind === 'fail') {
      rejected.add(offset)
      possible.set(offset, count - 1)
    }
    if (kind !== 'ok' || announced === undefined || commit.generation < 0) return
    if (!this.#state.budget.holdsDurability) return
    // KIP-848 accepts an older epoch for partitions that the member has owned since then.
    if (commit.isMemberEpoch === true && commit.expects === undefined) return
    this.#report.evaluated('stale-commits-rejected')
    if (commit.generation >= announced) return
    const what = `${commit.member} committed ${offset} of ${commit.topic}-${commit.partition}`
    const when = `in generation ${commit.generation} of ${commit.group}`
    this.#report.violated(
      'stale-commits-rejected',
      `${what} ${when}, after generation ${announced} had begun`,
    )
  }

  #checkHeld(): void {
    if (this.#groups.size === 0) return
    for (const node of this.#state.nodes.values()) {
      for (const shard of node.groupShards()) {
        if (!shard.isActive) continue
        for (const { groupId, offsets } of shard.groups()) {
          const commits = this.#groups.get(groupId)
          if (commits === undefined) continue
          for (const [key, offset] of offsets) this.#checkOffset(groupId, key, offset, commits)
        }
      }
    }
  }

  #checkOffset(
    groupId: string,
    key: string,
    offset: number,
    commits: ReadonlyMap<string, Commits>,
  ): void {
    const known = commits.get(key)
    if (known === undefined || known.rejected.size === 0) return
    this.#report.evaluated('stale-commits-rejected')
    if (!known.rejected.has(offset) || (known.possible.get(offset) ?? 0) > 0) return
    const message = `group ${groupId} stores offset ${offset} for ${key}, but every commit of it was rejected`
    this.#report.violated('stale-commits-rejected', message)
  }

  #commitsOf({ group, topic, partition }: CommitOperation): Commits {
    const partitions = getOrInsert(this.#groups, group, () => new Map())
    const key = `${topic}-${partition}`
    return getOrInsert(partitions, key, () => ({ possible: new Map(), rejected: new Set() }))
  }
}
