import type { ProducerId, TimestampMs } from '../../src/base/ids.ts'

/** Identifies one verification. The first batch of a transaction must present it. */
export type VerificationGuard = object

export interface Verification {
  readonly guard: VerificationGuard
  epoch: number
  /** The lowest base sequence seen during the verification. */
  lowestSequence: number
  /** The producer uses transaction protocol 2, which bumps the epoch per transaction (KIP-890). */
  readonly supportsEpochBump: boolean
  readonly startedAtMs: TimestampMs
}

export interface VerificationRequest {
  readonly producerId: ProducerId
  readonly producerEpoch: number
  /** -1 for a coordinator's batches, which have no sequence numbers. */
  readonly sequence: number
  readonly supportsEpochBump: boolean
}

/**
 * The transactions being verified with their coordinator (KIP-890, part 1), kept only in the
 * leader's memory. The first batch or a marker clears the entry, so a batch verified before a
 * marker cannot start a transaction after it. The marker of an earlier transaction leaves it.
 */
export class VerificationStates {
  readonly #byProducer = new Map<ProducerId, Verification>()

  of(producerId: ProducerId): Verification | null {
    return this.#byProducer.get(producerId) ?? null
  }

  /** Starts a verification or joins the one in progress. */
  begin(request: VerificationRequest, nowMs: TimestampMs): VerificationGuard {
    const { producerId, producerEpoch, sequence, supportsEpochBump } = request
    const known = this.#byProducer.get(producerId)
    if (known === undefined) {
      const guard: VerificationGuard = { producerId }
      const own = { epoch: producerEpoch, lowestSequence: sequence, startedAtMs: nowMs }
      this.#byProducer.set(producerId, { guard, supportsEpochBump, ...own })
      return guard
    }
    if (producerEpoch > known.epoch) {
      known.epoch = producerEpoch
      known.lowestSequence = sequence
    } else if (producerEpoch === known.epoch) {
      known.lowestSequence = Math.min(known.lowestSequence, sequence)
    }
    return known.guard
  }

  end(producerId: ProducerId): void {
    this.#byProducer.delete(producerId)
  }

  /** Removes verifications older than `expirationMs`. */
  expire(nowMs: TimestampMs, expirationMs: number): void {
    for (const [producerId, { startedAtMs }] of this.#byProducer) {
      if (nowMs - startedAtMs >= expirationMs) this.#byProducer.delete(producerId)
    }
  }
}
