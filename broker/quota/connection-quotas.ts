import { present } from '../../src/base/assert.ts'
import type { Config } from '../../src/base/config-def.ts'
import { parseConfigValue } from '../../src/base/config-value.ts'
import { ConfigError } from '../../src/base/errors.ts'
import { listenerPrefix } from '../../src/base/with-prefix.ts'
import type { Clock, Timer } from '../../src/ports/clock.ts'
import type { EventFields, EventSink } from '../../src/ports/events.ts'
import type { Address } from '../../src/ports/network.ts'
import { isExemptListener } from './quota-exemptions.ts'
import { canonicalAddress, connectionOverrideOf, type QuotaLimits } from './quota-limits.ts'
import { quotaWindowOf, SampledRate } from './sampled-rate.ts'
import { SensorCache } from './sensor-cache.ts'

export interface ConnectionQuotasOptions {
  readonly config: Config
  /** The dynamic configs of this broker, which may include listener limits. */
  readonly perBroker: () => ReadonlyMap<string, string>
  /** Not the steady clock, so that a test can advance through a throttle. */
  readonly clock: Clock
  readonly events: EventSink
  readonly limits: QuotaLimits
  readonly listenerNames: readonly string[]
  readonly interBrokerName: string | null
}

/** A connection whose requests wait until it is admitted. */
export interface LimitedConnection {
  readonly remote: Address
  readonly lastActivityMs: number
  admit(): void
  /** Closes the connection, but not synchronously. */
  reject(reason: string): void
  /** Closes the connection after the delay, or calls `onExempt` if its client is exempt. */
  rejectAfter(delayMs: number, reason: string, onExempt: () => void): void
}

interface ListenerState {
  readonly name: string
  /** Only the listener's own limits apply, and its connections count towards no other. */
  readonly isExempt: boolean
  /** The broker-wide limits do not hold back its connections (KIP-402). */
  readonly isProtected: boolean
  readonly rate: SampledRate
  readonly admitted: Set<LimitedConnection>
  /** In order of arrival. */
  readonly waiting: Set<LimitedConnection>
  /** The waiting connection that has been charged to the creation rates. */
  charged: LimitedConnection | null
  timer: Timer | null
}

type ListenerLimit = 'max.connections' | 'max.connection.creation.rate'

const UNLIMITED = 2_147_483_647
/** Kafka leaves waiting connections in the TCP backlog. Here they are accepted, so they need a bound. */
const MAX_WAITING_CONNECTIONS = 1000

/**
 * The connection limits of the broker listeners, or of the controller listeners (KIP-402, KIP-612).
 * As in Kafka, a connection over a broker or listener limit waits, and a connection over a limit
 * for its address is closed.
 */
export class ConnectionQuotas {
  readonly #options: ConnectionQuotasOptions
  readonly #listeners = new Map<string, ListenerState>()
  readonly #rate: SampledRate
  readonly #addressRates: SensorCache<SampledRate>
  readonly #addressCounts = new Map<string, number>()
  #count = 0

