import type { Clock } from '../../src/ports/clock.ts'
import type { EventSink } from '../../src/ports/events.ts'
import type { Api } from '../../src/wire/schema.ts'
import type { QuotaLimit } from './quota-limits.ts'
import type { SampledRate } from './sampled-rate.ts'
import type { SensorCache } from './sensor-cache.ts'
import type { TokenBucket } from './token-bucket.ts'

export interface QuotaSensors {
  readonly produce: SensorCache<SampledRate>
  readonly fetch: SensorCache<SampledRate>
  readonly request: SensorCache<SampledRate>
  readonly mutation: SensorCache<TokenBucket>
}

export interface ChargedRequest {
  readonly api: Api<unknown, unknown>
  readonly apiVersion: number
  readonly clientId: string
  readonly sizeBytes: number
  /** Mutes the request's connection. Absent for a forwarded request. */
  readonly mute: ((throttleTimeMs: number) => void) | undefined
}

export interface RequestQuotaOptions {
  readonly request: ChargedRequest
  readonly user: string
  /** The byte rate or mutation quota for this API. */
  readonly apiLimit: QuotaLimit | null
  /** request_percentage */
  readonly timeLimit: QuotaLimit | null
  readonly sensors: QuotaSensors
  readonly clock: Clock
  readonly events: EventSink
}

/**
 * The cost model for request_percentage. Kafka measures thread time, but the core has no CPU clock
 * and takes no time in the simulator. A request costs a fixed time, plus a time for its own bytes
 * and the bytes that it fetches.
 */
const REQUEST_COST_MS = 0.1
const COST_MS_PER_BYTE = 1 / (1024 * 1024)
/** One percent of a thread is 10 ms per second. */
const MS_PER_PERCENT = 10
const MAX_THROTTLE_TIME_MS = 2_147_483_647

/** The first version of each API whose clients understand THROTTLING_QUOTA_EXCEEDED (KIP-599). */
const STRICT_SINCE: Readonly<Record<string, number>> = {
  CreateTopics: 6,
  DeleteTopics: 5,
  CreatePartitions: 3,
}

/** Charges one request to its client's quotas. The longest throttle time applies. */
export class RequestQuota {
  readonly #options: RequestQuotaOptions
  #throttle: { readonly limit: QuotaLimit; readonly timeMs: number } | null = null
  #isTimeCharged = false

  constructor(options: RequestQuotaOptions) {
    this.#options = options
  }

  /** A larger fetch would exceed the quota on its own, and so could never be admitted. */
  get maxFetchBytes(): number {
    const { apiLimit, sensors } = this.#options
    const { samples, sampleMs } = sensors.fetch.window
    if (apiLimit === null) return Infinity
    return Math.floor((apiLimit.value * (samples - 1) * sampleMs) / 1000)
  }

  /** Charges a fetch response. If it returns false, send an empty response, which costs no bytes. */
  admitFetch(bytes: number): boolean {
    const { sensors, clock } = this.#options
    const rate = this.#chargeBytes(sensors.fetch, bytes)
    this.#chargeTime(bytes)
    if (this.#throttle === null) return true
    rate?.record(-bytes, clock.monoMs())
    return false
  }

  /** Charges fetched bytes that are sent even if they exceed the quota. */
  chargeFetch(bytes: number): void {
    this.#chargeBytes(this.#options.sensors.fetch, bytes)
    this.#chargeTime(bytes)
  }

  /**
   * Charges the creation or deletion of partitions. A strict version is rejected while the bucket
   * is overdrawn. An older version is always admitted, and throttled afterwards.
   */
  admitMutation(partitions: number): boolean {
    const { apiLimit: limit, request, sensors, clock } = this.#options
    if (limit === null) return true
    const nowMs = clock.monoMs()
    const bucket = sensors.mutation.get(limit.sensorKey, nowMs)
    const isStrict = request.apiVersion >= (STRICT_SINCE[request.api.name] ?? 0)
    const isAdmitted = !isStrict || bucket.throttleTimeMs(limit.value, nowMs) === 0
    if (isAdmitted) bucket.take(partitions, limit.value, nowMs)
    if (!isStrict || !isAdmitted) this.#raise(limit, bucket.throttleTimeMs(limit.value, nowMs))
    return isAdmitted
  }

  /**
   * Charges what the handler has not, mutes the connection (KIP-219), and returns the response with
   * its throttle time. As in Kafka, a Produce request with acks=0 costs no request time.
   */
  complete<Response>(response: Response): Response {
    const { request, apiLimit, sensors, user, events } = this.#options
    if (request.api.name === 'Produce') this.#chargeBytes(sensors.produce, request.sizeBytes)
    const hasBody = typeof response === 'object' && response !== null
    if (hasBody && !this.#isTimeCharged) this.#chargeTime(0)
    // The controller reports its throttle time in the response to a forwarded request.
    if (hasBody && apiLimit !== null && 'throttleTimeMs' in response) {
      this.#raise(apiLimit, Number(response.throttleTimeMs ?? 0))
    }
    if (this.#throttle === null) return response
    const { limit, timeMs: throttleTimeMs } = this.#throttle
    if (request.mute !== undefined) {
      request.mute(throttleTimeMs)
      const { api, clientId } = request
      const quota = limit.name
      events.emit('quota.throttled', { quota, api: api.name, user, clientId, throttleTimeMs })
    }
    return hasBody ? { ...response, throttleTimeMs } : response
  }

  #chargeBytes(sensors: SensorCache<SampledRate>, bytes: number): SampledRate | null {
    const { apiLimit: limit, clock } = this.#options
    if (limit === null) return null
    const nowMs = clock.monoMs()
    const rate = sensors.get(limit.sensorKey, nowMs)
    rate.record(bytes, nowMs)
    this.#raise(limit, rate.throttleTimeMs(limit.value, nowMs))
    return rate
  }

  #chargeTime(fetchedBytes: number): void {
    const { timeLimit: limit, request, sensors, clock } = this.#options
    if (limit === null) return
    const ownMs = this.#isTimeCharged ? 0 : REQUEST_COST_MS + request.sizeBytes * COST_MS_PER_BYTE
    this.#isTimeCharged = true
    const nowMs = clock.monoMs()
    const rate = sensors.request.get(limit.sensorKey, nowMs)
    rate.record(ownMs + fetchedBytes * COST_MS_PER_BYTE, nowMs)
    const timeMs = rate.throttleTimeMs(limit.value * MS_PER_PERCENT, nowMs)
    // KIP-124 caps this delay at one sample.
    this.#raise(limit, Math.min(timeMs, sensors.request.window.sampleMs))
  }

  #raise(limit: QuotaLimit, timeMs: number): void {
    if (timeMs <= (this.#throttle?.timeMs ?? 0)) return
    this.#throttle = { limit, timeMs: Math.min(timeMs, MAX_THROTTLE_TIME_MS) }
  }
}
