// The interface that every fault is written against. Nodes and clients are identified by name.
import type { QuorumDescription, QuorumEndpoint } from '../../src/client/index.ts'
import type { Random } from '../../src/ports/random.ts'
import type { PartitionMetadata, TargetNode } from './resolve-target.ts'
import type { MaybeSteps, Steps } from './steps.ts'

/** The change that a fault has made to the cluster. */
export interface AppliedFault {
  /** Absent if there is nothing to undo. */
  readonly undo?: () => MaybeSteps
  /** The operations that it has affected so far, if the cluster counts them. */
  readonly countHits?: () => number
  /** Whether undoing it restarts the node, as Kafka requires after a disk has failed. */
  readonly restarts?: () => boolean
}

export const PEER_ROLES = ['all', 'clients', 'nodes', 'brokers', 'controllers'] as const

/** The other ends of a machine's connections: everyone with a role, or these machines. */
export type Peers = (typeof PEER_ROLES)[number] | readonly string[]

export type Direction = 'out' | 'in' | 'both'

export type DiskFailure =
  | { readonly kind: 'full'; readonly freeBytes: number }
  | { readonly kind: 'slow'; readonly stallMs: number }
  | { readonly kind: 'error'; readonly operation: 'read' | 'write' | 'sync' }

export interface BitFlip {
  readonly where?: 'closed' | 'tail' | 'any' | undefined
  readonly topic?: string | undefined
  readonly partition?: number | undefined
  readonly isOverBudget?: boolean | undefined
}

export interface TopicSpec {
  readonly name: string
  readonly partitions: number
  readonly replicationFactor: number
  readonly configs: Readonly<Record<string, string>>
}

export interface ReplicaAssignment {
  readonly topic: string
  readonly partition: number
  readonly replicas: readonly number[]
}

export type FaultPartition = ReplicaAssignment & PartitionMetadata

export type AdminRequest =
  | { readonly op: 'create-topic'; readonly topic: string; readonly spec: TopicSpec }
  | { readonly op: 'delete-topic'; readonly topic: string }
  | { readonly op: 'create-partitions'; readonly topic: string; readonly count: number }
  | {
      readonly op: 'reassign'
      readonly topic: string
      readonly moves: readonly ReplicaAssignment[]
    }
  /** A null value removes the topic's own setting. */
  | {
      readonly op: 'alter-topic'
      readonly topic: string
      readonly name: string
      readonly value: string | null
    }
  /** A preferred election covers all partitions. */
  | {
      readonly op: 'elect'
      readonly topic: string
      readonly unclean?: readonly ReplicaAssignment[]
    }

