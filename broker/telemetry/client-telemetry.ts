import type { Config } from '../../src/base/config-def.ts'
import { splitList } from '../../src/base/split-list.ts'
import { randomUuid, ZERO_UUID, type Uuid } from '../../src/base/uuid.ts'
import { JavaPattern } from '../../src/base/patterns/java-pattern.ts'
import { catchPatternError } from '../../src/base/patterns/pattern-error.ts'
import type { Clock } from '../../src/ports/clock.ts'
import type { EventSink } from '../../src/ports/events.ts'
import type { Random } from '../../src/ports/random.ts'
import { crc32c } from '#crc'
import { ErrorCode } from '../../src/wire/error-codes.ts'
import { ResourceType, type ConfigsImage } from '../metadata/configs-image.ts'
import { TelemetryInstance } from './telemetry-instance.ts'

/** The client attributes that subscriptions match on. */
export interface TelemetryClient {
  readonly clientId: string
  readonly host: string
  readonly port: number
}

export interface TelemetrySubscription {
  readonly clientInstanceId: Uuid
  /** Changes whenever the metrics or the interval change. */
  readonly subscriptionId: number
  readonly pushIntervalMs: number
  /** Metric name prefixes: `*` for all metrics, or empty for none. */
  readonly metrics: readonly string[]
}

export interface TelemetryPush {
  readonly clientInstanceId: Uuid
  readonly subscriptionId: number
  readonly isTerminating: boolean
  readonly compressionType: number
  readonly metrics: Buffer
}

export interface ClientTelemetryOptions {
  readonly config: Config
  readonly configs: () => ConfigsImage
  readonly clock: Clock
  readonly random: Random
  readonly events: EventSink
}

const DEFAULT_INTERVAL_MS = 300_000
const ALL = '*'
/** none, gzip, snappy, lz4, zstd. */
const COMPRESSION_TYPES: ReadonlySet<number> = new Set([0, 1, 2, 3, 4])
/** The number of clients tracked. An evicted client is treated as new. */
const MAX_INSTANCES = 1000

/**
 * Serves client metrics subscriptions (KIP-714) from the client metrics configs. Pushed metrics are
 * not consumed: a push is only validated and reported as an event.
 */
export class ClientTelemetry {
  readonly #options: ClientTelemetryOptions
  readonly #instances = new Map<Uuid, TelemetryInstance>()

  constructor(options: ClientTelemetryOptions) {
    this.#options = options
  }

  /** Assigns an instance id if needed. Null if the client repeats the request within its interval. */
  subscribe(clientInstanceId: Uuid, client: TelemetryClient): TelemetrySubscription | null {
    const { random, clock } = this.#options
    const id =
      clientInstanceId === ZERO_UUID ? randomUuid((count) => random.bytes(count)) : clientInstanceId
    const subscription = this.#subscriptionOf(id, client)
    const instance = this.#instanceOf(subscription)
    if (!instance.admitGet(clock.monoMs())) return null
    instance.lastError = ErrorCode.NONE
    return subscription
  }

  push(push: TelemetryPush, client: TelemetryClient): ErrorCode {
    const { clientInstanceId } = push
    if (clientInstanceId === ZERO_UUID) return ErrorCode.INVALID_REQUEST
    const instance = this.#instanceOf(this.#subscriptionOf(clientInstanceId, client))
    instance.lastError = this.#admit(push, instance)
    if (instance.lastError !== ErrorCode.NONE) return instance.lastError
    instance.isTerminated = push.isTerminating
    this.#options.events.emit('telemetry.received', {
      client: client.clientId,
      clientInstanceId,
      bytes: push.metrics.length,
    })
    return ErrorCode.NONE
  }

  #admit(push: TelemetryPush, instance: TelemetryInstance): ErrorCode {
    const { clock, config } = this.#options
    if (instance.isTerminated) return ErrorCode.INVALID_REQUEST
    if (!instance.admitPush(clock.monoMs()) && !push.isTerminating) {
      return ErrorCode.THROTTLING_QUOTA_EXCEEDED
    }
    if (push.subscriptionId !== instance.subscriptionId) return ErrorCode.UNKNOWN_SUBSCRIPTION_ID
    if (!COMPRESSION_TYPES.has(push.compressionType)) return ErrorCode.UNSUPPORTED_COMPRESSION_TYPE
    const isTooLarge = push.metrics.length > config.int('telemetry.max.bytes')
    return isTooLarge ? ErrorCode.TELEMETRY_TOO_LARGE : ErrorCode.NONE
  }

  #subscriptionOf(id: Uuid, client: TelemetryClient): TelemetrySubscription {
    const { metrics, pushIntervalMs } = this.#matchSubscriptions(id, client)
    const text = JSON.stringify([id, pushIntervalMs, metrics])
    // The protocol field is a signed 32-bit integer.
    const subscriptionId = crc32c(Buffer.from(text)) | 0
    return { clientInstanceId: id, subscriptionId, pushIntervalMs, metrics }
  }

  #matchSubscriptions(
    id: Uuid,
    client: TelemetryClient,
  ): { readonly metrics: readonly string[]; readonly pushIntervalMs: number } {
    const configs = this.#options.configs()
    const metrics = new Set<string>()
    let pushIntervalMs = Infinity
    for (const { resourceType, resourceName } of configs.resources()) {
      if (resourceType !== ResourceType.CLIENT_METRICS) continue
      const own = configs.of(resourceType, resourceName)
      if (!matchesClient(own.get('match') ?? '', id, client)) continue
      for (const name of splitList(own.get('metrics') ?? '')) metrics.add(name)
      const intervalMs = Number(own.get('interval.ms') ?? DEFAULT_INTERVAL_MS)
      pushIntervalMs = Math.min(pushIntervalMs, intervalMs)
    }
    return {
      metrics: metrics.has(ALL) ? [ALL] : [...metrics].sort(),
      pushIntervalMs: pushIntervalMs === Infinity ? DEFAULT_INTERVAL_MS : pushIntervalMs,
    }
  }

  /** A changed subscription resets the client's state. */
  #instanceOf(subscription: TelemetrySubscription): TelemetryInstance {
    const { clientInstanceId, subscriptionId, pushIntervalMs } = subscription
    const known = this.#instances.get(clientInstanceId)
    if (known?.subscriptionId === subscriptionId) return known
    const instance = new TelemetryInstance(subscriptionId, pushIntervalMs)
    this.#instances.set(clientInstanceId, instance)
    const [oldest] = this.#instances.keys()
    if (this.#instances.size > MAX_INSTANCES && oldest !== undefined) this.#instances.delete(oldest)
    return instance
  }
}

/** Every pattern must fully match its client attribute. */
function matchesClient(match: string, id: Uuid, client: TelemetryClient): boolean {
  const attributes: ReadonlyMap<string, string> = new Map([
    ['client_instance_id', id],
    ['client_id', client.clientId],
    ['client_source_address', client.host],
    ['client_source_port', String(client.port)],
  ])
  return splitList(match).every((pattern) => {
    const at = pattern.indexOf('=')
    const attribute = attributes.get(pattern.slice(0, at).trim())
    return attribute !== undefined && matchesFully(pattern.slice(at + 1).trim(), attribute)
  })
}

/** A stored pattern that is unsupported here, or exceeds the step limit, matches no client. */
function matchesFully(expression: string, text: string): boolean {
  return catchPatternError(() => new JavaPattern(expression).test(text)) === true
}
