import { ClientConnection } from '../../../src/client/network/connection.ts'
import type { NodeEvent } from '../../../src/ports/events.ts'
import { NodeClock } from '../../../src/real/node-clock.ts'
import { NodeNetwork } from '../../../src/real/node-network.ts'
import { ErrorCode } from '../../../src/wire/error-codes.ts'
import { metadataApi, type MetadataResponse } from '../../../src/wire/messages/03-metadata.ts'
import {
  describeQuorumApi,
  type DescribeQuorumResponse,
} from '../../../src/wire/messages/55-describe-quorum.ts'
import type { Api, Input } from '../../../src/wire/schema.ts'
import type { ProcessNode } from './process-node.ts'

const METADATA_VERSION = 9
const QUORUM_VERSION = 1
const EVERY_MS = 100
const TIMEOUT_MS = 1000
export const CLIENT_ID = 'watch'

export interface WatchedPartition {
  readonly topic: string
  readonly partition: number
  readonly leader: number
  readonly leaderEpoch: number
  readonly replicas: readonly number[]
  readonly isr: readonly number[]
}

/** The cluster's state, merged from all nodes that responded. */
export interface ClusterSnapshot {
  /** `performance.now()` before the first request was sent. */
  readonly polledAtMs: number
  /** The ID of the active controller, or -1 if no node claims that role. */
  readonly controller: number
  /** Keyed by `topic-partition`. */
  readonly partitions: ReadonlyMap<string, WatchedPartition>
  /** The IDs of the nodes that responded. */
  readonly responding: readonly number[]
  readonly unfenced: readonly number[]
}

const NOTHING: ClusterSnapshot = {
  polledAtMs: 0,
  controller: -1,
  partitions: new Map(),
  responding: [],
  unfenced: [],
}

/**
 * Polls every node with Metadata and DescribeQuorum to track leaders, ISRs and the active
 * controller. It bypasses the proxies, so network faults do not affect it.
 */
export class ClusterWatch {
  readonly #nodes: readonly ProcessNode[]
  readonly #onEvent: (event: NodeEvent) => void
  readonly #network = new NodeNetwork()
  readonly #clock = new NodeClock()
  readonly #connections = new Map<string, ClientConnection>()
  #snapshot = NOTHING
  #lastController = -1
  #isClosed = false
  #timer: NodeJS.Timeout | undefined

  /** `onEvent` receives a `watch.partition` or `watch.controller` event for each change. */
  constructor(nodes: readonly ProcessNode[], onEvent: (event: NodeEvent) => void) {
    this.#nodes = nodes
    this.#onEvent = onEvent
  }

  /** The result of the last completed poll. */
  get snapshot(): ClusterSnapshot {
    return this.#snapshot
  }

