import type { ProcessState } from './frame.ts'

/** `records` and the limits of groups and clients also count those that have been removed. */
export const SANDBOX_LIMITS = {
  brokers: 6,
  topics: 6,
  partitions: 6,
  runningClients: 12,
  clients: 50,
  groups: 6,
  connectors: 2,
  workers: 3,
  records: 1_000_000,
  nameLength: 40,
  textLength: 100,
} as const

/** The values of each setting. Kafka has no setting for those marked as the application's. */
export const TOPIC_SETTINGS = {
  'min.insync.replicas': ['1', '2', '3'],
  'unclean.leader.election.enable': ['false', 'true'],
  'cleanup.policy': ['delete', 'compact,delete'],
} as const

export const PRODUCER_SETTINGS = {
  acks: ['all', '1', '0'],
  'enable.idempotence': ['true', 'false'],
  /** The application's number of different keys. */
  keys: ['none', '1', '5', 'unique'],
  /** The application's records per second. */
  rate: ['0', '1', '2', '5', '20'],
} as const

export const CONSUMER_SETTINGS = {
  /** `auto` is `enable.auto.commit`. The others are when the application commits a poll's records. */
  commit: ['auto', 'before', 'after', 'none'],
  /** The application's milliseconds per record. */
  processing: ['0', '100', '500'],
} as const

type Values<Table extends Readonly<Record<string, readonly string[]>>> = {
  readonly [Name in keyof Table]: Table[Name][number]
}

export type TopicSettings = Values<typeof TOPIC_SETTINGS>
export type ProducerSettings = Values<typeof PRODUCER_SETTINGS>
export type ConsumerSettings = Values<typeof CONSUMER_SETTINGS>

/** `classic` and `consumer` (KIP-848) are values of `group.protocol`. */
export const GROUP_PROTOCOLS = ['classic', 'consumer', 'share'] as const
export type GroupProtocol = (typeof GROUP_PROTOCOLS)[number]

/** `start` also resumes a paused process, and `heal` ends the network partitions of a machine. */
export const MACHINE_ACTIONS = [
  'kill',
  'stop',
  'pause',
  'start',
  'power-cut',
  'wipe',
  'lose-responses',
  'heal',
] as const
export type MachineAction = (typeof MACHINE_ACTIONS)[number]

/** Besides these, a cut's `from` can name one machine. */
export const CUT_PEERS = ['all', 'brokers', 'controllers', 'clients'] as const

/** A `target` is the name of a node, a client or a connector, or for `set-topic` of a topic. */
export type SandboxAction =
  | { readonly kind: 'add-broker' | 'add-worker' | 'elect-preferred' | 'repair' | 'run-test' }
  | {
      readonly kind: 'add-topic'
      readonly topic: string
      readonly partitions: number
      readonly replicas: number
    }
  /** `partitions` is the new total. */
  | { readonly kind: 'add-partitions'; readonly topic: string; readonly partitions: number }
  /** `reassign` spreads the replicas over all brokers. */
  | { readonly kind: 'reassign'; readonly topic: string }
  | {
      readonly kind: 'add-producer' | 'add-source' | 'add-sink'
      readonly topic: string
    }
  | {
      readonly kind: 'add-consumer'
      readonly topic: string
      readonly group: string
      readonly protocol: GroupProtocol
    }
  | {
      readonly kind: 'set' | 'set-topic'
      readonly target: string
      readonly name: string
      readonly value: string
    }
  | {
      readonly kind: 'send'
      readonly target: string
      readonly key: string | null
      readonly value: string
    }
  | { readonly kind: MachineAction | 'remove'; readonly target: string }
  | { readonly kind: 'cut'; readonly target: string; readonly from: string }

export interface SandboxState {
  readonly counts: RecordCounts
  readonly groups: readonly GroupCounts[]
  readonly nodes: readonly SandboxNode[]
  readonly topics: readonly SandboxTopic[]
  readonly clients: readonly SandboxClient[]
  readonly connectors: readonly SandboxConnector[]
  /** The result of the latest action whose effect is not obvious. */
  readonly notice: { readonly text: string; readonly isError: boolean } | null
  /** The kinds of action that a challenge allows; null if all are allowed. */
  readonly allowed: readonly SandboxAction['kind'][] | null
  readonly challenge?: ChallengeState
}

/** These count the records of all producers, and of the sandbox's source connectors. */
export interface RecordCounts {
  /** The producer reported success. */
  readonly acknowledged: number
  /** Acknowledged, but not in the latest leader's log, nor removed by retention or compaction. */
  readonly lost: number
  /** The copies of a record in the log beyond the first. */
  readonly duplicated: number
  /** The producer reported an error. Such a record may be in the log nevertheless. */
  readonly failed: number
}

export interface GroupCounts {
  readonly group: string
  /** Processed at least once. */
  readonly processed: number
  /** Not processed or held by a member, although a later record of its partition was processed. */
  readonly skipped: number
  /** The times that a record was processed beyond the first. */
  readonly repeated: number
}

export interface SandboxMachine {
  readonly name: string
  readonly process: ProcessState
  /** The `from` of each cut of which this machine is the target. */
  readonly cuts: readonly string[]
  /** Its current problem. */
  readonly error: string | null
}

export interface SandboxNode extends SandboxMachine {
  readonly id: number
  readonly isBroker: boolean
  readonly isController: boolean
}

export interface SandboxTopic {
  readonly name: string
  readonly partitions: number
  readonly replicas: number
  /** Shows a change as soon as it is requested. A scenario's topic may have other values. */
  readonly settings: Readonly<Partial<Record<keyof TopicSettings, string>>>
}

export type SandboxClient = SandboxMachine & ClientRole

/** A client of a scenario has the role `other`. */
export type ClientRole =
  | { readonly role: 'producer'; readonly topic: string; readonly settings: ProducerSettings }
  | {
      readonly role: 'consumer'
      readonly topic: string
      readonly group: string
      readonly protocol: GroupProtocol
      readonly settings: ConsumerSettings
    }
  | { readonly role: 'worker' }
  | { readonly role: 'other' }

export interface SandboxConnector {
  readonly name: string
  readonly type: 'source' | 'sink'
  readonly topic: string
  /** Why the workers rejected its config. */
  readonly error: string | null
}

export interface ChallengeState {
  readonly title: string
  readonly goal: string
  readonly hints: readonly string[]
  /** Whether `run-test` starts the challenge's own faults. */
  readonly hasTest: boolean
  /** `failed` is the result of a test, which can be run again. */
  readonly verdict: 'open' | 'testing' | 'failed' | 'solved'
  /** What the test is doing, or what the checker found. */
  readonly evidence: string | null
  /** Set once the challenge is solved. */
  readonly explanation: string | null
}
