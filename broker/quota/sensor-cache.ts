import type { QuotaWindow } from './sampled-rate.ts'

/** As in Kafka, the usage of a client is forgotten after an hour without requests. */
const EXPIRY_MS = 3_600_000
export const MAX_SENSORS = 10_000
/** Clients choose their IDs, so the keys need a bound of their own. */
const MAX_KEY_CHARS = 4_000_000

/** The usage of one kind of quota by key. When it is full, the least recently used key is evicted. */
export class SensorCache<Sensor> {
  readonly window: QuotaWindow
  readonly #sensorClass: new (window: QuotaWindow) => Sensor
  /** Ordered from least to most recently used. */
  readonly #entries = new Map<string, { readonly sensor: Sensor; usedMs: number }>()
  #keyChars = 0

  constructor(sensorClass: new (window: QuotaWindow) => Sensor, window: QuotaWindow) {
    this.#sensorClass = sensorClass
    this.window = window
  }

  /** Creates the sensor if necessary. Expiry happens here too, so that it needs no timer. */
  get(key: string, nowMs: number): Sensor {
    this.#evict(nowMs)
    const entry = this.#entries.get(key) ?? {
      sensor: new this.#sensorClass(this.window),
      usedMs: nowMs,
    }
    if (!this.#entries.delete(key)) this.#keyChars += key.length
    entry.usedMs = nowMs
    this.#entries.set(key, entry)
    return entry.sensor
  }

  #evict(nowMs: number): void {
    const expiryMs = Math.max(EXPIRY_MS, this.window.samples * this.window.sampleMs)
    for (const [key, { usedMs }] of this.#entries) {
      const isFull = this.#entries.size > MAX_SENSORS || this.#keyChars > MAX_KEY_CHARS
      if (!isFull && nowMs - usedMs < expiryMs) return
      this.#entries.delete(key)
      this.#keyChars -= key.length
    }
  }
}
