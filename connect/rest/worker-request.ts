import type { IncomingMessage, RequestOptions } from 'node:http'
import type { SecureContextOptions } from 'node:tls'
import { messageOf } from '../../src/base/errors.ts'
import { messageOfBody } from '../../src/base/lenient-json.ts'
import { createRequest, isOwnServer } from '../../src/real/http-direct.ts'
import { RequestError } from '../api/errors.ts'

/** Matches the default timeout of the REST request that is waiting for this one. */
const TIMEOUT_MS = 90_000

export interface WorkerRequest {
  readonly method: string
  readonly url: string
  readonly body: Buffer | null
  readonly headers?: Readonly<Record<string, string>>
  readonly tls?: SecureContextOptions | null
  readonly signal?: AbortSignal
}

export interface WorkerResponse {
  readonly status: number
  readonly body: Buffer
}

/** Rejects with the other worker's error as a `RequestError`, or a 500 if it is unreachable. */
export async function sendToWorker(request: WorkerRequest): Promise<WorkerResponse> {
  let response: WorkerResponse
  try {
    response = await send(request)
  } catch (error) {
    const text = `IO Error trying to forward REST request: ${messageOf(error)}`
    throw new RequestError(500, text, { cause: error })
  }
  const { status, body } = response
  if (status >= 200 && status < 300) return response
  if (status < 400) {
    const text = `Unexpected status code when handling forwarded request: ${status}`
    throw new RequestError(500, text)
  }
  throw new RequestError(status, messageOfBody(body.toString()))
}

function send({ method, url, body, headers, tls, signal }: WorkerRequest): Promise<WorkerResponse> {
  const options: RequestOptions & SecureContextOptions = {
    method,
    signal,
    timeout: TIMEOUT_MS,
    // Do not pool connections, because the other worker may stop at any time.
    agent: false,
    headers: {
      accept: 'application/json',
      'user-agent': 'kafka-connect',
      ...(body !== null && {
        'content-type': 'application/json',
        'content-length': String(body.length),
      }),
      ...headers,
    },
    ...tls,
  }
  return new Promise((resolve, reject) => {
    const onResponse = (response: IncomingMessage): void => {
      const chunks: Buffer[] = []
      response.on('data', (chunk: Buffer) => chunks.push(chunk))
      response.once('error', reject)
      response.once('end', () => {
        resolve({ status: response.statusCode ?? 0, body: Buffer.concat(chunks) })
      })
    }
    const target = new URL(url)
    const sent = createRequest(target, options, isOwnServer(target))
    sent.once('response', onResponse)
    sent.once('error', reject)
    sent.once('timeout', () => sent.destroy(new Error(`no response within ${TIMEOUT_MS} ms`)))
    sent.end(body ?? undefined)
  })
}
