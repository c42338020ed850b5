import { readFileSync, statSync } from 'node:fs'
import type { JSONWebKeySet } from 'jose'
import { messageOf } from '../base/errors.ts'
import type { JwksEndpoint, KeySet, SignatureCheck } from '../ports/jwks.ts'
import { clearTimeout, setTimeout } from './system-timers.ts'

const MAX_KEY_SET_BYTES = 1024 * 1024
const TIMEOUT_MS = 10_000
const TOO_LARGE = `the key set is larger than ${MAX_KEY_SET_BYTES} bytes`

/**
 * Opens an `http:`, `https:` or `file:` URL. Throws for any other URL, and for a file that is not a
 * key set. No message quotes an HTTP URL, because its query may contain a secret.
 */
export function openJwks(text: string): JwksEndpoint {
  const url = URL.parse(text)
  if (url === null || !['http:', 'https:', 'file:'].includes(url.protocol)) {
    throw new Error('expected an http:, https: or file: URL')
  }
  if (url.username !== '' || url.password !== '') {
    throw new Error('the URL must not contain a user name or password')
  }
  if (url.protocol === 'file:') parseKeySet(readFile(url))
  // fetch reports "fetch failed" and gives the reason as the cause.
  const describe = (error: unknown): Error => new Error(messageOf((error as Error).cause ?? error))
  return { load: (onLoaded) => void loadKeySet(url).catch(describe).then(onLoaded) }
}

function readFile(url: URL): Buffer {
  if (statSync(url).size > MAX_KEY_SET_BYTES) throw new Error(TOO_LARGE)
  return readFileSync(url)
}

async function download(url: URL): Promise<Buffer> {
  const timeout = new AbortController()
  const timer = setTimeout(() => timeout.abort(new Error('the request timed out')), TIMEOUT_MS)
  try {
    return await fetchBody(url, timeout.signal)
  } finally {
    clearTimeout(timer)
  }
}

async function fetchBody(url: URL, signal: AbortSignal): Promise<Buffer> {
  // A redirect could lead from https to http.
  const response = await fetch(url, { redirect: 'manual', signal })
  if (!response.ok) {
    await response.body?.cancel()
    throw new Error(`the endpoint returned HTTP status ${response.status}`)
  }
  const chunks: Uint8Array[] = []
  let bytes = 0
  for await (const chunk of (response.body ?? []) as AsyncIterable<Uint8Array>) {
    bytes += chunk.length
    if (bytes > MAX_KEY_SET_BYTES) throw new Error(TOO_LARGE)
    chunks.push(chunk)
  }
  return Buffer.concat(chunks)
}

function parseKeySet(bytes: Buffer): JSONWebKeySet {
  try {
    // TextDecoder removes a byte order mark.
    const parsed = JSON.parse(new TextDecoder().decode(bytes)) as JSONWebKeySet
    if (Array.isArray(parsed.keys)) return parsed
  } catch {
    // The parser's message would quote the content, which may be a private key.
  }
  throw new Error('expected a JSON Web Key Set, which is an object with a "keys" array')
}

async function loadKeySet(url: URL): Promise<KeySet> {
  const json = parseKeySet(url.protocol === 'file:' ? readFile(url) : await download(url))
  const { compactVerify, createLocalJWKSet, errors } = await import('jose')
  const keys = createLocalJWKSet(json)
  const verify = async (token: string): Promise<Uint8Array> => {
    try {
      return (await compactVerify(token, keys)).payload
    } catch (error) {
      if (!(error instanceof errors.JWKSMultipleMatchingKeys)) throw error
      // A token without a key ID may have been signed with any key of its type.
      for await (const key of error) {
        const verified = await compactVerify(token, key).catch(() => null)
        if (verified !== null) return verified.payload
      }
      throw new errors.JWSSignatureVerificationFailed()
    }
  }
  const describe = (error: unknown): SignatureCheck => {
    const isKeyUnknown = error instanceof errors.JWKSNoMatchingKey
    const problem = isKeyUnknown
      ? 'The key set has no key for the token'
      : error instanceof errors.JWSSignatureVerificationFailed
        ? 'The signature of the token is invalid'
        : 'The token is not a JWT with a supported signature'
    return { problem, isKeyUnknown }
  }
  const check = (token: string): Promise<SignatureCheck> =>
    verify(token).then((payload) => ({ payload: Buffer.from(payload).toString() }), describe)
  return { verify: (token, onChecked) => void check(token).then(onChecked) }
}
