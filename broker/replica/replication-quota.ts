import type { Config } from '../../src/base/config-def.ts'
import type { BrokerId } from '../../src/base/ids.ts'
import type { Clock, Timer } from '../../src/ports/clock.ts'
import type { EventSink } from '../../src/ports/events.ts'
import { ResourceType } from '../metadata/configs-image.ts'
import type { MetadataImage } from '../metadata/image.ts'
import { quotaWindowOf, SampledRate } from '../quota/sampled-rate.ts'
import type { Partition } from './partition.ts'

export interface ReplicationQuotaOptions {
  readonly brokerId: BrokerId
  readonly config: Config
  /** Not the steady clock, so that a test can advance through a throttle. */
  readonly clock: Clock
  readonly events: EventSink
  readonly image: () => MetadataImage
}

type Side = 'leader' | 'follower'
type PartitionId = Pick<Partition, 'topic' | 'partition'>

/**
 * Limits the bytes that a broker sends or fetches for its throttled replicas (KIP-73). The traffic
 * of in-sync replicas counts towards the rate, but is never held back.
 */
export class ReplicationQuota {
  readonly #side: Side
  readonly #options: ReplicationQuotaOptions
  readonly #rate: SampledRate
  readonly #sampleMs: number
  /** This broker's throttled partitions, by the immutable config overrides of their topic. */
  readonly #throttled = new WeakMap<object, ReadonlySet<number> | '*'>()
  /** The keys of the partitions that were held back since the last release. */
  readonly #held = new Set<string>()
  #bytesPerSecond = Infinity
  #releases = 0
  #onRelease: (keys: readonly string[]) => void = () => undefined
  #timer: Timer | null = null

  constructor(side: Side, options: ReplicationQuotaOptions) {
    const window = quotaWindowOf(options.config, 'replication.quota')
    this.#side = side
    this.#options = options
    this.#rate = new SampledRate(window)
    this.#sampleMs = window.sampleMs
  }

  get isEnabled(): boolean {
    return this.#bytesPerSecond !== Infinity
  }

  /** How often held partitions have been released. */
  get releases(): number {
    return this.#releases
  }

  /**
   * Calls `listener` within one sample after the rate is back under the limit. Fetches wait in
   * steady time, so without this an advance of the clock would not move a throttled replica.
   */
  onRelease(listener: (keys: readonly string[]) => void): void {
    this.#onRelease = listener
  }

  close(): void {
    this.#bytesPerSecond = Infinity
    if (this.#timer !== null) this.#options.clock.cancel(this.#timer)
  }

  /** Call when the broker's dynamic configs may have changed. */
  reconfigure(): void {
    const { image, brokerId } = this.#options
    const name = `${this.#side}.replication.throttled.rate`
    this.#bytesPerSecond = dynamicRateOf(image(), brokerId, name)
  }

  record(partition: PartitionId, bytes: number): void {
    if (bytes === 0 || !this.#isThrottled(partition)) return
    this.#rate.record(bytes, this.#options.clock.monoMs())
  }

  /** Whether `follower` must get no records of this partition for now. */
  holdsBack(replica: Partition, follower: BrokerId): boolean {
    if (!this.#isThrottled(replica) || this.#isInSync(replica, follower)) return false
    if (!this.#isExceeded()) return false
    this.#held.add(replica.key)
    if (this.#timer === null) {
      this.#releaseLater()
      const { topic, partition } = replica
      const fields = { topic, partition, side: this.#side, bytesPerSecond: this.#bytesPerSecond }
      this.#options.events.emit('replica.throttled', fields)
    }
    return true
  }

  #isExceeded(): boolean {
    return this.#rate.exceeds(this.#bytesPerSecond, this.#options.clock.monoMs())
  }

  #releaseLater(): void {
    this.#timer = this.#options.clock.after(this.#sampleMs, 'replica.throttle', () => {
      if (this.#isExceeded()) return this.#releaseLater()
      const keys = [...this.#held]
      this.#timer = null
      this.#held.clear()
      this.#releases += 1
      this.#onRelease(keys)
    })
  }

  /** A leader also counts a follower that it has proposed, because acks=all waits for it. */
  #isInSync({ leaderRole, topic, partition }: Partition, follower: BrokerId): boolean {
    if (leaderRole !== null) return leaderRole.inSync.maximal.has(follower)
    return this.#options.image().partition(topic, partition)?.isr.includes(follower) === true
  }

  #isThrottled({ topic, partition }: PartitionId): boolean {
    if (!this.isEnabled) return false
    const { image, brokerId } = this.#options
    const overrides = image().topicConfig(topic)
    let partitions = this.#throttled.get(overrides)
    if (partitions === undefined) {
      const replicas = overrides.get(`${this.#side}.replication.throttled.replicas`) ?? ''
      partitions = throttledPartitions(replicas, brokerId)
      this.#throttled.set(overrides, partitions)
    }
    return partitions === '*' || partitions.has(partition)
  }
}

export function replicationQuotas(
  options: ReplicationQuotaOptions,
): Record<Side, ReplicationQuota> {
  return {
    leader: new ReplicationQuota('leader', options),
    follower: new ReplicationQuota('follower', options),
  }
}

/** A rate that exists only as a dynamic broker config, in bytes per second; `Infinity` if unset. */
export function dynamicRateOf(
  { configs }: MetadataImage,
  brokerId: BrokerId,
  name: string,
): number {
  const text =
    configs.of(ResourceType.BROKER, String(brokerId)).get(name) ??
    configs.of(ResourceType.BROKER, '').get(name)
  const rate = Number(text)
  return rate > 0 ? rate : Infinity
}

/** Parses `*` or `partition:broker,...`, which the controller has validated. */
function throttledPartitions(replicas: string, brokerId: BrokerId): ReadonlySet<number> | '*' {
  if (replicas.trim() === '*') return '*'
  const pairs = replicas.split(',').map((replica) => replica.split(':').map(Number))
  return new Set(
    pairs.flatMap(([partition = -1, broker]) => (broker === brokerId ? partition : [])),
  )
}
