import { ErrorCode } from '../../src/wire/error-codes.ts'

/** After these a client has to ask for its subscription again, and may do so at once. */
const OUTDATED: ReadonlySet<ErrorCode> = new Set([
  ErrorCode.UNKNOWN_SUBSCRIPTION_ID,
  ErrorCode.UNSUPPORTED_COMPRESSION_TYPE,
])

/** How often one client may ask and push under one subscription (KIP-714). Times are monotonic milliseconds. */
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

  /** Whether it may have its subscription now. */
  admitGet(nowMs: number): boolean {
    if (nowMs - this.#lastMs < this.#intervalMs) return OUTDATED.has(this.lastError)
    this.#lastMs = nowMs
    this.#hasPushed = false
    return true
  }

  /** Whether it may push now. The first push may come early, since clients spread theirs over the interval. */
  admitPush(nowMs: number): boolean {
    if (this.#hasPushed && nowMs - this.#lastMs < this.#intervalMs) return false
    this.#lastMs = nowMs
    this.#hasPushed = true
    return true
  }
}
