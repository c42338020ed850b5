import { ConnectionError, isError, messageOf } from '../base/errors.ts'
import type { TokenEndpoint, TokenRequest, TokenResponse } from '../ports/token-endpoint.ts'
import { createRequest, isLocalServer } from './http-direct.ts'
import { clearTimeout, setTimeout } from './system-timers.ts'
import { tlsFailure } from './tls-client.ts'
import { clientTls } from './tls-settings.ts'

const MAX_RESPONSE_BYTES = 1024 * 1024

/** Requests tokens over HTTP or HTTPS, or reads them from a file. */
export const nodeTokenEndpoint: TokenEndpoint = {
  request: (request, done) => void respond(request, done),
}

async function respond(...[request, done]: Parameters<TokenEndpoint['request']>): Promise<void> {
  const response = request.url.startsWith('file:') ? read(new URL(request.url)) : post(request)
  done(
    await response.catch((error: unknown) =>
      isError(error) ? error : new Error(messageOf(error)),
    ),
  )
}

async function read(url: URL): Promise<TokenResponse> {
  // Every network has a token endpoint, and loading this module would slow down every start.
  const { readFile, stat } = process.getBuiltinModule('node:fs/promises')
  const stats = await stat(url)
  if (!stats.isFile() || stats.size > MAX_RESPONSE_BYTES) {
    throw new Error(`${url.pathname} is not a file of at most ${MAX_RESPONSE_BYTES} bytes`)
  }
  return { status: 200, body: await readFile(url, 'utf8') }
}

async function post({
  url,
  authorization,
  assertion,
  form,
  tls,
  timeoutMs,
}: TokenRequest): Promise<TokenResponse> {
  const target = new URL(url)
  const body = new URLSearchParams(form)
  if (assertion !== undefined) {
    const { createAssertion } = await import('./oauth-assertion.ts')
    body.set(assertion.parameter, await createAssertion(assertion))
  }
  const isDirect = await isLocalServer(target)

  return new Promise((resolve, reject) => {
    const headers = {
      accept: 'application/json',
      ...(authorization !== undefined && { authorization }),
      'cache-control': 'no-cache',
      'content-type': 'application/x-www-form-urlencoded',
    }
    const trust = target.protocol === 'https:' ? clientTls(tls, '') : {}
    const options = { method: 'POST', headers, agent: false, ...trust }
    const request = createRequest(target, options, isDirect)
    const fail = (error: Error): void => {
      reject(error)
      request.destroy()
    }
    const onError = (error: Error): void =>
      fail(tlsFailure(error, request.socket) ?? new ConnectionError(messageOf(error)))
    const timer = setTimeout(() => {
      fail(new ConnectionError(`no response within ${timeoutMs} ms`))
    }, timeoutMs).unref()
    request.on('close', () => clearTimeout(timer))
    request.on('error', onError)
    // The connection that waits for the token decides whether the process stays alive.
    request.on('socket', (socket) => socket.unref())
    request.on('response', (response) => {
      const chunks: Buffer[] = []
      let bytes = 0
      response.on('error', onError)
      response.on('data', (chunk: Buffer) => {
        bytes += chunk.length
        if (bytes <= MAX_RESPONSE_BYTES) chunks.push(chunk)
        else fail(new Error(`the response is larger than ${MAX_RESPONSE_BYTES} bytes`))
      })
      response.on('end', () => {
        resolve({ status: response.statusCode ?? 0, body: Buffer.concat(chunks).toString('utf8') })
      })
    })
    request.end(body.toString())
  })
}
