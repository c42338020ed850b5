import { messageOf } from '../../base/errors.ts'
import type { TopicPartition } from '../../base/topic-partition.ts'
import type { Cluster } from '../network/cluster.ts'
import type { MetadataUpdater } from '../network/metadata-updater.ts'
import type { SubscriptionState } from './subscription-state.ts'

type Done = (error: Error | null) => void

/** Rebalance callbacks. The poll or leave operation that invokes one waits for `done`. */
export interface RebalanceHooks {
  onAssigned(partitions: readonly TopicPartition[], done: Done): void
  onRevoked(partitions: readonly TopicPartition[], done: Done): void
  onLost(partitions: readonly TopicPartition[], done: Done): void
}

export interface RebalanceOptions {
  readonly cluster: Cluster
  readonly updater: MetadataUpdater
  readonly subscription: SubscriptionState
  /** Commits the positions before a revocation. Null if auto-commit is disabled. */
  readonly autoCommit: ((done: Done) => void) | null
  readonly onProgress: () => void
  readonly onError: (error: Error) => void
}

export const NO_HOOKS: RebalanceHooks = {
  onAssigned: (_partitions, done) => done(null),
  onRevoked: (_partitions, done) => done(null),
  onLost: (_partitions, done) => done(null),
}

/** Applies assignment changes one at a time and invokes the rebalance hooks. */
export class RebalanceSteps {
  hooks: RebalanceHooks = NO_HOOKS
  readonly #options: RebalanceOptions
  #isRunning = false

  constructor(options: RebalanceOptions) {
    this.#options = options
  }

  get isRunning(): boolean {
    return this.#isRunning
  }

  /** Runs `step` and then resumes the poll. */
  run(step: (done: Done) => void): void {
    this.#isRunning = true
    step((error) => {
      this.#isRunning = false
      if (error !== null) this.#options.onError(error)
      else this.#options.onProgress()
    })
  }

  /** Auto-commits if enabled, calls `onRevoked` and then removes the partitions. */
  revoke(partitions: readonly TopicPartition[], done: Done): void {
    if (partitions.length === 0) return done(null)
    const { autoCommit } = this.#options
    const callHook = (): void => {
      this.hooks.onRevoked(partitions, (error) => {
        this.#unassign(partitions)
        done(error)
      })
    }
    if (autoCommit === null) callHook()
    else autoCommit(callHook)
  }

  /** Does not commit, because another member may already own the partitions. */
  lose(partitions: readonly TopicPartition[], cause: Error, done: Done): void {
    const { cluster } = this.#options
    cluster.emit('client.partitions-lost', { count: partitions.length, why: messageOf(cause) })
    this.hooks.onLost(partitions, (error) => {
      this.#unassign(partitions)
      done(error)
    })
  }

  /** `all` is the new assignment, and `added` is passed to `onAssigned`. */
  assign(all: readonly TopicPartition[], added: readonly TopicPartition[], done: Done): void {
    const { subscription, updater } = this.#options
    subscription.assign(all)
    updater.track(all.map(({ topic }) => topic))
    this.hooks.onAssigned(added, done)
  }

  #unassign(partitions: readonly TopicPartition[]): void {
    const { subscription } = this.#options
    subscription.assign(without(subscription.assigned, partitions))
  }
}

/** Returns the partitions of `all` that are not in `some`, without any extra fields. */
export function without(
  all: readonly TopicPartition[],
  some: readonly TopicPartition[],
): readonly TopicPartition[] {
  const names = new Set(some.map(({ topic, partition }) => `${topic}-${partition}`))
  return all
    .filter(({ topic, partition }) => !names.has(`${topic}-${partition}`))
    .map(({ topic, partition }) => ({ topic, partition }))
}
