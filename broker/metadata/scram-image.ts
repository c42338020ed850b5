import { CorruptionError } from '../../src/base/errors.ts'
import type {
  RemoveUserScramCredentialRecord,
  UserScramCredentialRecord,
} from '../../src/wire/records/metadata.ts'

/** Keyed by mechanism code. Immutable. */
export type ScramCredentials = ReadonlyMap<number, UserScramCredentialRecord>

const NONE: ScramCredentials = new Map()

/** The SCRAM credentials of all users (KIP-554). */
export class ScramImage {
  readonly #users = new Map<string, ScramCredentials>()

  /** Ordered by when each user got their first credential. */
  users(): Iterable<string> {
    return this.#users.keys()
  }

  of(user: string): ScramCredentials {
    return this.#users.get(user) ?? NONE
  }

  clone(): ScramImage {
    const copy = new ScramImage()
    for (const [user, credentials] of this.#users) copy.#users.set(user, credentials)
    return copy
  }

  set(record: UserScramCredentialRecord): void {
    this.#users.set(record.name, new Map([...this.of(record.name), [record.mechanism, record]]))
  }

  /** Throws `CorruptionError` when there is no such credential. */
  remove({ name, mechanism }: RemoveUserScramCredentialRecord): void {
    const left = new Map(this.of(name))
    if (!left.delete(mechanism)) {
      throw new CorruptionError(`User ${name} has no SCRAM credential for mechanism ${mechanism}`)
    }
    if (left.size === 0) this.#users.delete(name)
    else this.#users.set(name, left)
  }
}
