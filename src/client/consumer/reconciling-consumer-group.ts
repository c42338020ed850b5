import { ConsumerGroup, type ConsumerGroupOptions } from './consumer-group.ts'
import { without } from './rebalance-steps.ts'
import { ReconcilingMember } from './reconciling-member.ts'

export interface ReconcilingConsumerGroupOptions extends ConsumerGroupOptions {
  readonly rackId: string | null
  /** `group.remote.assignor`, or null for the broker's default. */
  readonly serverAssignor: string | null
}

/**
 * Group membership with the consumer protocol (KIP-848). Rebalances are incremental: the consumer
 * commits and revokes partitions before it acknowledges the new assignment.
 */
export class ReconcilingConsumerGroup extends ConsumerGroup<ReconcilingConsumerGroupOptions> {
  protected readonly member: ReconcilingMember
  #topics: readonly string[] = []
  #lostBy: Error | null = null

  constructor(options: ReconcilingConsumerGroupOptions) {
    super(options, { readsAsMember: true })
    const { onProgress } = options
    this.member = new ReconcilingMember({
      ...options,
      coordinator: this.coordinator,
      rebalanceTimeoutMs: options.maxPollIntervalMs,
      handler: {
        subscription: () => ({ topics: this.#topics, regex: this.#regex }),
        onTarget: onProgress,
        onLost: (error) => {
          this.#lostBy = error
          onProgress()
        },
        onFailed: (error) => {
          this.#lostBy = error
          options.onError(error)
        },
      },
    })
  }

  get generation(): number {
    return this.member.epoch
  }

  get isStable(): boolean {
    return this.member.state === 'member'
  }

  resubscribe(): void {
    const { updater } = this.options
    const { kind } = this.options.subscription.mode
    // Assignments carry topic IDs, so resolving those of a broker-side pattern needs all topics.
    updater.trackAll(kind === 'pattern' || kind === 'regex')
    this.#topics = this.subscribedTopics()
    updater.track(this.#topics)
    this.member.resubscribe()
    this.options.onProgress()
  }

  step(): boolean {
    if (this.steps.isRunning) return false
    const { subscription } = this.options
    if (this.#lostBy !== null) {
      const cause = this.#lostBy
      this.#lostBy = null
      const partitions = without(subscription.assigned, [])
      if (partitions.length > 0) {
        this.steps.run((done) => this.steps.lose(partitions, cause, done))
        return false
      }
    }
    if (this.member.state === 'unjoined') {
      const isEmptyPattern = subscription.mode.kind === 'pattern' && this.#topics.length === 0
      if (!isEmptyPattern) this.member.join()
      return false
    }
    if (this.member.target === null) return this.member.state === 'member'
    this.steps.run((done) => this.#reconcile(done))
    return false
  }

  onPollTimeout(error: Error): void {
    if (this.member.state === 'unjoined') return
    this.#lostBy = error
    this.member.leave(() => undefined)
  }

  onMetadata(): void {
    const topics = this.subscribedTopics()
    if (topics.join() === this.#topics.join()) return
    this.#topics = topics
    this.options.updater.track(topics)
    this.member.resubscribe()
    this.options.onProgress()
  }

  leave(done: () => void): void {
    const { subscription, onError } = this.options
    this.steps.revoke(without(subscription.assigned, []), (error) => {
      if (error !== null) onError(error)
      this.#lostBy = null
      this.member.leave(() => done())
    })
  }

  get #regex(): string | null {
    const { mode } = this.options.subscription
    return mode.kind === 'regex' ? mode.regex : null
  }

  /** Revokes, assigns and acknowledges. A newer target waits for the next `step`. */
  #reconcile(done: (error: Error | null) => void): void {
    const { subscription } = this.options
    const target = this.member.target ?? []
    const { membership } = this.member
    const revoked = without(subscription.assigned, target)
    this.steps.revoke(revoked, (revokeError) => {
      if (membership !== this.member.membership) return done(revokeError)
      const added = without(target, subscription.assigned)
      this.steps.assign(target, added, (error) => {
        if (membership === this.member.membership) this.member.acknowledge(target)
        done(revokeError ?? error)
      })
    })
  }
}