/** A method that returns null or false found nothing to act on, such as a node that is down. */
export interface Capabilities {
  readonly processes: {
    kill(node: string, options?: { readonly isSilent?: boolean }): Steps<boolean>
    /** Does nothing if the node is running. It may return before the node is ready. */
    start(node: string): Steps
    /** Whether all nodes run, and every partition has a leader and a full ISR. */
    isHealthy(): Steps<boolean>
  }
  /** Returns when the controlled shutdown has ended. */
  readonly shutdown: { stop(node: string): Steps<boolean> }
  readonly signals: { pause(node: string): MaybeSteps<AppliedFault | null> }
  readonly cpu: { slowDown(node: string, factor: number | undefined): AppliedFault | null }
  readonly power: { cut(node: string, tear: 'ordered' | 'any' | undefined): Steps<boolean> }
  /** The node is down, and its next start finds the disk empty. */
  readonly wiping: { wipe(node: string): void }
  /** Returns a function that restores the backup. Call it while the node is down. */
  readonly backups: { find(node: string, ageMs: number): (() => void) | null }
  /** Returns a function that corrupts the index files. Call it while the node is down. */
  readonly indexes: {
    find(
      node: string,
      topic: string | undefined,
      how: 'delete' | 'garble' | undefined,
    ): (() => void) | null
  }
  readonly corruption: { flipBit(node: string, flip: BitFlip): AppliedFault | null }
  readonly disks: { fail(node: string, failure: DiskFailure): AppliedFault | null }
  readonly directories: { fail(node: string, index: number): AppliedFault | null }
  readonly writes: {
    falsify(node: string, how: 'lose' | 'misdirect' | 'skip-fsync'): AppliedFault | null
    /** Calls `fn` right after this many more disk operations. */
    after(node: string, operations: number, fn: () => void): boolean
  }
  readonly cuts: { cut(machine: string, peers: Peers, direction: Direction): AppliedFault | null }
  readonly connections: {
    delay(machine: string, factor: number | undefined): AppliedFault | null
    reset(machine: string, peers: Peers): AppliedFault | null
    hold(machine: string, peers: Peers): AppliedFault | null
    loseResponses(node: string, peers: Peers | undefined): AppliedFault | null
  }
  readonly clocks: { shift(machine: string, ms: number): AppliedFault }
  readonly drift: { setRate(machine: string, permille: number): AppliedFault }
  readonly clients: {
    kill(client: string): AppliedFault | null
    pause(client: string): AppliedFault | null
  }
  readonly admin: {
    /** Throws if the cluster rejects it. */
    send(request: AdminRequest): Steps
    findTopic(name: string): Steps<TopicSpec | undefined>
    /** The result includes the partitions of internal topics. */
    listPartitions(): Steps<readonly FaultPartition[]>
  }
  /** An address is `host:port`. Clients bootstrap from one that never changes. */
  readonly addresses: {
    of(broker: string): string
    /** Starts a stopped broker at an address that another has left, or else at a new one. */
    startAt(broker: string, address?: string): Steps
  }
  readonly scaling: {
    /** Returns the name of the new broker. */
    add(): Steps<string>
    /** Removes a broker that `add` has started, and that has no replicas. */
    remove(broker: string): Steps
  }
  readonly voters: {
    describe(): Steps<QuorumDescription>
    /** Raises kraft.version to 1. Returns false if the cluster's release lacks that level. */
    makeDynamic(): Steps<boolean>
    add(id: number, directoryId: string, endpoints: readonly QuorumEndpoint[]): Steps
    remove(id: number, directoryId: string): Steps
  }
  readonly releases: {
    readonly newest: string
    of(node: string): string
    /** Throws `ConfigError` for an unknown release. */
    isOlder(node: string, release: string): boolean
    /** Starts a stopped node with this release. */
    startWith(node: string, release: string): Steps
    /** Raises the feature levels to those of the release that the nodes run. */
    finalize(): Steps
  }
  /** Starts a stopped broker with a certificate that has another key and the same CA. */
  readonly certificates: { startRenewed(broker: string): Steps }
  readonly passwords: {
    /** The users that log in with SCRAM. */
    readonly users: readonly string[]
    change(user: string, password: string): Steps
  }
}

export type Capability = keyof Capabilities

/** Each text completes "The cluster cannot ...". */
export const CAPABILITIES: Readonly<Record<Capability, string>> = {
  processes: 'kill and start nodes',
  shutdown: 'shut a node down cleanly',
  signals: 'suspend a node',
  cpu: "slow down a node's CPU",
  power: 'discard the writes that a node has not synced',
  wiping: "erase a node's disk",
  backups: 'restore a disk from a backup',
  indexes: "change a node's index files",
  corruption: 'corrupt a log segment',
  disks: 'fail or delay disk operations',
  directories: 'fail one log directory',
  writes: 'intercept single writes to a disk',
  cuts: 'partition the network',
  connections: 'delay, hold and reset open connections',
  clocks: 'shift a wall clock',
  drift: 'change the rate of a clock',
  clients: 'kill and suspend clients',
  admin: 'send admin requests',
  addresses: 'move brokers behind a stable bootstrap address',
  scaling: 'add and remove brokers',
  voters: 'add and remove voters',
  releases: 'restart nodes with another release',
  certificates: 'issue new TLS certificates',
  passwords: 'change SCRAM passwords',
}

export interface ClusterNode extends TargetNode {
  readonly rack?: string | undefined
}

interface ClusterCore {
  /** A cluster may have the methods of a capability that its platform or options rule out. */
  readonly capabilities: readonly Capability[]
  /** The nodes, sorted by ID. */
  readonly nodes: readonly ClusterNode[]
  readonly clientNames: readonly string[]
  readonly random: Random
  /** The nodes or clients that a name or a selector matches now. */
  resolve(target: string): Steps<readonly string[]>
  /** A monotonic time. */
  nowMs(): number
  /** `label` names the event in a simulation's trace. */
  after(delayMs: number, label: string, fn: () => void): void
}

export type FaultCluster = ClusterCore & Partial<Capabilities>

export type ClusterWith<Needs extends Capability> = FaultCluster & Pick<Capabilities, Needs>
