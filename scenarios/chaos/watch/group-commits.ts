import type { CommitEntry, RequestOutcome } from '../../../failures/history/journal/index.ts'
import type { RecordPosition } from '../report.ts'

interface Commit {
  readonly offset: number
  /** The previous offset, which is all that the application knows until `outcome` is delivered. */
  readonly previous: number
  readonly outcome: RequestOutcome
  /** The records that a share group has acknowledged. `offset` is then their number. */
  readonly acknowledged: Set<number>
}

/** The commits of one group in one topic, by partition. */
type Commits = Map<number, Commit>
type Partition = Omit<RecordPosition, 'offset'>

/** The offsets of the application's groups, according to its requests. */
export class GroupCommits {
  /** Whether a commit was part of a transaction, which the coordinator may have aborted. */
  hasTransactions = false
  isEmpty = true
  /** By topic, the groups that consume it. */
  readonly #groups = new Map<string, Map<string, Commits>>()
  /** The topics that no group has subscribed to since the last process started. */
  readonly #outdated = new Set<string>()

  onStart(): void {
    for (const topic of this.#groups.keys()) this.#outdated.add(topic)
  }

  subscribe(group: string, topic: string): Commits {
    const known = this.#groups.get(topic) ?? new Map<string, Commits>()
    // An application may use a new group ID in each process.
    if (this.#outdated.delete(topic) && !known.has(group)) known.clear()

    const commits = known.get(group) ?? new Map<number, Commit>()
    this.#groups.set(topic, known.set(group, commits))
    return commits
  }

  /** `outcome` is that of the request which made the commit final. */
  add(entry: CommitEntry, outcome: RequestOutcome): void {
    const commits = this.subscribe(entry.group, entry.topic)
    const { offset: previous = 0, acknowledged = new Set<number>() } =
      commits.get(entry.partition) ?? {}
    for (let at = entry.from ?? Infinity; at < entry.offset; at += 1) acknowledged.add(at)

    const offset = entry.from === undefined ? Math.max(previous, entry.offset) : acknowledged.size
    commits.set(entry.partition, { offset, previous, outcome, acknowledged })
    this.hasTransactions ||= entry.isTransactional
    this.isEmpty = false
  }

  /** Whether every group has committed this record. */
  has(record: RecordPosition): boolean {
    return this.#commitsOf(record).every((commit) => {
      if (commit === undefined) return false
      const { acknowledged, offset } = commit
      return acknowledged.size > 0 ? acknowledged.has(record.offset) : record.offset < offset
    })
  }

  /** The offset up to which the application knows that every group has committed. */
  confirmedOffset(partition: Partition): number {
    const offsets = this.#commitsOf(partition).map((commit) =>
      commit?.outcome.isDelivered === true ? commit.offset : (commit?.previous ?? 0),
    )
    return Math.min(...offsets)
  }

  #commitsOf({ topic, partition }: Partition): readonly (Commit | undefined)[] {
    const groups = this.#groups.get(topic)
    return groups === undefined
      ? [undefined]
      : [...groups.values()].map((each) => each.get(partition))
  }
}
