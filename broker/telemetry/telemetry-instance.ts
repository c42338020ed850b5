import { ErrorCode } from '../../src/wire/error-codes.ts'

/** After these errors, a client may request its subscription again immediately. */
const OUTDATED: ReadonlySet<ErrorCode> = new Set([
  ErrorCode.UNKNOWN_SUBSCRIPTION_ID,
  ErrorCode.UNSUPPORTED_COMPRESSION_TYPE,
])

/** Rate-limits one client under one subscription (KIP-714). Times are monotonic. */
export class TelemetryInstance {
  readonly subscriptionId: number
  isTerminated = false
  lastError: ErrorCode = ErrorCode.NONE
  readonly #intervalMs: number
  #lastMs = -Infinity
  #hasPushed = false

  constructor(subscriptionId: number, intervalMs: number) {
    this.subscriptionId = subscriptionId
    this.#intervalMs = intervalMs
  }

  admitGet(nowMs: number): boolean {
    if (nowMs - this.#lastMs < this.#intervalMs) return OUTDATED.has(this.lastError)
    this.#lastMs = nowMs
    this.#hasPushed = false
    return true
  }

  /** The first push may be early, because clients add jitter to it. */
  admitPush(nowMs: number): boolean {
    if (this.#hasPushed && nowMs - this.#lastMs < this.#intervalMs) return false
    this.#lastMs = nowMs
    this.#hasPushed = true
    return true
  }
}
