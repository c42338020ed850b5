import type { PartitionLog } from '../../../broker/log/partition-log.ts'
import { openMetadataLog } from '../../../broker/controller/quorum/metadata-log.ts'
import {
  Raft,
  type CommittedBatch,
  type CommittedSnapshot,
  type RaftConfig,
  type RaftListener,
} from '../../../broker/controller/quorum/raft.ts'
import type { QuorumSettings } from '../../../broker/controller/quorum/raft-options.ts'
import { QuorumTransport } from '../../../broker/server/raft-transport.ts'
import { WireError } from '../../../src/base/errors.ts'
import type { Connection, ConnectionHandler } from '../../../src/ports/network.ts'
import type { NodePorts } from '../../../src/ports/ports.ts'
import type { SimNode } from '../../../src/sim/sim-node.ts'
import { FrameDecoder } from '../../../src/wire/frame.ts'
import { fetchApi } from '../../../src/wire/messages/01-fetch.ts'
import { apiVersionsApi } from '../../../src/wire/messages/18-api-versions.ts'
import { voteApi } from '../../../src/wire/messages/52-vote.ts'
import { beginQuorumEpochApi } from '../../../src/wire/messages/53-begin-quorum-epoch.ts'
import { endQuorumEpochApi } from '../../../src/wire/messages/54-end-quorum-epoch.ts'
import { fetchSnapshotApi } from '../../../src/wire/messages/59-fetch-snapshot.ts'
import { addRaftVoterApi } from '../../../src/wire/messages/80-add-raft-voter.ts'
import { removeRaftVoterApi } from '../../../src/wire/messages/81-remove-raft-voter.ts'
import { updateRaftVoterApi } from '../../../src/wire/messages/82-update-raft-voter.ts'
import type { MetadataRecord } from '../../../src/wire/records/metadata.ts'
import { decodeRequestHeader, encodeResponse } from '../../../src/wire/request.ts'
import { decodeMessage, type Api, type Input } from '../../../src/wire/schema.ts'

export const CONTROLLER_PORT = 9093
export const LISTENER = 'QUORUM'
export const CLUSTER_ID = 'raft-cluster-of-test-1'

/** Lets a checker observe the requests and responses between nodes. */
export interface RaftProbe {
  onRequest(from: number, api: Api<unknown, unknown>, body: unknown): void
  onResponse(from: number, api: Api<unknown, unknown>, request: unknown, response: unknown): void
  onCommit(node: number, batches: readonly CommittedBatch[]): void
  onSnapshot(node: number, snapshot: CommittedSnapshot): void
}

export interface RaftNodeOptions {
  readonly id: number
  readonly sim: SimNode
  readonly directoryId: string
  readonly quorum: QuorumSettings
  readonly config: RaftConfig
  readonly probe: RaftProbe
}

/** One incarnation of a simulated Raft node: its log, server and connections to the voters. */
export class RaftNode {
  readonly id: number
  readonly log: PartitionLog
  readonly raft: Raft
  readonly ports: NodePorts
  /** The callbacks received, in order, such as `leader 1 @2` and `activated 2`. */
  readonly calls: string[] = []
  readonly committed: CommittedBatch[] = []
  /** The state machine, which is just the list of records. */
  #records: readonly MetadataRecord[] = []
  activeEpoch: number | null = null
  fault: Error | null = null
  /** What the node's ApiVersions response says. */
  maxKRaftVersion = 1
  readonly #probe: RaftProbe
  readonly #transport: QuorumTransport

