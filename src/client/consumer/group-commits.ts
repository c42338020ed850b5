import { ErrorCode } from '../../wire/error-codes.ts'
import type { Cluster } from '../network/cluster.ts'
import type { Coordinator } from '../network/coordinator.ts'
import { GroupOffsets, type CommitIdentity, type OffsetAndMetadata } from './group-offsets.ts'
import { isRetriableForMember, KafkaError } from '../kafka-error.ts'
import { withRetries } from '../retry.ts'

export interface GroupCommitsOptions {
  readonly cluster: Cluster
  readonly coordinator: Coordinator
  /** Who commits; generation -1 while it is no member. */
  readonly identity: () => CommitIdentity
  /** Whether reading committed offsets needs an identity too (KIP-848). */
  readonly readsAsMember: boolean
  /** Whether only members may commit: false for assigned partitions. */
  readonly needsMembership: () => boolean
  /** The answer may say that the membership is over. */
  readonly onRefused: (error: Error) => void
}

/** Commits the offsets of a consumer as the member it is at that moment. */
export class GroupCommits {
  readonly offsets: GroupOffsets
  readonly #options: GroupCommitsOptions

  constructor(options: GroupCommitsOptions) {
    this.#options = options
    const { cluster, coordinator, identity, readsAsMember } = options
    this.offsets = new GroupOffsets(cluster, coordinator, readsAsMember ? identity : null)
  }

  /** With retries. Fails with `KafkaError` when this consumer is no member of its round any more. */
  commit(
    offsets: readonly OffsetAndMetadata[],
    timeoutMs: number,
    done: (error: Error | null) => void,
  ): void {
    const { cluster, coordinator } = this.#options
    withRetries<true>({
      what: `commit offsets of group "${coordinator.key}"`,
      clock: cluster.ports.clock,
      random: cluster.ports.random,
      backoff: cluster.retryBackoff,
      timeoutMs,
      isRetriable: isRetriableForMember,
      attempt: (_remainingMs, tried) =>
        this.commitOnce(offsets, (error) => tried(error, error === null ? true : null)),
      done: (error) => done(error),
    })
  }

  commitOnce(offsets: readonly OffsetAndMetadata[], done: (error: Error | null) => void): void {
    const identity = this.#options.identity()
    if (offsets.length > 0 && this.#options.needsMembership() && identity.generation < 0) {
      const error = new KafkaError(ErrorCode.UNKNOWN_MEMBER_ID, 'not a member of the group now')
      this.#options.cluster.ports.clock.after(0, 'client.refused', () => done(error))
      return
    }
    this.offsets.commit(offsets, identity, (error) => {
      if (error !== null) this.#options.onRefused(error)
      done(error)
    })
  }
}
