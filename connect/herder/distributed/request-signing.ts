import { createHmac, timingSafeEqual } from '#hashes'
import { RequestError } from '../../api/errors.ts'
import type { SessionKey } from '../../store/config-state.ts'
import type { RequestSignature } from '../herder.ts'

/** The key and algorithm that sign requests between workers (KIP-507). */
export interface RequestSigner {
  readonly key: Buffer
  /** Java's name, such as `HmacSHA256`. */
  readonly algorithm: string
}

/** Node's hash name and the default key size for each Java algorithm name. */
const ALGORITHMS: Readonly<Record<string, { readonly hash: string; readonly keyBytes: number }>> = {
  HMACMD5: { hash: 'md5', keyBytes: 64 },
  HMACSHA1: { hash: 'sha1', keyBytes: 64 },
  HMACSHA224: { hash: 'sha224', keyBytes: 28 },
  HMACSHA256: { hash: 'sha256', keyBytes: 32 },
  HMACSHA384: { hash: 'sha384', keyBytes: 48 },
  HMACSHA512: { hash: 'sha512', keyBytes: 64 },
}

export function defaultKeyBytes(algorithm: string): number | null {
  return ALGORITHMS[algorithm.toUpperCase()]?.keyBytes ?? null
}

/** Returns the Base64 HMAC of a request body. A request without a body signs an empty buffer. */
export function signatureOf({ key, algorithm }: RequestSigner, body: Buffer): string {
  const hash = ALGORITHMS[algorithm.toUpperCase()]?.hash
  if (hash === undefined) {
    throw new RequestError(400, `Unsupported signature algorithm ${algorithm}`)
  }
  return createHmac(hash, key).update(body).digest('base64')
}

/** Throws `RequestError` unless the request was signed with the group's session key. */
export function verifySignature(
  { algorithm, signature, body }: RequestSignature,
  sessionKey: SessionKey | null,
  allowed: readonly string[],
): void {
  if (signature === null || algorithm === null) {
    throw new RequestError(400, 'Internal request missing required signature')
  }
  if (!allowed.some((each) => each.toUpperCase() === algorithm.toUpperCase())) {
    throw new RequestError(
      400,
      `This worker does not support the '${algorithm}' key signing algorithm used by other workers. This worker is currently configured to use: [${allowed.join(', ')}]. Check that all workers' configuration files permit the same set of signature algorithms, and correct any misconfigured worker and restart it.`,
    )
  }
  if (sessionKey === null) {
    throw new RequestError(
      503,
      'This worker is still starting up and has not been able to read a session key from the config topic yet',
    )
  }
  const expected = Buffer.from(signatureOf({ key: sessionKey.key, algorithm }, body), 'base64')
  const actual = Buffer.from(signature, 'base64')
  if (actual.length !== expected.length || !timingSafeEqual(actual, expected)) {
    throw new RequestError(403, 'Internal request contained invalid signature.')
  }
}