  /** Throws `ConfigError` for an invalid listener limit. */
  constructor(options: ConnectionQuotasOptions) {
    const { config, listenerNames, interBrokerName } = options
    const window = quotaWindowOf(config, 'quota')
    this.#options = options
    this.#rate = new SampledRate(window)
    this.#addressRates = new SensorCache(SampledRate, window)
    for (const name of listenerNames) {
      validateListenerLimits(config, name)
      this.#listeners.set(name, {
        name,
        isExempt: isExemptListener(config, name),
        isProtected: name === interBrokerName && listenerNames.length > 1,
        rate: new SampledRate(window),
        admitted: new Set(),
        waiting: new Set(),
        charged: null,
        timer: null,
      })
    }
  }

  /** Admits or rejects a new connection, synchronously unless it has to wait. */
  add(listenerName: string, connection: LimitedConnection): void {
    const listener = this.#listener(listenerName)
    if (listener.waiting.size >= MAX_WAITING_CONNECTIONS) {
      return connection.reject(`${MAX_WAITING_CONNECTIONS} connections are already waiting`)
    }
    listener.waiting.add(connection)
    this.#admitWaiting(listener)
    if (listener.waiting.has(connection) && !this.#hasSlot(listener)) {
      this.#emitThrottled(listener, connection, 'max.connections', null)
    }
  }

  /** Call when a connection has closed. */
  remove(listenerName: string, connection: LimitedConnection): void {
    const listener = this.#listener(listenerName)
    listener.waiting.delete(connection)
    if (this.#release(listener, connection)) this.admitWaiting()
  }

  /** Forgets the waiting connections of a listener that is closing. */
  close(listenerName: string): void {
    const listener = this.#listener(listenerName)
    listener.waiting.clear()
    if (listener.timer !== null) this.#options.clock.cancel(listener.timer)
    listener.timer = null
  }

  /** Call when a limit may have been raised. */
  admitWaiting(): void {
    for (const listener of this.#listeners.values()) this.#admitWaiting(listener)
  }

  #listener(name: string): ListenerState {
    return present(this.#listeners.get(name), `listener ${name}`)
  }

  #admitWaiting(listener: ListenerState): void {
    for (const connection of listener.waiting) {
      if (listener.timer === null && listener.charged !== connection) {
        this.#chargeRates(listener, connection)
      }
      if (listener.timer !== null || !this.#hasSlot(listener)) return
      listener.waiting.delete(connection)
      listener.charged = null
      if (listener.isExempt || this.#isWithinAddressLimits(listener, connection)) {
        this.#admit(listener, connection)
      }
    }
  }

  #chargeRates(listener: ListenerState, connection: LimitedConnection): void {
    const { clock } = this.#options
    const name = 'max.connection.creation.rate'
    listener.charged = connection
    const delayMs = Math.max(
      this.#charge(listener.rate, this.#listenerLimit(listener, name)),
      this.#charge(this.#rate, this.#brokerLimit(listener, name)),
    )
    if (delayMs === 0) return
    listener.timer = clock.after(delayMs, 'connection.rate', () => {
      listener.timer = null
      this.#admitWaiting(listener)
    })
    this.#emitThrottled(listener, connection, name, delayMs)
  }

  /** Returns the delay for one more connection, which is at most one sample. */
  #charge(rate: SampledRate, perSecond: number, count = 1): number {
    if (perSecond === UNLIMITED) return 0
    const nowMs = this.#options.clock.monoMs()
    rate.record(count, nowMs)
    return Math.min(rate.throttleTimeMs(perSecond, nowMs), this.#addressRates.window.sampleMs)
  }

  #hasSlot(listener: ListenerState): boolean {
    const limit = this.#brokerLimit(listener, 'max.connections')
    const hasOwnSlot = listener.admitted.size < this.#listenerLimit(listener, 'max.connections')
    return hasOwnSlot && this.#count < limit
  }

  /** Rejects the connection if it returns false. */
  #isWithinAddressLimits(listener: ListenerState, connection: LimitedConnection): boolean {
    const { config, limits, clock } = this.#options
    const address = canonicalAddress(connection.remote.host)
    const maxCount =
      connectionOverrideOf(address, config.string('max.connections.per.ip.overrides')) ??
      config.int('max.connections.per.ip')
    if ((this.#addressCounts.get(address) ?? 0) >= maxCount) {
      connection.reject(`${address} has reached max.connections.per.ip=${maxCount}`)
      return false
    }
    const perSecond = limits.ofAddress(address)
    if (perSecond === null) return true
    const rate = this.#addressRates.get(address, clock.monoMs())
    const delayMs = this.#charge(rate, perSecond)
    if (delayMs === 0) return true
    // A rejected connection counts towards no rate, so one address cannot use up the broker's.
    const name = 'max.connection.creation.rate'
    this.#charge(rate, perSecond, -1)
    this.#charge(listener.rate, this.#listenerLimit(listener, name), -1)
    this.#charge(this.#rate, this.#brokerLimit(listener, name), -1)
    this.#emitThrottled(listener, connection, 'connection_creation_rate', delayMs)
    const reason = `${address} has exceeded connection_creation_rate=${perSecond}`
    connection.rejectAfter(delayMs, reason, () => this.#admit(listener, connection))
    return false
  }

  #admit(listener: ListenerState, connection: LimitedConnection): void {
    listener.admitted.add(connection)
    this.#adjustCounts(listener, connection, 1)
    const limit = this.#options.config.int('max.connections')
    if (listener.isProtected && !listener.isExempt && this.#count > limit) this.#evict(limit)
    connection.admit()
  }

  /** Closes the least recently used connection of the other listeners. */
  #evict(limit: number): void {
    let oldest: readonly [ListenerState, LimitedConnection] | null = null
    for (const listener of this.#listeners.values()) {
      if (listener.isProtected || listener.isExempt) continue
      for (const connection of listener.admitted) {
        const isOlder = connection.lastActivityMs < (oldest?.[1].lastActivityMs ?? Infinity)
        if (isOlder) oldest = [listener, connection]
      }
    }
    if (oldest === null) return
    this.#release(...oldest)
    oldest[1].reject(`An inter-broker connection needs its slot of max.connections=${limit}`)
  }

  #release(listener: ListenerState, connection: LimitedConnection): boolean {
    if (!listener.admitted.delete(connection)) return false
    this.#adjustCounts(listener, connection, -1)
    return true
  }

  #adjustCounts(listener: ListenerState, { remote }: LimitedConnection, change: 1 | -1): void {
    if (listener.isExempt) return
    const address = canonicalAddress(remote.host)
    const count = (this.#addressCounts.get(address) ?? 0) + change
    if (count === 0) this.#addressCounts.delete(address)
    else this.#addressCounts.set(address, count)
    this.#count += change
  }

  #brokerLimit({ isExempt, isProtected }: ListenerState, name: ListenerLimit): number {
    return isExempt || isProtected ? UNLIMITED : this.#options.config.int(name)
  }

  #listenerLimit(listener: ListenerState, name: ListenerLimit): number {
    const { perBroker, config } = this.#options
    const key = listenerPrefix(listener.name) + name
    return parseLimit(perBroker().get(key)) ?? parseLimit(config.originals[key]) ?? UNLIMITED
  }

  #emitThrottled(
    { name: listener }: ListenerState,
    { remote }: LimitedConnection,
    limit: EventFields['connection.throttled']['limit'],
    throttleTimeMs: number | null,
  ): void {
    const client = `${remote.host}:${remote.port}`
    this.#options.events.emit('connection.throttled', { client, listener, limit, throttleTimeMs })
  }
}

function parseLimit(text: string | undefined): number | null {
  if (text === undefined) return null
  const parsed = parseConfigValue('int', text)
  const value = 'value' in parsed ? parsed.value : null
  return typeof value === 'number' && value >= 0 ? value : null
}

function validateListenerLimits(config: Config, listenerName: string): void {
  for (const name of ['max.connections', 'max.connection.creation.rate'] as const) {
    const key = listenerPrefix(listenerName) + name
    const text = config.originals[key]
    if (text === undefined || parseLimit(text) !== null) continue
    throw new ConfigError(
      `Invalid value ${text} for configuration ${key}: expected an integer of at least 0`,
    )
  }
}
