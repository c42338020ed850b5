import type { CommitIdentity } from '../../../src/client/consumer/group-offsets.ts'

export interface Membership {
  /** Null while the member is not in the current generation. */
  readonly committer: CommitIdentity | null
  /** No rebalance is in progress, so periodic commits may run. */
  readonly isSettled: boolean
  begin(): void
  onCommitError(error: Error): void
  /** Revokes all partitions, leaves the group and rejoins. */
  churn(): void
  /** Revokes all partitions and leaves the group permanently. */
  end(done: () => void): void
  /** Cancels timers without notifying the coordinator. */
  close(): void
}
