import { crc32 } from '#crc'
import { present } from '../base/assert.ts'
import { ConnectionError } from '../base/errors.ts'
import type { Lifetime } from '../base/lifetime.ts'
import type { Address, Connection, ConnectionHandler, Listener, Network } from '../ports/network.ts'
import type { Scheduler } from './scheduler.ts'
import { SimChannel } from './sim-channel.ts'
import { type ConnectionSettings, SimConnection } from './sim-connection.ts'
import {
  SimPipe,
  latencyFactor,
  sizeOf,
  type PipeItem,
  type SimHost,
  type SimLink,
} from './sim-pipe.ts'
import type { SimCpu } from './sim-cpu.ts'
import { sampleLatencyUs, type Latency, type SimRandom } from './sim-random.ts'
import type { Trace } from './trace.ts'

const FIRST_FREE_PORT = 20_000
const FIRST_OUTGOING_PORT = 40_000
const OWN_HOST_NAMES: ReadonlySet<string> = new Set(['', '0.0.0.0', '127.0.0.1', 'localhost'])

type Accept = (connection: Connection) => ConnectionHandler
type DataListener = (from: Address, to: Address, bytes: Buffer) => void
type ListenDone = (error: Error | null, listener: Listener | null) => void

export interface SimNetworkOptions {
  readonly scheduler: Scheduler
  readonly random: SimRandom
  readonly trace: Trace
  readonly latency: Latency
  /** The writes per thousand that are split into two deliveries at a random position. */
  readonly cutPermille: number
  readonly highWaterBytes: number
}

/** One incarnation of a node on the network. */
interface Mount {
  readonly host: string
  readonly lifetime: Lifetime
  readonly cpu: SimCpu
}

interface OpenListener {
  readonly address: Address
  readonly accept: Accept
  readonly mount: Mount
}

/**
 * The simulated network, in which host names are node names. Each direction between two hosts can
 * be partitioned; data and connection attempts then wait until the link is healed.
 */
export class SimNetwork {
  readonly #options: SimNetworkOptions
  readonly #settings: ConnectionSettings
  readonly #hosts = new Map<string, SimHost>()
  readonly #links = new Map<string, SimLink>()
  readonly #listeners = new Map<string, OpenListener>()
  readonly #channels = new Set<SimChannel>()
  readonly #stalled = new Set<SimPipe>()
  /** Connection ends lost in a power cut, by host. Their peers are reset when the host restarts. */
  readonly #vanished = new Map<string, SimConnection[]>()
  /** Observes all data as it arrives. It must not keep or modify the bytes. */
  onData: DataListener | null = null
  /** Called for each new connection before it carries data, so that its pipes can be tapped. */
  onConnect: ((channel: SimChannel) => void) | null = null
  /** Translates the address to which a host connects, as NAT or a load balancer does. */
  route: (address: Address) => Address = (address) => address
  #portNext = FIRST_FREE_PORT
  #outgoingPortNext = FIRST_OUTGOING_PORT

