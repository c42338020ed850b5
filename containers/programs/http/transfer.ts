// The HTTP client behind curl, wget and the wait helpers.
import { request as httpRequest, STATUS_CODES, type IncomingMessage } from 'node:http'
import { unescape } from 'node:querystring'
import type { ConnectionOptions } from 'node:tls'
import {
  UnsupportedCall,
  type ClusterChange,
  type Destination,
  type ProgramCall,
} from '../../model/program.ts'
import { ConfigError, messageOf, socketCodeOf } from '../../../src/base/errors.ts'
import { splitPair } from '../flags.ts'
import { assumeReady, openSocket, outOfReach, parseAddress } from '../network.ts'
import { findFile } from '../files.ts'
import { unsupported, type ProgramOutcome } from '../outcome.ts'
import { serveRedpandaApi } from '../rpk/admin-api.ts'

const MAX_RESPONSE_BYTES = 16 * 1024 * 1024
const MAX_TIMEOUT_MS = 2 ** 31 - 1
const SHOWN_CHARACTERS = 400
const HEALTH_PATH = /^\/$|\b(health\w*|read(y|yz|iness)|live(z|ness)?|ping|status|info)\b/i

export interface Request {
  readonly url: URL
  readonly method: string
  /** By lower-case name. */
  readonly headers?: Readonly<Record<string, string | string[]>>
  readonly body?: Buffer | undefined
  readonly tls?: ConnectionOptions
  /** 0 or undefined means no timeout. */
  readonly timeoutMs?: number | undefined
  /** Whether the program discards the response's body. */
  readonly isProbe?: boolean
}

export interface Response {
  readonly status: number
  readonly reason: string
  /** The status line and the headers. */
  readonly head: readonly string[]
  readonly headers: IncomingMessage['headers']
  readonly body: Buffer
}

export type TransferProblem = 'refused' | 'timeout' | 'certificate' | 'tls' | 'closed'

export interface NoResponse {
  readonly problem: TransferProblem
  readonly message: string
}

/** Sends one request, and records in `outcome` what it changed. Throws `UnsupportedCall`. */
export async function transfer(
  call: ProgramCall,
  request: Request,
  outcome: ProgramOutcome,
): Promise<Response | NoResponse> {
  const { url, method } = request
  const address = addressOf(url)
  const destination = call.resolve(address)
  call.signal.throwIfAborted()

  const isRead = ['GET', 'HEAD', 'OPTIONS'].includes(method)
  const change = isRead ? undefined : changeOf(url.pathname, destination)
  outcome.change ??= change

  if (
    destination.kind === 'skipped' &&
    isRead &&
    (request.isProbe === true || HEALTH_PATH.test(url.pathname))
  ) {
    assumeReady(call, destination.service)
    return jsonResponse(200)
  }
  const unknown = outOfReach(address, destination)
  if (unknown !== null) throw unknown
  if (destination.kind === 'zookeeper')
    return { problem: 'closed', message: 'Empty reply from server' }

  const result =
    'superUser' in destination
      ? jsonResponse(...(await serveRedpandaApi(call, destination, request)))
      : await sendTo(call, destination, request)
  if (change !== undefined) outcome.failure = describeFailure(request, result)
  return result
}

export function addressOf(url: URL): { readonly host: string; readonly port: number } {
  return parseAddress(url.host, url.protocol === 'https:' ? 443 : 80)
}

