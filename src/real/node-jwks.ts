import { readFileSync, statSync } from 'node:fs'
import type { IncomingMessage } from 'node:http'
import type { JSONWebKeySet } from 'jose'
import { messageOf } from '../base/errors.ts'
import type { JwksEndpoint, KeySet, SignatureCheck } from '../ports/jwks.ts'
import { createRequest, isLocalServer } from './http-direct.ts'
import { clearTimeout, setTimeout } from './system-timers.ts'

const MAX_KEY_SET_BYTES = 1024 * 1024
const TIMEOUT_MS = 10_000
const TOO_LARGE = `the key set is larger than ${MAX_KEY_SET_BYTES} bytes`

interface KeySetResponse {
  readonly status: number
  readonly body: AsyncIterable<Uint8Array> | null
}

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
    // Closes the connection of a response whose body was not read.
    timeout.abort()
  }
}

/** Follows no redirect, which could lead from https to http. */
async function get(url: URL, signal: AbortSignal): Promise<KeySetResponse> {
  if (!(await isLocalServer(url))) return fetch(url, { redirect: 'manual', signal })

  const body = await new Promise<IncomingMessage>((resolve, reject) => {
    const request = createRequest(url, { signal, agent: false }, true)
    request.on('response', resolve).on('error', reject).end()
  })
  return { status: body.statusCode ?? 0, body }
}

async function fetchBody(url: URL, signal: AbortSignal): Promise<Buffer> {
  const { status, body } = await get(url, signal)
  if (status >= 300) throw new Error(`the endpoint returned HTTP status ${status}`)

  const chunks: Uint8Array[] = []
  let bytes = 0
  for await (const chunk of body ?? []) {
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
