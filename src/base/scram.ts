import { createHash, createHmac, pbkdf2Sync } from '#hashes'

/** A SCRAM mechanism (RFC 5802, RFC 7677) with Kafka's code and name for it. */
export interface ScramMechanism {
  readonly code: number
  readonly name: string
  /** The hash algorithm's name in `node:crypto`. */
  readonly digest: string
  /** The length of the hash, and therefore of every key. */
  readonly keyBytes: number
}

export const SCRAM_MECHANISMS: readonly ScramMechanism[] = [
  { code: 1, name: 'SCRAM-SHA-256', digest: 'sha256', keyBytes: 32 },
  { code: 2, name: 'SCRAM-SHA-512', digest: 'sha512', keyBytes: 64 },
]

export function findScramMechanism(name: string): ScramMechanism | undefined {
  return SCRAM_MECHANISMS.find((mechanism) => mechanism.name === name)
}

export const MIN_SCRAM_ITERATIONS = 4096
export const MAX_SCRAM_ITERATIONS = 16_384

/**
 * The server stores these instead of the password. They can verify a client but not impersonate it.
 */
export interface ScramKeys {
  readonly storedKey: Buffer
  readonly serverKey: Buffer
}

/** The salted password, which an admin client sends when it creates a credential. */
export function saltedPasswordOf(
  { keyBytes, digest }: ScramMechanism,
  password: string | Buffer,
  salt: Buffer,
  iterations: number,
): Buffer {
  return pbkdf2Sync(password, salt, iterations, keyBytes, digest)
}

/** Derives the keys of RFC 5802, section 3. */
export function scramKeysOf({ digest }: ScramMechanism, saltedPassword: Buffer): ScramKeys {
  const keyFor = (purpose: string): Buffer =>
    createHmac(digest, saltedPassword).update(purpose).digest()
  const storedKey = createHash(digest).update(keyFor('Client Key')).digest()
  return { storedKey, serverKey: keyFor('Server Key') }
}

/** The client's proof that it knows the password. */
export function scramProofOf(
  { digest }: ScramMechanism,
  saltedPassword: Buffer,
  authMessage: string,
): Buffer {
  const clientKey = createHmac(digest, saltedPassword).update('Client Key').digest()
  const storedKey = createHash(digest).update(clientKey).digest()
  const signature = createHmac(digest, storedKey).update(authMessage).digest()
  return Buffer.from(clientKey.map((byte, index) => byte ^ (signature[index] ?? 0)))
}

/** Verifies the client's proof that it knows the password. */
export function verifyScramProof(
  mechanism: ScramMechanism,
  { storedKey }: Pick<ScramKeys, 'storedKey'>,
  proof: Buffer,
  authMessage: string,
): boolean {
  if (proof.length !== mechanism.keyBytes) return false
  const signature = createHmac(mechanism.digest, storedKey).update(authMessage).digest()
  const clientKey = Buffer.from(proof.map((byte, index) => byte ^ (signature[index] ?? 0)))
  return createHash(mechanism.digest).update(clientKey).digest().equals(storedKey)
}

/** The signature with which the server proves that it holds the credential. */
export function serverSignatureOf(
  { digest }: ScramMechanism,
  { serverKey }: Pick<ScramKeys, 'serverKey'>,
  authMessage: string,
): Buffer {
  return createHmac(digest, serverKey).update(authMessage).digest()
}
