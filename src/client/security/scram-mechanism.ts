import {
  MIN_SCRAM_ITERATIONS,
  saltedPasswordOf,
  scramKeysOf,
  scramProofOf,
  serverSignatureOf,
  type ScramMechanism,
} from '../../base/scram.ts'
import type { Random } from '../../ports/random.ts'
import {
  saslFailure,
  type Credentials,
  type SaslClient,
  type SaslMechanism,
} from './sasl-mechanism.ts'

const NONCE_BYTES = 20
/** Key derivation blocks the event loop, so the server must not be able to choose any count. */
const MAX_ITERATIONS = 1_000_000
const GS2_HEADER = 'n,,'
const SERVER_FIRST = /^r=([^,]+),s=([A-Za-z0-9+/=]+),i=(\d+)(?:,.*)?$/s
const SERVER_FINAL = /^([ev])=([^,]*)(?:,.*)?$/s

export interface ScramOptions extends Credentials {
  readonly mechanism: ScramMechanism
  /** Whether the credentials are the ID and HMAC of a delegation token (KIP-48). */
  readonly isToken: boolean
  readonly random: Random
}

/** SCRAM (RFC 5802) without channel binding. The server must prove that it has the credential. */
export class ScramLogin implements SaslMechanism {
  readonly name: string
  readonly #options: ScramOptions
  /** The salt changes only with the password, so most connections skip the key derivation. */
  #cached: { readonly key: string; readonly saltedPassword: Buffer } | null = null

  constructor(options: ScramOptions) {
    this.name = options.mechanism.name
    this.#options = options
  }

  start(_host: string, done: (client: SaslClient) => void): void {
    const { mechanism, username, isToken, random } = this.#options
    const nonce = random.bytes(NONCE_BYTES).toString('hex')
    const name = username.replaceAll('=', '=3D').replaceAll(',', '=2C')
    const clientFirst = `n=${name},r=${nonce}${isToken ? ',tokenauth=true' : ''}`
    let signature: Buffer | null = null
    const step = (challenge: Buffer): Buffer | Error | null => {
      const message = challenge.toString('utf8')
      if (signature !== null) return checkServerFinal(message, signature)
      const serverFirst = parseServerFirst(message, nonce)
      if (serverFirst instanceof Error) return serverFirst
      const { serverNonce, salt, iterations } = serverFirst
      const saltedPassword = this.#saltedPassword(salt, iterations)
      const withoutProof = `c=${Buffer.from(GS2_HEADER).toString('base64')},r=${serverNonce}`
      const authMessage = `${clientFirst},${message},${withoutProof}`
      signature = serverSignatureOf(mechanism, scramKeysOf(mechanism, saltedPassword), authMessage)
      const proof = scramProofOf(mechanism, saltedPassword, authMessage)
      return Buffer.from(`${withoutProof},p=${proof.toString('base64')}`)
    }
    done({
      initialResponse: Buffer.from(GS2_HEADER + clientFirst),
      respond: (challenge, respond) => respond(step(challenge)),
    })
  }

  #saltedPassword(salt: string, iterations: number): Buffer {
    const key = `${salt},${iterations}`
    if (this.#cached?.key !== key) {
      const { mechanism, password } = this.#options
      const saltBytes = Buffer.from(salt, 'base64')
      const saltedPassword = saltedPasswordOf(mechanism, password, saltBytes, iterations)
      this.#cached = { key, saltedPassword }
    }
    return this.#cached.saltedPassword
  }
}

function parseServerFirst(
  message: string,
  nonce: string,
): { readonly serverNonce: string; readonly salt: string; readonly iterations: number } | Error {
  const [, serverNonce, salt = '', count] = SERVER_FIRST.exec(message) ?? []
  if (serverNonce === undefined) return saslFailure('Invalid SCRAM server first message')
  if (!serverNonce.startsWith(nonce)) {
    return saslFailure('Invalid SCRAM server nonce: it does not start with the client nonce')
  }
  const iterations = Number(count)
  if (iterations < MIN_SCRAM_ITERATIONS || iterations > MAX_ITERATIONS) {
    return saslFailure(
      `The server requested ${iterations} SCRAM iterations, expected ${MIN_SCRAM_ITERATIONS} to ${MAX_ITERATIONS}`,
    )
  }
  return { serverNonce, salt, iterations }
}

function checkServerFinal(message: string, signature: Buffer): Error | null {
  const [, kind, value = ''] = SERVER_FINAL.exec(message) ?? []
  if (kind === 'e') return saslFailure(`SCRAM authentication failed: ${value}`)
  if (Buffer.from(value, 'base64').equals(signature)) return null
  return saslFailure(
    "Invalid SCRAM server signature: the server does not have the user's credential",
  )
}