  constructor(options: RaftNodeOptions) {
    const { id, sim, directoryId, quorum, config, probe } = options
    this.id = id
    this.ports = sim.ports
    this.#probe = probe
    const { clock, random, store, events, network } = sim.ports
    const { log, snapshots } = openMetadataLog({ ports: sim.ports })
    this.log = log
    this.#transport = new QuorumTransport({
      network,
      clock,
      clientId: `raft-${id}`,
    })
    this.raft = new Raft({
      ...{ nodeId: id, clusterId: CLUSTER_ID, directoryId, quorum, config },
      ...{ clock, random: random.fork('raft'), store, events, log, snapshots },
      transport: {
        send: (to, api, version, body, timeoutMs, done) => {
          probe.onRequest(id, api, body)
          this.#transport.send(to, api, version, body, timeoutMs, done)
        },
      },
      listener: this.#listener(),
    })
    const address = { host: sim.name, port: quorum.endpoints[0]?.port ?? CONTROLLER_PORT }
    network.listen(
      address,
      (connection) => this.#accept(connection),
      () => {},
    )
    this.raft.start()
  }

  /** Snapshots the committed records with zero retention, so lagging nodes need a snapshot. */
  takeSnapshot(): void {
    const last = this.committed.at(-1)
    if (last === undefined) return
    const contents = {
      lastContainedTimestampMs: last.timestampMs,
      records: this.#records,
      retention: { bytes: 0, ms: -1 },
    }
    this.raft.takeSnapshot({ endOffset: last.lastOffset + 1, epoch: last.epoch }, contents, () => {
      this.calls.push('snapshot taken')
    })
  }

  #listener(): RaftListener {
    return {
      onLeaderChange: (leaderId, epoch) => this.calls.push(`leader ${leaderId} @${epoch}`),
      onCommit: (batches) => {
        this.committed.push(...batches)
        this.#records = [...this.#records, ...batches.flatMap(({ records }) => records)]
        this.#probe.onCommit(this.id, batches)
      },
      onSnapshot: (snapshot) => {
        this.#records = snapshot.records
        this.calls.push(`snapshot ${snapshot.endOffset}`)
        this.#probe.onSnapshot(this.id, snapshot)
      },
      onActivated: (epoch) => {
        if (this.activeEpoch !== null) throw new Error('activated twice')
        this.activeEpoch = epoch
        this.calls.push(`activated ${epoch}`)
      },
      onResigned: () => {
        if (this.activeEpoch === null) throw new Error('resigned without an office')
        this.activeEpoch = null
        this.calls.push('resigned')
      },
      onFault: (error) => {
        this.fault = error
      },
    }
  }

  /** Handles the requests of a connection one at a time, as a broker does. */
  #accept(connection: Connection): ConnectionHandler {
    const queue: Buffer[] = []
    let isBusy = false
    const next = (): void => {
      while (!isBusy) {
        const frame = queue.shift()
        if (frame === undefined) return
        isBusy = true
        this.#dispatch(frame, (chunks) => {
          isBusy = false
          connection.write(chunks)
          next()
        })
      }
    }
    const cutter = new FrameDecoder(10_000_000, (frame) => queue.push(frame))
    return {
      onData: (bytes) => {
        cutter.push(bytes)
        next()
      },
      onClose: () => {
        isBusy = true
      },
    }
  }

  #dispatch(frame: Buffer, write: (chunks: Buffer[]) => void): void {
    const { raft } = this
    switch (decodeRequestHeader(frame).apiKey) {
      case fetchApi.key:
        return this.#serve(fetchApi, frame, write, (version, request, respond) =>
          raft.handleFetch(version, LISTENER, request, respond),
        )
      case voteApi.key:
        return this.#serve(voteApi, frame, write, (_version, request, respond) =>
          raft.handleVote(request, respond),
        )
      case beginQuorumEpochApi.key:
        return this.#serve(beginQuorumEpochApi, frame, write, (_version, request, respond) =>
          raft.handleBeginQuorumEpoch(request, respond),
        )
      case endQuorumEpochApi.key:
        return this.#serve(endQuorumEpochApi, frame, write, (_version, request, respond) =>
          raft.handleEndQuorumEpoch(request, respond),
        )
      case fetchSnapshotApi.key:
        return this.#serve(fetchSnapshotApi, frame, write, (version, request, respond) =>
          raft.handleFetchSnapshot(version, request, respond),
        )
      case addRaftVoterApi.key:
        return this.#serve(addRaftVoterApi, frame, write, (_version, request, respond) =>
          raft.handleAddVoter(request, respond),
        )
      case removeRaftVoterApi.key:
        return this.#serve(removeRaftVoterApi, frame, write, (_version, request, respond) =>
          raft.handleRemoveVoter(request, respond),
        )
      case updateRaftVoterApi.key:
        return this.#serve(updateRaftVoterApi, frame, write, (_version, request, respond) =>
          raft.handleUpdateVoter(request, respond),
        )
      case apiVersionsApi.key:
        return this.#serve(apiVersionsApi, frame, write, (_version, _request, respond) =>
          respond({
            supportedFeatures: [
              { name: 'kraft.version', minVersion: 0, maxVersion: this.maxKRaftVersion },
            ],
          }),
        )
      default:
        throw new WireError('a request that is no business of raft')
    }
  }

  #serve<Req, Res>(
    api: Api<Req, Res>,
    frame: Buffer,
    write: (chunks: Buffer[]) => void,
    handle: (version: number, request: Req, respond: (response: Input<Res>) => void) => void,
  ): void {
    const { apiVersion, correlationId, reader } = decodeRequestHeader(frame)
    const request = decodeMessage(api.request, apiVersion, reader)
    handle(apiVersion, request, (response) => {
      this.#probe.onResponse(this.id, api, request, response)
      write(encodeResponse(api, apiVersion, correlationId, response as Input<NoInfer<Res>>))
    })
  }
}