  constructor(options: SimNetworkOptions) {
    this.#options = options
    const { scheduler, highWaterBytes, cutPermille, random } = options
    this.#settings = {
      scheduler,
      highWaterBytes,
      splitAt: (length) =>
        length < 2 || cutPermille === 0 || !random.chance(cutPermille)
          ? 0
          : 1 + random.below(length - 1),
    }
  }

  mount(host: string, lifetime: Lifetime, cpu: SimCpu): Network {
    const mount: Mount = { host, lifetime, cpu }
    const own = (address: Address): Address =>
      OWN_HOST_NAMES.has(address.host) ? { host, port: address.port } : address
    return {
      listen: (address, accept, done) => this.#listen(mount, own(address), accept, done),
      connect: (address, handler) => this.#connect(mount, this.route(own(address)), handler),
    }
  }

  /** Blocks traffic from one host to another. The opposite direction stays open. */
  cut(from: string, to: string): void {
    this.#link(from, to).isCut = true
    this.#trace(to, 'network.cut', { from })
  }

  heal(from: string, to: string): void {
    const link = this.#link(from, to)
    if (!link.isCut) return
    link.isCut = false
    this.#trace(to, 'network.healed', { from })
    this.#resumeStalled()
  }

  /** The directions that are cut. */
  cuts(): readonly (readonly [from: string, to: string])[] {
    return [...this.#links.values()].flatMap(({ from, to, isCut }) =>
      isCut ? [[from.name, to.name] as const] : [],
    )
  }

  /** Undoes every cut, hold, loss and latency factor. */
  healAll(): void {
    for (const { from, to } of this.#links.values()) this.heal(from.name, to.name)
    for (const { name } of this.#hosts.values()) this.setLatencyFactor(name, 1)
    for (const channel of this.#channels) {
      for (const pipe of channel.pipes) {
        pipe.stopLosing()
        pipe.release()
      }
    }
  }

  /** Resets every open connection between two hosts. */
  reset(a: string, b: string): void {
    const channels = this.#channelsBetween(a, b).filter(({ server }) => server !== null)
    this.#trace(b, 'network.reset-all', { from: a, connections: channels.length })
    for (const channel of channels) channel.reset(this.#options.random)
  }

  /**
   * Delays all data on the current connections between two hosts until `release`. New connections
   * are not affected, so a retry can overtake the original request.
   */
  hold(a: string, b: string): void {
    const channels = this.#channelsBetween(a, b)
    this.#trace(b, 'network.held', { from: a, connections: channels.length })
    for (const { pipes } of channels) for (const pipe of pipes) pipe.hold()
  }

  release(a: string, b: string): void {
    const channels = this.#channelsBetween(a, b)
    this.#trace(b, 'network.released', { from: a, connections: channels.length })
    for (const { pipes } of channels) for (const pipe of pipes) pipe.release()
  }

  /**
   * Drops the data that `from` sends on its current connections to `to`, including data in flight.
   * Each connection is reset as soon as it loses data.
   */
  loseFrom(from: string, to: string): void {
    const channels = this.#channelsBetween(from, to).filter(({ server }) => server !== null)
    this.#trace(to, 'network.losing', { from, connections: channels.length })
    for (const { pipes } of channels) {
      for (const pipe of pipes) if (pipe.link.from.name === from) pipe.lose()
    }
  }

  /** Whether this host has sent data that its receiver has not read yet but still may. */
  hasUnreadDataFrom(host: string): boolean {
    for (const { isFinished: isOver, pipes } of this.#channels) {
      if (isOver) continue
      if (pipes.some(({ link, bufferedBytes }) => link.from.name === host && bufferedBytes > 0)) {
        return true
      }
    }
    return false
  }

  /** Multiplies the latency of all traffic to and from this host. */
  setLatencyFactor(host: string, factor: number): void {
    const found = this.#host(host)
    if (found.latencyFactor === factor) return
    found.latencyFactor = factor
    this.#trace(host, 'network.latency-changed', { factor })
  }

  /**
   * Closes a node's listeners and resets its connections. With `isSilent`, the host loses power, so
   * its peers notice nothing until it restarts.
   */
  crash(host: string, isSilent: boolean): void {
    for (const [name, listener] of this.#listeners) {
      if (listener.address.host === host) this.#listeners.delete(name)
    }
    const vanished: SimConnection[] = []
    for (const channel of this.#channels) {
      for (const end of channel.ends) {
        if (end.local.host !== host) continue
        if (!isSilent) end.abandon()
        else if (end.vanish()) vanished.push(end)
      }
    }
    if (!isSilent) return
    this.#host(host).isPoweredOff = true
    this.#vanished.set(host, vanished)
  }

  /** Powers the host on, and resets the connections to its previous incarnation. */
  restart(host: string): void {
    this.#host(host).isPoweredOff = false
    for (const end of this.#vanished.get(host) ?? []) end.outgoing.send({ kind: 'reset' })
    this.#vanished.delete(host)
    this.#resumeStalled()
  }

  #listen(mount: Mount, wanted: Address, accept: Accept, done: ListenDone): void {
    const { host, lifetime, cpu } = mount
    const later = (tag: string, fn: () => void): void => {
      this.#options.scheduler.after(0, tag, () => cpu.deliver(lifetime, 'message', fn))
    }
    if (!lifetime.isAlive) return
    const address = wanted.port === 0 ? this.#freeAddress(wanted.host) : wanted
    const name = addressName(address)
    const fail = (message: string): void =>
      later('network.listen', () => done(new ConnectionError(message), null))
    if (address.host !== host) {
      fail(`EADDRNOTAVAIL: ${name} is not an address of ${host}`)
      return
    }
    if (this.#listeners.has(name)) {
      fail(`EADDRINUSE: ${name} is in use`)
      return
    }
    const open: OpenListener = { address, accept, mount }
    this.#listeners.set(name, open)
    const listener: Listener = {
      address,
      close: (closed) => {
        if (this.#listeners.get(name) === open) this.#listeners.delete(name)
        later('network.listener-closed', closed)
      },
    }
    later('network.listen', () => done(null, listener))
  }

  #freeAddress(host: string): Address {
    let address = { host, port: this.#portNext++ }
    while (this.#listeners.has(addressName(address))) address = { host, port: this.#portNext++ }
    return address
  }

  #connect(mount: Mount, remote: Address, handler: ConnectionHandler): Connection {
    const local = { host: mount.host, port: this.#outgoingPortNext++ }
    let channel: SimChannel | null = null
    const opened = (): SimChannel => present(channel, 'channel of a connection')
    const toServer = this.#pipe(local, remote, opened, (item) => {
      if (item.kind === 'open') this.#accept(opened())
      else opened().server?.arrived(item)
    })
    const toClient = this.#pipe(remote, local, opened, (item) => client.arrived(item))
    const client = new SimConnection({
      settings: this.#settings,
      ...mount,
      local,
      remote,
      outgoing: toServer,
      incoming: toClient,
      isOpen: false,
      onEnded: () => this.#forget(opened()),
      peer: () => opened().server,
      afterLatency: (fn) => this.#afterLatency(toClient.link, fn),
    })
    client.handler = handler
    channel = new SimChannel(toServer, toClient, client)
    if (!mount.lifetime.isAlive) return client
    this.#channels.add(channel)
    this.onConnect?.(channel)
    toServer.send({ kind: 'open' })
    return client
  }

  /**
   * Accepts a connection attempt, or refuses it if there is no listener. The host's kernel does
   * this, so it works even while the node is busy or paused.
   */
  #accept(channel: SimChannel): void {
    const { toServer, toClient, client } = channel
    const listener = this.#listeners.get(addressName(client.remote))
    if (listener === undefined) {
      toClient.send({ kind: 'refused' })
      this.#forget(channel)
      return
    }
    const { mount, accept } = listener
    const server = new SimConnection({
      settings: this.#settings,
      ...mount,
      local: client.remote,
      remote: client.local,
      outgoing: toClient,
      incoming: toServer,
      isOpen: true,
      onEnded: () => this.#forget(channel),
      peer: () => client,
      afterLatency: (fn) => this.#afterLatency(toServer.link, fn),
    })
    channel.server = server
    toClient.send({ kind: 'accepted' })
    mount.cpu.deliver(mount.lifetime, 'message', () => {
      server.handler = accept(server)
    })
  }

  #pipe(
    from: Address,
    to: Address,
    channel: () => SimChannel,
    onArrived: (item: PipeItem) => void,
  ): SimPipe {
    const { scheduler } = this.#options
    const sender = addressName(from)
    const { host, port } = to
    const pipe: SimPipe = new SimPipe({
      scheduler,
      link: this.#link(from.host, host),
      latencyUs: this.#latencyUs,
      onStalled: this.#onStalled,
      onArrived: (item) => {
        if (item.kind === 'data') {
          const { bytes, rest } = item
          this.#traceData(host, bytes, sender, port)
          if (rest !== null) this.#traceData(host, rest, sender, port)
          this.onData?.(from, to, rest === null ? bytes : Buffer.concat([bytes, rest]))
          pipe.tap?.onArrived(sizeOf(item), channel().receiverOf(pipe)?.isReading !== true)
        } else {
          this.#trace(host, `network.${item.kind}`, { from: sender, port })
        }
        onArrived(item)
      },
      onLost: () => channel().reset(null),
    })
    return pipe
  }

  readonly #latencyUs = (link: SimLink): number => {
    const { latency, random } = this.#options
    return sampleLatencyUs(latency, random) * latencyFactor(link)
  }

  readonly #onStalled = (pipe: SimPipe): void => {
    this.#stalled.add(pipe)
  }

  #resumeStalled(): void {
    for (const pipe of this.#stalled) if (pipe.resume()) this.#stalled.delete(pipe)
  }

  #forget(channel: SimChannel): void {
    if (channel.isFinished) this.#channels.delete(channel)
  }

  #channelsBetween(a: string, b: string): readonly SimChannel[] {
    return [...this.#channels].filter((channel) => channel.isBetween(a, b))
  }

  #host(name: string): SimHost {
    let host = this.#hosts.get(name)
    if (host === undefined) {
      host = { name, isPoweredOff: false, latencyFactor: 1 }
      this.#hosts.set(name, host)
    }
    return host
  }

  #link(from: string, to: string): SimLink {
    const name = `${from} ${to}`
    let link = this.#links.get(name)
    if (link === undefined) {
      link = { from: this.#host(from), to: this.#host(to), isCut: false }
      this.#links.set(name, link)
    }
    return link
  }

  #afterLatency(link: SimLink, fn: () => void): void {
    this.#options.scheduler.after(this.#latencyUs(link), 'network.drained', fn)
  }

  #traceData(node: string, bytes: Buffer, from: string, port: number): void {
    this.#trace(node, 'network.data', { bytes: bytes.length, crc: crc32(bytes), from, port })
  }

  #trace(node: string, kind: string, fields: Parameters<Trace['add']>[3]): void {
    this.#options.trace.add(this.#options.scheduler.nowUs, node, kind, fields)
  }
}

function addressName(address: Address): string {
  return `${address.host}:${address.port}`
}
