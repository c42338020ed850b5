import type { Socket } from 'node:net'
import { HOST } from '../../fixture/launch/process/properties.ts'
import { RelayedConnection, RelayPipe, TcpRelay } from '../../src/real/tcp-relay.ts'
import { CLIENT_ID } from '../load/client.ts'
import { RequestDelays, type Delay } from './request-delays.ts'
import { NetworkLink, UNLIMITED, type LinkFlow, type LinkLimits } from './link.ts'

/** A sender is paused while more than this waits for the link or for the receiver. */
const HIGH_WATER_BYTES = 256 * 1024
/** Node's timers can fire a millisecond late, so the rest of a wait is slept in short slices. */
const WAKE = { timerMarginMs: 1.5, sliceMs: 0.1 }
const END = Buffer.alloc(0)
const NEVER_NOTIFIED = new Int32Array(new SharedArrayBuffer(4))

export type LinkName = 'client' | 'broker'
export type NetworkLimits = Readonly<Record<LinkName, LinkLimits>> & {
  /** For some of the requests on the client link. */
  readonly delay?: Delay
}
/** The bytes that have arrived, in both directions. */
export type Traffic = Readonly<Record<LinkName, number>>

export const NO_LIMITS: NetworkLimits = { client: UNLIMITED, broker: UNLIMITED }

/** For requests and for responses. */
type Duplex = readonly [NetworkLink, NetworkLink]

/**
 * A proxy in front of the brokers. All connections of the measured clients share one link. Any
 * other connection counts as a broker's, and shares a link with the others to the same listener.
 */
export class ShapingProxy {
  delay: Delay | undefined
  readonly #clientLink: Duplex = [new NetworkLink(), new NetworkLink()]
  readonly #links: Record<LinkName, NetworkLink[]> = { client: [...this.#clientLink], broker: [] }
  #timer: NodeJS.Timeout | undefined
  #timerMs = Infinity
  #isPolling = false

  /** Returns the port that leads to `port`. `clientIds` is a pattern for the measured clients. */
  listen(port: number, clientIds = `^${CLIENT_ID}$`): Promise<number> {
    const brokerLink: Duplex = [new NetworkLink(), new NetworkLink()]
    this.#links.broker.push(...brokerLink)

    const pattern = new RegExp(clientIds)
    const relay = new TcpRelay((client) => this.#accept(client, port, brokerLink, pattern))
    return relay.listen({ host: HOST, port: 0 })
  }

  /** Returns the traffic since the previous call. */
  setLimits(limits: NetworkLimits): Traffic {
    this.delay = limits.delay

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

  #accept(client: Socket, port: number, brokerLink: Duplex, clientIds: RegExp): RelayedConnection {
    const connection = new RelayedConnection(client, HOST, 'close')
    const abort = (): void => connection.abort()
    client.on('end', abort)

    connection.peekClientId((clientId) => {
      client.off('end', abort)
      const isClient = clientIds.test(clientId)
      const [requests, responses] = isClient ? this.#clientLink : brokerLink
      connection.connect(
        port,
        new ShapedPipe(client, connection.upstream, requests, this, isClient),
        new ShapedPipe(connection.upstream, client, responses, this),
      )
    })
    return connection
  }

  /** Advances the links no later than `dueMs`. */
  wakeAt(dueMs: number): void {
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
    this.wakeAt(nextMs())
  }
}

/** Sends one direction of a connection over a shared link. */
class ShapedPipe extends RelayPipe implements LinkFlow {
  readonly queue: LinkFlow['queue'] = []
  readonly #link: NetworkLink
  readonly #proxy: ShapingProxy
  readonly #delays: RequestDelays | null
  #queuedBytes = 0

  constructor(
    source: Socket,
    target: Socket,
    link: NetworkLink,
    proxy: ShapingProxy,
    mayDelay = false,
  ) {
    super(source, target)
    this.#link = link
    this.#proxy = proxy
    this.#delays = mayDelay ? new RequestDelays((bytes) => this.#forward(bytes)) : null
  }

  onSent(count: number): void {
    this.#queuedBytes -= count
    this.pump()
  }

  onArrival(bytes: Buffer): void {
    if (this.#delays === null) this.#forward(bytes)
    else this.#delays.push(bytes, this.#proxy.delay)
  }

  #forward(bytes: Buffer): void {
    this.deliver(bytes.length === 0 ? null : bytes)
  }

  protected override receive(bytes: Buffer | null): void {
    this.#queuedBytes += bytes?.length ?? 0
    this.#link.send(this, bytes ?? END, performance.now())
    this.#proxy.wakeAt(this.#link.nextMs)
  }

  protected override isFull(): boolean {
    return Math.max(this.#queuedBytes, this.target.writableLength) > HIGH_WATER_BYTES
  }
}
