// Decides which addresses the service can reach, and taps each of its connections.
import { present } from '../../../../src/base/assert.ts'
import type {
  Address,
  Connection,
  ConnectionHandler,
  Network,
} from '../../../../src/ports/network.ts'
import type { NodePorts } from '../../../../src/ports/ports.ts'
import type { Runtime } from '../../../sandbox/runtime.ts'
import { activeController } from '../../../simulator/cluster/cluster-metadata.ts'
import type { Scenario } from '../../scenario.ts'
import { createSplitter, type Protocol } from '../outside/protocols.ts'
import type { BrokerTap } from './broker-tap.ts'
import type { EffectLog } from './effect-log.ts'
import { createKafkaSplitter } from './kafka-requests.ts'
import type { Incarnation } from './incarnation.ts'
import {
  PROCEED,
  TappedConnection,
  type Fate,
  type Message,
  type Splitter,
  type TapOptions,
} from './tapped-connection.ts'
import type { SimulatedKafka } from './simulated-kafka.ts'
import { CLIENT_PORT } from '../../../simulator/plan/cluster-nodes.ts'

export const LOCALHOST = '127.0.0.1'
const LOCAL_NAMES = new Set(['', 'localhost', '0.0.0.0', '::1', '[::1]', '::'])
const STATUS_LINE = /^HTTP\/1\.[01] (\d{3})/

export type Connect = (ports: NodePorts, handler: ConnectionHandler) => Connection

interface Route {
  readonly connect: Connect
  readonly createSplitter: () => Splitter
}

export class ServiceNetwork {
  readonly #effects: EffectLog
  readonly #brokers: BrokerTap
  readonly #routes = new Map<string, Route>()
  readonly #hosts = new Set([LOCALHOST])
  #channels = 0

  constructor(effects: EffectLog, brokers: BrokerTap) {
    this.#effects = effects
    this.#brokers = brokers
  }

  /** With a port or a host, the brokers also have the addresses that they would have in real time. */
  addBrokers(
    { cluster, addresses }: SimulatedKafka,
    { port, advertisedHost }: Scenario['cluster'] = {},
  ): void {
    const nameOf = (id: string): string =>
      activeController(cluster)?.image.topicsById.get(id)?.name ?? id

    for (const [index, address] of addresses.entries()) {
      const route: Route = {
        connect: ({ network }, handler) => network.connect(address, handler),
        createSplitter: () => createKafkaSplitter(index + 1, nameOf),
      }

      this.#add(address, route)
      if ((port ?? advertisedHost) === undefined) continue

      for (const host of [LOCALHOST, advertisedHost ?? LOCALHOST]) {
        this.#add({ host, port: (port ?? CLIENT_PORT) + index }, route)
      }
    }
  }

  addDependency(name: string, address: Address, protocol: Protocol | null, connect: Connect): void {
    this.#add(address, { connect, createSplitter: () => createDependencySplitter(name, protocol) })
  }

  canReach(sender: Incarnation, { host, port }: Parameters<Runtime['canReach']>[0]): boolean {
    if (port === undefined) return this.#hosts.has(normalize(host))
    return (
      this.#routes.has(keyOf({ host, port })) ||
      (normalize(host) === LOCALHOST && sender.listening.has(port))
    )
  }

  /** The network of one process. */
  mount(sender: Incarnation, ports: NodePorts): Network {
    return {
      connect: (address, handler) => {
        const route = this.#routes.get(keyOf(address))
        if (route === undefined)
          return ports.network.connect({ host: LOCALHOST, port: address.port }, handler)

        const tap = this.#tap(sender, ports, route.createSplitter(), (inner) =>
          route.connect(ports, inner),
        )
        tap.handler = handler
        return tap
      },

      listen: (address, accept, done) => {
        const onConnection = (connection: Connection): ConnectionHandler => {
          const tap = this.#tap(sender, ports, splitResponses, () => connection)
          tap.handler = accept(tap)
          return tap
        }

        ports.network.listen(address, onConnection, (error, listener) => {
          if (listener !== null) sender.listening.add(listener.address.port)
          done(error, listener)
        })
      },
    }
  }

  #add(address: Address, route: Route): void {
    this.#routes.set(keyOf(address), route)
    this.#hosts.add(normalize(address.host))
  }

  #tap(
    sender: Incarnation,
    { clock }: NodePorts,
    split: Splitter,
    open: (handler: ConnectionHandler) => Connection,
  ): TappedConnection {
    this.#channels += 1
    const channel = this.#channels

    const decide: TapOptions['decide'] = (action, { correlationId }): Fate => {
      const { fate, site } = this.#effects.add(sender, action, channel)
      const isRequest = action.effect.kind === 'request'
      if (isRequest)
        this.#brokers.expect(tap.local.port, present(correlationId, 'the correlation ID'), {
          sender,
          fate,
          site,
        })

      // A broker drops the response itself, so that the evidence shows the loss.
      const own =
        isRequest && (fate.kind === 'lose-response' || fate.kind === 'reject') ? PROCEED : fate
      // A paused process finishes its current callback, but nothing may leave it.
      return own === PROCEED && sender.instance.machine.isPaused
        ? { kind: 'delay', delayMs: 0 }
        : own
    }

    const tap: TappedConnection = new TappedConnection(
      { clock, split, decide, isAlive: () => sender.process.isAlive },
      open,
    )
    return tap
  }
}

function normalize(host: string): string {
  const name = host.toLowerCase()
  return LOCAL_NAMES.has(name) ? LOCALHOST : name
}

function keyOf({ host, port }: Address): string {
  return `${normalize(host)}:${port}`
}

function createDependencySplitter(dependency: string, protocol: Protocol | null): Splitter {
  const splitter = createSplitter(protocol)

  return (chunk) =>
    splitter.push(chunk).map(({ bytes, request }) => {
      if (request === null) return { bytes, action: null }

      const { kind, summary, isWrite, data } = request
      return { bytes, action: { effect: { kind, summary, isWrite, dependency }, data } }
    })
}

/** A server begins each response with a write of its own. */
function splitResponses(bytes: Buffer): readonly Message[] {
  const [, status] = STATUS_LINE.exec(bytes.toString('latin1', 0, 12)) ?? []
  if (status === undefined) return [{ bytes, action: null }]

  return [
    {
      bytes,
      action: { effect: { kind: 'response', summary: `HTTP ${status}`, isWrite: true }, data: '' },
    },
  ]
}
