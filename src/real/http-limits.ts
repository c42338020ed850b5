// The limits that `createHttpServer` applies to every route of every server.
import { Readable } from 'node:stream'
import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify'
import { countJsonValues } from '../base/json-limits.ts'
import {
  Account,
  budget,
  formatMib,
  LimitError,
  Reservation,
  tooLarge,
  type Purpose,
} from './memory-budget.ts'
import { clearTimeout, nextTurn, setTimeout } from './system-timers.ts'

/** The bytes of heap that handling a document takes. */
export interface Cost {
  readonly perByte: number
  readonly perValue: number
}

/** A route may set these in its `config`. */
export interface BodyRules {
  /** Default: `SETTINGS_COST`. */
  readonly cost?: Cost
  /** Default: counts JSON values. It may stop above `limit`. */
  readonly countValues?: (body: Buffer, limit: number, contentType: string | undefined) => number
}

/** Configs, schemas and ACLs are validated, copied and stored several times. */
export const SETTINGS_COST: Cost = { perByte: 16, perValue: 1024 }
export const BODY: Purpose = { subject: 'The request body', remedy: 'send less in each request' }
const RESPONSE_COST: Cost = { perByte: 4, perValue: 16 }
const RESPONSE: Purpose = { subject: 'The response', remedy: 'request fewer items' }
const BUDGET_BYTES_PER_REQUEST = 128 * 1024
/** A client that neither sends nor reads for this long loses its connection and its reservation. */
const STALL_MS = 60_000
/** Many clients read the response only after sending the body, and would report a broken pipe. */
const DISCARD_MS = 2000
const CHUNK_BYTES = 64 * 1024
/** The heap of a Buffer object, which matters if a body arrives in tiny chunks. */
const CHUNK_OVERHEAD_BYTES = 256

const reservations = new WeakMap<FastifyRequest, Reservation>()

export function memoryOf(request: FastifyRequest): Reservation {
  return reservations.get(request) as Reservation
}

/** Gives each request a reservation, and reads its body into a Buffer. */
export function addLimits(app: FastifyInstance): void {
  const account = new Account()
  app.addHook('onClose', (_, done) => {
    account.close()
    done()
  })

  let inProgress = 0
  app.addHook('preParsing', (request, reply, _, done) => {
    const memory = new Reservation(account)
    reservations.set(request, memory)
    inProgress += 1
    onceEnded(reply, () => {
      inProgress -= 1
      memory.release()
    })
    const limit = Math.floor(budget.limitBytes / BUDGET_BYTES_PER_REQUEST)
    if (inProgress <= limit) return done()
    const text = `The server has reached its limit of ${limit} requests in progress; retry when some have finished`
    return done(new LimitError('SERVER_BUSY', text))
  })
  app.addHook('onError', (_, reply, error: Error, done) => {
    if (error instanceof LimitError && error.statusCode === 503) reply.header('retry-after', 1)
    done()
  })
  app.addHook('onSend', (_, reply, payload, done) => {
    if (Buffer.isBuffer(payload) && payload.length > CHUNK_BYTES) reply.raw.setTimeout(STALL_MS)
    done()
  })
  app.removeAllContentTypeParsers()
  app.addContentTypeParser('*', readBody)
}

/** A pipelined response that is still queued emits no event when its connection closes. */
function onceEnded({ raw, request }: FastifyReply, listener: () => void): void {
  const { socket } = request.raw
  if (socket.destroyed) return listener()
  let hasEnded = false
  const end = (): void => {
    socket.off('close', end)
    if (!hasEnded) listener()
    hasEnded = true
  }
  raw.once('close', end)
  if (raw.socket === null) socket.setMaxListeners(0).once('close', end)
}

async function readBody(request: FastifyRequest): Promise<Buffer> {
  const { cost = SETTINGS_COST, countValues = countJsonValues } = request.routeOptions
    .config as BodyRules
  const memory = memoryOf(request)
  const body = await receive(request, cost)
  const values = countValues(
    body,
    budget.limitBytes / cost.perValue,
    request.headers['content-type'],
  )
  memory.refund()
  await memory.admit(body.length * cost.perByte + values * cost.perValue, BODY)
  return body
}

