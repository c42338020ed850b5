import {
  ClientRoles,
  Conversation,
  FailedRequests,
  newestMessages,
  type ObservedMessage,
} from '../../../failures/history/messages/index.ts'
import type {
  ClientState,
  MessageEndpoint,
  MessageDetail,
  MessageState,
} from '../../../failures/history/traffic.ts'
import { setBounded } from '../../../src/base/bounded-map.ts'
import type { SimChannel } from '../../../src/sim/sim-channel.ts'
import type { SimPipe } from '../../../src/sim/sim-pipe.ts'
import { correlationIdOf } from '../../../src/wire/request.ts'
import { newestView } from '../cluster/cluster-metadata.ts'
import { ADMIN_MACHINE } from '../plan/cluster-nodes.ts'
import type { SimCluster } from '../cluster/sim-cluster.ts'
import { MessageStream, type Flight } from './message-stream.ts'

/** How many of the latest messages can be inspected. */
const KEPT_MESSAGES = 4096
/** A frame shows a message for this long after it has arrived or was lost. */
const SHOWN_MS = 400
const MAX_SHOWN = { routine: 100, other: 100 }
const MAX_CLIENTS = 200
const MAX_TOPICS = 4096
const MAX_UNANSWERED = 256
const CORRELATION_ID_BYTES = 4

/**
 * Decodes the Kafka messages on the connections that a simulated network opens from now on. It
 * leaves out the simulator's own admin client.
 */
export class SimTraffic {
  /** Called when a message has arrived, before its receiver handles it. */
  onArrival: ((flight: Flight) => void) | null = null
  readonly failures: FailedRequests = new FailedRequests()
  readonly #cluster: SimCluster
  /** By ID, modulo the limit. */
  readonly #kept: Flight[] = []
  readonly #inFlight = new Map<number, Flight>()
  /** The messages that have recently arrived or were lost, in that order. */
  readonly #ended = new Set<Flight>()
  readonly #clients = new Map<string, ClientRoles>()
  readonly #topicNames = new Map<string, string>()
  #lastId = 0

  constructor(cluster: SimCluster) {
    this.#cluster = cluster
    cluster.world.network.onConnect = (channel) => this.#tap(channel)
  }

  messages(): readonly MessageState[] {
    this.#expire()
    const flights = [...this.#inFlight.values(), ...this.#ended].sort((a, b) => a.id - b.id)
    const shown = newestMessages(flights, MAX_SHOWN, ({ message }) => message.summary.kind)
    return shown.map((flight) => flight.toState())
  }

  clients(): readonly ClientState[] {
    return [...this.#clients].map(([name, roles]) => roles.toState(name, this.#processOf(name)))
  }

  inspect(id: number): MessageDetail | null {
    const flight = this.#inFlight.get(id) ?? this.#kept[id % KEPT_MESSAGES]
    return flight?.id === id ? flight.message.detail() : null
  }

  #processOf(name: string): ClientState['process'] {
    const machine = this.#cluster.world.node(name)
    if (!machine.isUp) return 'killed'
    return machine.isPaused ? 'paused' : 'running'
  }

  #tap({ client: { local, remote }, toServer, toClient }: SimChannel): void {
    const cluster = this.#cluster
    if (local.host === ADMIN_MACHINE || !cluster.has(remote.host)) return
    const node = cluster.has(local.host) ? cluster.planned(local.host) : null
    const [from, to] = [node?.nodeId ?? local.host, cluster.planned(remote.host).nodeId]
    const conversation = new Conversation({
      topicNames: this.#nameOf,
      client: node === null ? this.#rolesOf(local.host) : null,
      isFromVoter: node?.isController === true,
    })
    // A request with acks=0 stays here until it is evicted.
    const unanswered = new Map<number, ObservedMessage>()
    this.#tapPipe(toServer, from, to, (frame) => {
      const request = conversation.request(frame)
      if (request === null) return null
      return setBounded(unanswered, request.header.correlationId, request, MAX_UNANSWERED)
    })
    this.#tapPipe(toClient, to, from, (frame) => {
      if (frame.length < CORRELATION_ID_BYTES) return null
      const request = unanswered.get(correlationIdOf(frame))
      unanswered.delete(correlationIdOf(frame))
      return request === undefined ? null : conversation.response(frame, request)
    })
  }

  #tapPipe(
    pipe: SimPipe,
    from: MessageEndpoint,
    to: MessageEndpoint,
    read: (frame: Buffer) => ObservedMessage | null,
  ): void {
    const { scheduler } = this.#cluster.world
    const nextId = (): number => (this.#lastId += 1)
    pipe.tap = new MessageStream({
      pipe,
      scheduler,
      from,
      to,
      read,
      nextId,
      onSent: this.#onSent,
      onEnded: this.#onEnded,
    })
  }

  readonly #onSent = (flight: Flight): void => {
    this.#kept[flight.id % KEPT_MESSAGES] = flight
    setBounded(this.#inFlight, flight.id, flight, KEPT_MESSAGES)

    const { from: client, to: broker } = flight.ends
    if (typeof client === 'string' && typeof broker === 'number') {
      const atMs = this.#cluster.world.scheduler.nowMs
      this.failures.onRequest(flight.message, { client, broker, atMs })
    }
  }

  readonly #onEnded = (flight: Flight, hasArrived: boolean): void => {
    this.#inFlight.delete(flight.id)
    this.#ended.add(flight)
    this.#expire()
    if (!hasArrived) return

    const { from: broker, to: client } = flight.ends
    if (typeof client === 'string' && typeof broker === 'number') {
      this.failures.onResponse(flight.message, { client, broker, atMs: flight.endedMs })
    }
    this.onArrival?.(flight)
  }

  #expire(): void {
    const sinceMs = this.#cluster.world.scheduler.nowMs - SHOWN_MS
    for (const flight of this.#ended) {
      if (flight.endedMs >= sinceMs && this.#ended.size <= KEPT_MESSAGES / 2) return
      this.#ended.delete(flight)
    }
  }

  #rolesOf(name: string): ClientRoles {
    return (
      this.#clients.get(name) ?? setBounded(this.#clients, name, new ClientRoles(), MAX_CLIENTS)
    )
  }

  /** Names are kept, so that a message can still be read after its topic was deleted. */
  readonly #nameOf = (id: string): string => {
    const known = this.#topicNames.get(id)
    if (known !== undefined) return known
    const name = newestView(this.#cluster)?.image.topicsById.get(id)?.name
    return name === undefined ? id : setBounded(this.#topicNames, id, name, MAX_TOPICS)
  }
}
