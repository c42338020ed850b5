import { messageOf } from '../../base/errors.ts'
import type { TopicPartition } from '../../base/topic-partition.ts'
import type { ConsumerGroupOptions, RebalanceHooks } from './consumer-group.ts'

type Done = (error: Error | null) => void

const NO_HOOKS: RebalanceHooks = {
  onAssigned: (_partitions, done) => done(null),
  onRevoked: (_partitions, done) => done(null),
  onLost: (_partitions, done) => done(null),
}

/** Changes the assignment of a consumer, with the application's hooks around every change, one at a time. */
export class RebalanceSteps {
  hooks: RebalanceHooks = NO_HOOKS
  readonly #options: ConsumerGroupOptions
  #isRunning = false

  constructor(options: ConsumerGroupOptions) {
    this.#options = options
  }

  get isRunning(): boolean {
    return this.#isRunning
  }

  /** Runs `step` as part of a poll, whose turn comes again after it. */
  run(step: (done: Done) => void): void {
    this.#isRunning = true
    step((error) => {
      this.#isRunning = false
      if (error !== null) this.#options.onError(error)
      else this.#options.onProgress()
    })
  }

  /** Commits if the consumer does that by itself, tells the application, and then lets go. */
  revoke(partitions: readonly TopicPartition[], done: Done): void {
    if (partitions.length === 0) return done(null)
    const { autoCommit } = this.#options
    const goOn = (): void => {
      this.hooks.onRevoked(partitions, (error) => {
        this.#keepWithout(partitions)
        done(error)
      })
    }
    if (autoCommit === null) goOn()
    else autoCommit(goOn)
  }

  /** They may be another's already, so there is nothing to commit. */
  lose(partitions: readonly TopicPartition[], why: Error, done: Done): void {
    const { cluster } = this.#options
    cluster.emit('client.partitions-lost', { count: partitions.length, why: messageOf(why) })
    this.hooks.onLost(partitions, (error) => {
      this.#keepWithout(partitions)
      done(error)
    })
  }

  /** `all` is what the consumer has from now on, `added` what the application is told of. */
  assign(all: readonly TopicPartition[], added: readonly TopicPartition[], done: Done): void {
    const { subscription, updater } = this.#options
    subscription.assign(all)
    updater.track(all.map(({ topic }) => topic))
    this.hooks.onAssigned(added, done)
  }

  #keepWithout(partitions: readonly TopicPartition[]): void {
    const { subscription } = this.#options
    subscription.assign(without(subscription.assigned, partitions))
  }
}

/** What is in `all` and not in `some`, as plain partitions. */
export function without(
  all: readonly TopicPartition[],
  some: readonly TopicPartition[],
): readonly TopicPartition[] {
  const names = new Set(some.map(({ topic, partition }) => `${topic}-${partition}`))
  return all
    .filter(({ topic, partition }) => !names.has(`${topic}-${partition}`))
    .map(({ topic, partition }) => ({ topic, partition }))
}