/** Charges the bytes as they arrive, so that a Content-Length alone reserves nothing. */
function receive(request: FastifyRequest, { perByte }: Cost): Promise<Buffer> {
  const { raw, headers, routeOptions } = request
  const { promise, resolve, reject } = Promise.withResolvers<Buffer>()
  const chunks: Buffer[] = []
  let bytes = 0
  let failure: unknown = null
  let timer = setTimeout(() => raw.destroy(), STALL_MS).unref()
  const add = (chunk: Buffer): void => {
    if (failure !== null) return
    try {
      bytes += chunk.length
      const expectedBytes = Number(headers['content-length'] ?? bytes)
      if (expectedBytes > routeOptions.bodyLimit) {
        const text = `Request body is too large: the limit is ${formatMib(routeOptions.bodyLimit)}`
        throw new LimitError('REQUEST_TOO_LARGE', `${text}; ${BODY.remedy}`)
      }
      if (expectedBytes * perByte > budget.limitBytes) throw tooLarge(BODY)
      memoryOf(request).charge(chunk.length * perByte + CHUNK_OVERHEAD_BYTES, BODY)
      chunks.push(chunk)
      timer.refresh()
    } catch (error) {
      failure = error
      chunks.length = 0
      memoryOf(request).refund()
      clearTimeout(timer)
      timer = setTimeout(() => reject(error), DISCARD_MS).unref()
    }
  }
  // Checks the Content-Length before the first byte.
  add(Buffer.alloc(0))
  raw.on('data', add).on('error', reject)
  raw.on('end', () =>
    failure === null ? resolve(Buffer.concat(chunks.splice(0))) : reject(failure),
  )
  return promise.finally(() => clearTimeout(timer))
}

/** Estimates the memory for a decoded value. Stops counting above the budget. */
export function costOf(value: unknown, cost: Cost): number {
  if (typeof value === 'string' || Buffer.isBuffer(value)) {
    return cost.perValue + value.length * cost.perByte
  }
  let bytes = cost.perValue
  if (typeof value !== 'object' || value === null) return bytes
  for (const key of Array.isArray(value) ? value.keys() : Object.keys(value)) {
    if (typeof key === 'string') bytes += key.length * cost.perByte
    bytes += costOf(Reflect.get(value, key), cost)
    if (bytes > budget.limitBytes) break
  }
  return bytes
}

/** Whether a value could be serialized at all. A few bytes of Avro can decode to gigabytes of JSON. */
export function fitsResponse(value: unknown): boolean {
  return costOf(value, RESPONSE_COST) <= budget.limitBytes
}

/** Call it before serializing a response. Only a GET is rejected, because it has had no effect. */
export async function admitResponse(request: FastifyRequest, value: unknown): Promise<void> {
  if (request.method !== 'GET' && request.method !== 'HEAD') return
  await memoryOf(request).admit(costOf(value, RESPONSE_COST), RESPONSE)
}

/** Joins small pieces into chunks, which cost less to hold and to send. */
export class ChunkJoiner {
  readonly #pieces: Buffer[] = []
  #bytes = 0

  /** Returns a chunk once there are enough bytes. */
  add(piece: Buffer): Buffer | null {
    this.#pieces.push(piece)
    this.#bytes += piece.length
    return this.#bytes < CHUNK_BYTES ? null : this.flush()
  }

  flush(): Buffer {
    this.#bytes = 0
    return Buffer.concat(this.#pieces.splice(0))
  }
}

/** Takes pieces only as fast as the client reads. A short response is sent with a Content-Length. */
export async function sendInSlices(
  reply: FastifyReply,
  pieces: Iterable<Buffer> | AsyncIterable<Buffer>,
): Promise<FastifyReply> {
  const chunks = chunksOf(pieces)
  const first = (await chunks.next()).value as Buffer
  if (first.length < CHUNK_BYTES) return reply.send(first)
  const body = Readable.from(chunks, { objectMode: false })
  body.unshift(first)
  reply.raw.setTimeout(STALL_MS)
  return reply.send(body)
}

async function* chunksOf(pieces: Iterable<Buffer> | AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
  const joiner = new ChunkJoiner()
  for await (const piece of pieces) {
    const chunk = joiner.add(piece)
    if (chunk === null) continue
    yield chunk
    await nextTurn()
  }
  yield joiner.flush()
}