  /** Polls until `close` is called. */
  start(): void {
    const pollAgain = async (): Promise<void> => {
      await this.poll()
      if (!this.#isClosed) this.#timer = setTimeout(() => void pollAgain(), EVERY_MS)
    }
    void pollAgain()
  }

  close(): void {
    this.#isClosed = true
    clearTimeout(this.#timer)
    for (const connection of this.#connections.values()) connection.close()
    this.#connections.clear()
  }

  /** Polls all running nodes once. */
  async poll(): Promise<ClusterSnapshot> {
    const polledAtMs = performance.now()
    const running = this.#nodes.filter(({ isUp, isPaused }) => isUp && !isPaused)
    const [quorums, metadata] = await Promise.all([
      Promise.all(running.map((node) => this.#quorum(node))),
      Promise.all(running.map((node) => this.#metadata(node))),
    ])
    if (this.#isClosed) return this.#snapshot
    const controller = activeController(quorums)
    const responses = running.flatMap(({ id }, index) => {
      const response = metadata[index] ?? null
      return response === null ? [] : [{ id, response }]
    })
    // The active controller's node has the newest metadata, so its response takes precedence.
    responses.sort((a, b) => Number(b.id === controller) - Number(a.id === controller))
    const next: ClusterSnapshot = {
      polledAtMs,
      controller,
      partitions: newestPartitions(responses.map(({ response }) => response)),
      responding: responses.map(({ id }) => id).sort((a, b) => a - b),
      unfenced: (responses[0]?.response.brokers ?? [])
        .map(({ nodeId }) => nodeId)
        .sort((a, b) => a - b),
    }
    this.#emitChanges(next)
    this.#snapshot = next
    return next
  }

  #quorum(node: ProcessNode): Promise<DescribeQuorumResponse | null> {
    const { controller } = node.addresses
    if (controller === null) return Promise.resolve(null)
    const topics = [{ topicName: '__cluster_metadata', partitions: [{ partitionIndex: 0 }] }]
    return this.#request(node, controller.port, describeQuorumApi, QUORUM_VERSION, { topics })
  }

  #metadata(node: ProcessNode): Promise<MetadataResponse | null> {
    const { client } = node.addresses
    const body = { topics: null, allowAutoTopicCreation: false }
    return this.#request(node, client.port, metadataApi, METADATA_VERSION, body)
  }

  #request<Req, Res>(
    node: ProcessNode,
    port: number,
    api: Api<Req, Res>,
    version: number,
    body: NoInfer<Input<Req>>,
  ): Promise<Res | null> {
    const connection = this.#connection(node, port)
    return new Promise((resolve) => {
      connection.request(api, version, body, TIMEOUT_MS, (_, response) => resolve(response))
    })
  }

  #connection(node: ProcessNode, port: number): ClientConnection {
    const key = `${node.name}:${port}`
    const open = this.#connections.get(key)
    if (open !== undefined) return open
    const connection = new ClientConnection({
      network: this.#network,
      clock: this.#clock,
      address: { host: node.addresses.host, port },
      clientId: CLIENT_ID,
      onClosed: () => {
        if (this.#connections.get(key) === connection) this.#connections.delete(key)
      },
    })
    this.#connections.set(key, connection)
    return connection
  }

  #emitChanges(next: ClusterSnapshot): void {
    for (const [key, found] of next.partitions) {
      const before = this.#snapshot.partitions.get(key)
      if (before !== undefined && stateOf(before) === stateOf(found)) continue
      const { topic, partition, leader, leaderEpoch, isr } = found
      this.#emit('watch.partition', { topic, partition, leader, leaderEpoch, isr })
    }
    const { controller } = next
    if (controller !== -1 && controller !== this.#lastController) {
      this.#lastController = controller
      this.#emit('watch.controller', { controller })
    }
  }

  #emit(kind: string, fields: NodeEvent['fields']): void {
    this.#onEvent({ atMs: this.#clock.monoMs(), node: CLIENT_ID, kind, fields })
  }
}

/** Returns the quorum leader with the highest epoch. */
function activeController(responses: readonly (DescribeQuorumResponse | null)[]): number {
  let leader = -1
  let highest = -1
  for (const response of responses) {
    const state = response?.topics[0]?.partitions[0]
    if (state === undefined || state.errorCode !== ErrorCode.NONE) continue
    if (state.leaderEpoch <= highest) continue
    highest = state.leaderEpoch
    leader = state.leaderId
  }
  return leader
}

/** Picks each partition's state with the highest leader epoch. On a tie, the first one wins. */
function newestPartitions(
  responses: readonly MetadataResponse[],
): ReadonlyMap<string, WatchedPartition> {
  const newest = new Map<string, WatchedPartition>()
  for (const { topics } of responses) {
    for (const { name, partitions } of topics) {
      for (const each of partitions) {
        const key = `${name ?? ''}-${each.partitionIndex}`
        const known = newest.get(key)
        if (known !== undefined && known.leaderEpoch >= each.leaderEpoch) continue
        newest.set(key, {
          topic: name ?? '',
          partition: each.partitionIndex,
          leader: each.leaderId,
          leaderEpoch: each.leaderEpoch,
          replicas: each.replicaNodes,
          isr: each.isrNodes,
        })
      }
    }
  }
  return newest
}

function stateOf({ leader, leaderEpoch, isr }: WatchedPartition): string {
  return `${leader} ${leaderEpoch} ${[...isr].sort((a, b) => a - b).join(',')}`
}
