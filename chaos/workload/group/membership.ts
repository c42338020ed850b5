import type { CommitIdentity } from '../../../src/client/consumer/group-offsets.ts'

/** How a member of the workload takes part in its group, under one of the two protocols. */
export interface Membership {
  /** Who commits now; null while it is not in its round. */
  readonly committer: CommitIdentity | null
  /** Nothing is under way: the time for the commits that come by the clock. */
  readonly isSettled: boolean
  begin(): void
  onCommitError(error: Error): void
  /** Gives everything up, leaves, and joins again. */
  churn(): void
  /** Gives everything up and leaves for good. */
  end(done: () => void): void
  /** Ends its timers without a word. */
  close(): void
}
