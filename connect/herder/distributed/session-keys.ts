import { ConfigError } from '../../../src/base/errors.ts'
import type { Clock } from '../../../src/ports/clock.ts'
import type { Random } from '../../../src/ports/random.ts'
import type { WorkerConfig } from '../../config/worker-config.ts'
import type { SessionKey } from '../../store/config-state.ts'
import type { RequestSignature } from '../herder.ts'
import { defaultKeyBytes, verifySignature, type RequestSigner } from './request-signing.ts'

const BITS = 8

/** Session key rotation, request signing and verification (KIP-507). */
export class SessionKeys {
  readonly #clock: Clock
  readonly #random: Random
  readonly #algorithm: string
  readonly #keyBytes: number
  readonly #ttlMs: number
  readonly #signatureAlgorithm: string
  readonly #allowed: readonly string[]

  /** Throws `ConfigError` if the key generation algorithm is not supported. */
  constructor({ config }: WorkerConfig, clock: Clock, random: Random) {
    this.#clock = clock
    this.#random = random
    this.#algorithm = config.string('inter.worker.key.generation.algorithm')
    this.#ttlMs = config.int('inter.worker.key.ttl.ms')
    this.#signatureAlgorithm = config.string('inter.worker.signature.algorithm')
    this.#allowed = config.list('inter.worker.verification.algorithms')
    const bits = config.nullableNumber('inter.worker.key.size')
    const bytes = defaultKeyBytes(this.#algorithm)
    if (bytes === null) {
      throw new ConfigError(
        `inter.worker.key.generation.algorithm is "${this.#algorithm}", expected HmacMD5, HmacSHA1, HmacSHA224, HmacSHA256, HmacSHA384 or HmacSHA512`,
      )
    }
    this.#keyBytes = bits === null ? bytes : Math.ceil(bits / BITS)
  }

  /** The time until the leader must rotate the key, or `Infinity` if it never expires. */
  dueInMs(key: SessionKey | null): number {
    if (key === null || key.algorithm !== this.#algorithm) return 0
    if (key.key.length !== this.#keyBytes) return 0
    if (this.#ttlMs <= 0) return Infinity
    return Math.max(0, key.createdMs + this.#ttlMs - this.#clock.wallMs())
  }

  create(): SessionKey {
    return {
      key: this.#random.bytes(this.#keyBytes),
      algorithm: this.#algorithm,
      createdMs: this.#clock.wallMs(),
    }
  }

  signer(key: SessionKey | null): RequestSigner | null {
    return key === null ? null : { key: key.key, algorithm: this.#signatureAlgorithm }
  }

  /** Throws `RequestError` if the signature is missing or invalid. */
  verify(signature: RequestSignature, key: SessionKey | null): void {
    verifySignature(signature, key, this.#allowed)
  }
}
