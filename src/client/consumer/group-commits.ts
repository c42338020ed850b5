import { ErrorCode } from '../../wire/error-codes.ts'
import type { Cluster } from '../network/cluster.ts'
import type { Coordinator } from '../network/coordinator.ts'
import { GroupOffsets, type CommitIdentity, type OffsetAndMetadata } from './group-offsets.ts'
import { isRetriableForMember, KafkaError } from '../kafka-error.ts'
import { withRetries } from '../retry.ts'

export interface GroupCommitsOptions {
  readonly cluster: Cluster
  readonly coordinator: Coordinator
  /** The generation is -1 if the consumer is not a member. */
  readonly identity: () => CommitIdentity
  /** Whether OffsetFetch also carries the member ID and epoch (KIP-848). */
  readonly readsAsMember: boolean
  /** Whether a commit requires membership. False with a manual assignment. */
  readonly needsMembership: () => boolean
  /** Receives commit errors, which may show that the membership was lost. */
  readonly onCommitError: (error: Error) => void
}

/** Commits offsets with the consumer's current member ID and generation. */
export class GroupCommits {
  readonly offsets: GroupOffsets
  readonly #options: GroupCommitsOptions

  constructor(options: GroupCommitsOptions) {
    this.#options = options
    const { cluster, coordinator, identity, readsAsMember } = options
    this.offsets = new GroupOffsets(cluster, coordinator, readsAsMember ? identity : null)
  }

  /** Commits with retries. Fails with `KafkaError` if the consumer has lost its membership. */
  commit(
    offsets: readonly OffsetAndMetadata[],
    timeoutMs: number,
    done: (error: Error | null) => void,
  ): void {
    const { cluster, coordinator } = this.#options
    withRetries<true>({
      what: `commit offsets of group "${coordinator.key}"`,
      ...cluster.retryDefaults,
      timeoutMs,
      isRetriable: isRetriableForMember,
      attempt: (_remainingMs, finishAttempt) =>
        this.commitOnce(offsets, (error) => finishAttempt(error, error === null ? true : null)),
      done: (error) => done(error),
    })
  }

  commitOnce(offsets: readonly OffsetAndMetadata[], done: (error: Error | null) => void): void {
    const identity = this.#options.identity()
    if (offsets.length > 0 && this.#options.needsMembership() && identity.generation < 0) {
      const error = new KafkaError(
        ErrorCode.UNKNOWN_MEMBER_ID,
        'the consumer is not a member of the group',
      )
      this.#options.cluster.ports.clock.after(0, 'client.refused', () => done(error))
      return
    }
    this.offsets.commit(offsets, identity, (error) => {
      if (error !== null) this.#options.onCommitError(error)
      done(error)
    })
  }
}