/** Defaults to HTTP, as curl and wget do. Returns null if the URL is malformed. */
export function parseUrl(text: string): URL | null {
  const url = URL.parse(/^\w+:\/\//.test(text) ? text : `http://${text}`)
  // The parser would take the path of `http:///path` for its host.
  if (url === null || /^(https?:\/\/)?\//.test(text)) return null
  if (!/^https?:$/.test(url.protocol)) throw unsupported(`the URL scheme ${url.protocol}`)
  return url
}

/** `credentials` is `user:password`, and defaults to those in the URL. */
export function basicAuthorization(url: URL, credentials?: string): Record<string, string> {
  const text = credentials ?? unescape(`${url.username}:${url.password}`)
  return text === ':' ? {} : { authorization: `Basic ${Buffer.from(text).toString('base64')}` }
}

/** Applies `Name: value` lines. A line without a value removes the default. */
export function withHeaders(
  defaults: Readonly<Record<string, string>>,
  lines: readonly string[],
): Record<string, string | string[]> {
  const headers = new Map<string, string | string[]>(Object.entries(defaults))
  const pairs = lines.map((line) => splitPair(line, ':')).filter(([, value]) => value !== undefined)

  for (const [name, same] of Map.groupBy(pairs, ([each]) => each.toLowerCase())) {
    const values = same.map(([, value = '']) => value.trim()).filter((value) => value !== '')
    if (values.length === 0) headers.delete(name)
    else headers.set(name, values.length === 1 ? values.join('') : values)
  }
  return Object.fromEntries(headers)
}

/** Reads PEM files. A missing one fails the handshake. */
export function readTlsFiles(
  call: ProgramCall,
  paths: Readonly<Record<'ca' | 'cert' | 'key', string | undefined>>,
): ConnectionOptions {
  const read = (path: string | undefined): Buffer | undefined =>
    path === undefined ? undefined : (findFile(call, path) ?? undefined)
  return { ca: read(paths.ca), cert: read(paths.cert), key: read(paths.key ?? paths.cert) }
}

/** The request that follows a redirect, or null. Credentials do not go to another server. */
export function redirectOf(request: Request, { status, headers }: Response): Request | null {
  if (![301, 302, 303, 307, 308].includes(status) || headers.location === undefined) return null
  const url = parseUrl(URL.parse(headers.location, request.url.href)?.href ?? '')
  if (url === null) return null

  const becomesGet =
    status === 303 ? request.method !== 'HEAD' : status < 303 && request.method === 'POST'
  const kept = { ...request.headers }
  if (url.origin !== request.url.origin) delete kept['authorization']
  if (becomesGet) delete kept['content-type']
  return { ...request, url, headers: kept, ...(becomesGet && { method: 'GET', body: undefined }) }
}

function changeOf(path: string, { kind }: Destination): ClusterChange | undefined {
  if (/^\/v1\/security\b/.test(path)) return 'users'
  if (/\/v3\/clusters\/.*\/acls\b/.test(path)) return 'acls'
  if (/^\/(connector-plugins|compatibility|admin)\b/.test(path)) return undefined
  if (kind === 'redpanda-proxy') return path === '/topics' ? 'topics' : 'records'
  if (kind === 'connect' || /^\/+connectors\b/.test(path)) return 'connectors'
  return kind === 'registry' || /^\/+subjects\b/.test(path) ? 'schemas' : undefined
}

function describeFailure(
  { method, url }: Request,
  result: Response | NoResponse,
): string | undefined {
  const request = `${method} ${url.origin}${url.pathname}`
  if ('problem' in result) return `${request} failed: ${result.message}`
  if (result.status < 400 || (method === 'DELETE' && result.status === 404)) return undefined
  return `${request} returned ${result.status}: ${result.body.toString().slice(0, SHOWN_CHARACTERS)}`
}

function jsonResponse(status: number, value?: unknown): Response {
  const reason = STATUS_CODES[status] ?? ''
  return {
    status,
    reason,
    head: [`HTTP/1.1 ${status} ${reason}`, 'Content-Type: application/json'],
    headers: { 'content-type': 'application/json' },
    body: Buffer.from(value === undefined ? '' : JSON.stringify(value)),
  }
}

async function sendTo(
  call: ProgramCall,
  destination: Destination,
  request: Request,
): Promise<Response | NoResponse> {
  if (destination.kind !== 'connect' || request.body === undefined) return send(call, request)

  try {
    const body = destination.translate(request.method.toUpperCase(), request.body)
    return await send(call, { ...request, body })
  } catch (error) {
    if (!(error instanceof ConfigError)) throw error
    return jsonResponse(403, { error_code: 403, message: error.message })
  }
}

async function send(call: ProgramCall, request: Request): Promise<Response | NoResponse> {
  const { url, method, body, timeoutMs } = request
  const timeout = AbortSignal.timeout(Math.min(timeoutMs || Infinity, MAX_TIMEOUT_MS))
  const tls = { rejectUnauthorized: true, allowPartialTrustChain: true, ...request.tls }
  const options = {
    method,
    path: url.pathname + url.search,
    headers: { host: url.host, ...request.headers, ...(body && { 'content-length': body.length }) },
    signal: AbortSignal.any([call.signal, timeout]),
    createConnection: () =>
      openSocket(call, addressOf(url), url.protocol === 'https:' ? tls : null),
  }

  try {
    const response = await new Promise<IncomingMessage>((resolve, reject) => {
      httpRequest(options, resolve).on('error', reject).end(body)
    })
    return await readResponse(response)
  } catch (error) {
    call.signal.throwIfAborted()
    if (error instanceof UnsupportedCall) throw error
    if (error instanceof TypeError)
      throw unsupported('an HTTP request with a malformed method or header')
    if (timeout.aborted) return { problem: 'timeout', message: `timed out after ${timeoutMs} ms` }
    return {
      problem: problemOf(socketCodeOf(error) ?? (error as NodeJS.ErrnoException).code ?? ''),
      message: messageOf(error),
    }
  }
}

function problemOf(code: string): TransferProblem {
  if (code === 'ECONNREFUSED') return 'refused'
  if (/^(ERR_O?SSL|EPROTO)/.test(code)) return 'tls'
  return /CERT|SIGNATURE/.test(code) ? 'certificate' : 'closed'
}

async function readResponse(response: IncomingMessage): Promise<Response> {
  const chunks: Buffer[] = []
  let bytes = 0
  for await (const chunk of response as AsyncIterable<Buffer>) {
    bytes += chunk.length
    if (bytes > MAX_RESPONSE_BYTES) throw unsupported('an HTTP response of more than 16 MiB')
    chunks.push(chunk)
  }

  const { statusCode: status = 0, statusMessage: reason = '', rawHeaders, headers } = response
  const head = [`HTTP/${response.httpVersion} ${status} ${reason}`]
  for (let at = 0; at < rawHeaders.length; at += 2)
    head.push(`${rawHeaders[at]}: ${rawHeaders[at + 1]}`)
  return { status, reason, head, headers, body: Buffer.concat(chunks) }
}
