// The scenarios' fault proxy does not fit here: it rounds delays up to whole milliseconds, and its
// connections cannot share a link.
import { once } from 'node:events'
import { connect, createServer, type AddressInfo, type Socket } from 'node:net'
import { HOST } from '../../launch/process/properties.ts'
import { CLIENT_ID } from '../load/client.ts'
import { Link, UNLIMITED, type Flow, type LinkLimits } from './link.ts'

/** The size, API key, version, correlation ID and the length of the client ID come first. */
const CLIENT_ID_AT = 14
/** A sender is paused while more than this waits for the link or for the receiver. */
const HIGH_WATER_BYTES = 256 * 1024
/** Node's timers can fire a millisecond late, so the rest of a wait is slept in short slices. */
const WAKE = { timerMarginMs: 1.5, sliceMs: 0.1 }
const SOCKET_OPTIONS = { allowHalfOpen: true, noDelay: true }
const END = Buffer.alloc(0)
const NEVER_NOTIFIED = new Int32Array(new SharedArrayBuffer(4))

export type LinkName = 'client' | 'broker'
export type NetworkLimits = Readonly<Record<LinkName, LinkLimits>>
/** The bytes that have arrived, in both directions. */
export type Traffic = Readonly<Record<LinkName, number>>

export const NO_LIMITS: NetworkLimits = { client: UNLIMITED, broker: UNLIMITED }

/** For requests and for responses. */
type Duplex = readonly [Link, Link]

/**
 * Stands in front of brokers. All connections of the benchmark's clients share one link. Any other
 * connection comes from a broker, and shares a link with the others to the same listener.
 */
export class ShapingProxy {
  readonly #clientLink: Duplex = [new Link(), new Link()]
  readonly #links: Record<LinkName, Link[]> = { client: [...this.#clientLink], broker: [] }
  #timer: NodeJS.Timeout | undefined
  #timerMs = Infinity
  #isPolling = false

  /** Returns the port that leads to `port`. */
  async listen(port: number): Promise<number> {
    const brokerLink: Duplex = [new Link(), new Link()]
    this.#links.broker.push(...brokerLink)
    const server = createServer(SOCKET_OPTIONS, (socket) => {
      let head = END
      const identify = (bytes: Buffer): void => {
        head = Buffer.concat([head, bytes])
        const isClient = isFromClient(head)
        if (isClient === null) return
        socket.off('data', identify).off('end', close)
        const [requests, responses] = isClient ? this.#clientLink : brokerLink
        const upstream = connect({ ...SOCKET_OPTIONS, host: HOST, port })
        this.#forward(upstream, responses, socket)
        this.#forward(socket, requests, upstream)(head)
      }
      const close = (): void => void socket.destroy()
      socket.on('data', identify).on('end', close).on('error', close)
    })
    await once(server.listen(0, HOST), 'listening')
    return (server.address() as AddressInfo).port
  }

  /** Returns the traffic since the previous call. */
  setLimits(limits: NetworkLimits): Traffic {
    const traffic = { client: 0, broker: 0 }
    for (const name of ['client', 'broker'] as const) {
      for (const link of this.#links[name]) {
        traffic[name] += link.arrivedBytes
        link.arrivedBytes = 0
        link.limits = limits[name]
      }
    }
    return traffic
  }

  #forward(source: Socket, link: Link, target: Socket): (bytes: Buffer) => void {
    let queuedBytes = 0
    const regulate = (): void => {
      if (Math.max(queuedBytes, target.writableLength) > HIGH_WATER_BYTES) source.pause()
      else source.resume()
    }
    const flow: Flow = {
      queue: [],
      onSent: (count) => {
        queuedBytes -= count
        regulate()
      },
      onArrival: (bytes) => (bytes.length === 0 ? target.end() : target.write(bytes)),
    }
    const send = (bytes: Buffer): void => {
      queuedBytes += bytes.length
      link.send(flow, bytes, performance.now())
      regulate()
      this.#wakeAt(link.nextMs)
    }
    source.on('data', send).on('end', () => send(END))
    source.on('error', () => target.destroy())
    target.on('drain', regulate)
    return send
  }

  #wakeAt(dueMs: number): void {
    if (this.#isPolling || dueMs >= this.#timerMs) return
    clearTimeout(this.#timer)
    const waitMs = dueMs - performance.now() - WAKE.timerMarginMs
    this.#isPolling = waitMs < 1
    this.#timerMs = dueMs
    if (this.#isPolling) setImmediate(this.#advance)
    else this.#timer = setTimeout(this.#advance, waitMs)
  }

  readonly #advance = (): void => {
    const links = [...this.#links.client, ...this.#links.broker]
    const nextMs = (): number => Math.min(...links.map((link) => link.nextMs))
    const sleepMs = Math.min(WAKE.sliceMs, nextMs() - performance.now())
    if (sleepMs > 0) Atomics.wait(NEVER_NOTIFIED, 0, 0, sleepMs)
    for (const link of links) link.advance(performance.now())
    this.#isPolling = false
    this.#timerMs = Infinity
    this.#wakeAt(nextMs())
  }
}

/** Returns null if the first request's client ID is incomplete. */
function isFromClient(head: Buffer): boolean | null {
  if (head.length < CLIENT_ID_AT) return null
  const end = CLIENT_ID_AT + head.readInt16BE(CLIENT_ID_AT - 2)
  return head.length < end ? null : head.toString('utf8', CLIENT_ID_AT, end) === CLIENT_ID
}
