// What happened in a cluster during one test. Times are monotonic.
import type { TopicPartition } from '../../../src/base/topic-partition.ts'
import type { EventFields, EventKind, NodeEvent } from '../../../src/ports/events.ts'
import { identifyLibrary, settingsOf, type ClientSettings } from '../../history/client-libraries.ts'
import type { LoggedClient, LoggedError } from '../../history/logs/client-log.ts'
import type { LoggedMember, LoggedRead } from '../../history/logs/consumer-log.ts'
import type { Outage } from '../../history/logs/outage-log.ts'
import type { RegistryRequest } from '../../history/traffic-history.ts'
import type { StalledCluster, Partition } from '../stalled-partition.ts'

export type Events = readonly { readonly atMs: number; readonly event: NodeEvent }[]

/** A read of the fixture has a topic, and a wait may have a group. */
export interface FixtureCall {
  readonly topic?: string
  readonly group?: string
  readonly startedMs: number
  /** `Infinity` while it lasts. */
  endedMs: number
  /** `empty` is a read that returned no records. */
  outcome: 'pending' | 'failed' | 'empty' | 'met'
}

export interface Period {
  readonly sinceMs: number
  readonly untilMs: number
  /** The tests that the period covers. An `unbounded` period may include earlier tests. */
  readonly scope: 'test' | 'concurrent' | 'unbounded' | 'suite'
  /** The test's error messages, if they are known. */
  readonly failure?: string
  /** Whether the failure is the timeout of a read or wait of the fixture. */
  readonly isTimeout?: boolean
  readonly calls: readonly FixtureCall[]
  readonly connectFailures: Events
}

/** Each field covers only the period, unless its comment says otherwise. */
export interface Activity extends Period {
  /** If false, requests are missing, so that their absence proves nothing. */
  readonly isComplete: boolean
  /** When the cluster became ready, or was last reset. */
  readonly readyMs: number
  /** The topics created since the start or the last reset, including those before the period. */
  readonly createdTopics: readonly string[]
  /** The topics that any earlier reset deleted or emptied. */
  readonly resetTopics: ReadonlySet<string>
  readonly view: ClusterView
  /** Excludes the fixture's client, and the clients of Connect workers and registries. */
  readonly clients: readonly LoggedClient[]
  /** Healthy clients get routine errors too, and handle them by themselves. */
  readonly errors: readonly (LoggedError & { readonly isRoutine: boolean })[]
  readonly events: Events
  readonly writes: readonly Write[]
  /** The records that were written before the period. */
  readonly earlierWrites: readonly Write[]
  readonly failedSends: readonly FailedSend[]
  readonly consumers: readonly Consumer[]
  readonly earlierTests: EarlierTests
  readonly registryRequests: readonly RegistryRequest[]
  readonly faults: readonly { readonly hits: number; name(): string }[]
  /** Brokers that were down or paused. `state` follows "broker 1". */
  readonly outages: readonly (Outage & { readonly state: string; readonly isOngoing: boolean })[]
  readonly brokerIds: readonly number[]
  /** When the test's thread did not run its event loop. */
  readonly pauses: readonly { readonly fromMs: number; readonly toMs: number }[]
  /** Whether the brokers run on that thread. */
  readonly sharesThread: boolean
  /** Code for the advice, in the language of the test. */
  readonly code: Record<'address' | 'clientConfig' | 'uniqueTopic' | 'reset', string> &
    Record<'createTopic' | 'untilAssigned' | 'untilConsuming', (name: string) => string> &
    Record<'startBroker' | 'resumeBroker' | 'brokers', (value: number) => string> &
    Record<'option', (name: string, value: string) => string>
}

export interface Sent extends TopicPartition {
  /** Null for the fixture's own producer. */
  readonly clientId: string | null
  readonly records: number
  /** `-Infinity` for records that are older than the history. */
  readonly atMs: number
}

export interface TestTransaction {
  readonly id: string
  readonly state: 'open' | 'committed' | 'aborted' | 'timed-out'
}

/** Records that a leader appended. */
export interface Write extends Sent {
  readonly offset: number
  readonly transaction: TestTransaction | null
  /** Whether it repeats records that had been appended, but not acknowledged. */
  readonly isRetry: boolean
}

/** Records that a broker rejected, and that no later request wrote. */
export interface FailedSend extends Sent {
  /** Null if the request got no response. */
  readonly error: string | null
  readonly acks: number
}

export interface Consumer {
  /** A label for messages, such as `group "billing"`. */
  readonly name: string
  readonly group: string | null
  readonly clientId: string
  /** The members that were in the group at any time in the period, in join order. */
  readonly members: readonly LoggedMember[]
  readonly topics: readonly string[]
  /** A Fetch names no group, so these may include reads of another group with the same client ID. */
  readonly reads: readonly LoggedRead[]
  readonly hasRecords: boolean
  /** The writes to the consumer's topics during the period. */
  readonly input: readonly Write[]
  /** The committed offsets, by `topic-partition`. */
  readonly committed: ReadonlyMap<string, number>
  readonly status: GroupView | undefined
  /** Whether it joined or started to fetch in the period. */
  readonly isNew: boolean
}

/** Empty unless the tests are reported to the cluster, and one has ended before the period. */
export interface EarlierTests {
  /** The latest records, oldest first, also from before a reset. */
  readonly records: readonly KnownRecord[]
  /** The group members that earlier tests have started. */
  readonly members: readonly (LoggedMember & { test: EarlierTest; isFenced: boolean })[]
  /** The offset commits during the period. */
  readonly commits: readonly (TopicPartition & { group: string; offset: number; atMs: number })[]
}

/** Two tests can have the same name, so compare the objects. */
export interface EarlierTest {
  readonly name: string
}

export interface KnownRecord extends Omit<Sent, 'records'> {
  readonly offset: number
  /** Data with a registered schema is given as JSON. Null if the history lacks the content. */
  readonly text: readonly [key: string, value: string] | null
  /** The earlier test that was running when it was written. */
  readonly during: EarlierTest | undefined
  /** The earlier test that called `k.produce` for it, or that opened its connection. */
  readonly author: EarlierTest | undefined
  /** If false, the author was inferred from timing alone, and later tests may share the client. */
  readonly isAuthorKnown: boolean
}

/** The state of the cluster at the time of the diagnosis. */
export interface ClusterView extends Pick<StalledCluster, 'nodes'> {
  /** Null if no broker has responded, as after the cluster has stopped. */
  readonly topics: ReadonlyMap<string, readonly PartitionView[]> | null
  readonly groups: ReadonlyMap<string, GroupView>
  readonly connectors: readonly ConnectorView[]
}

interface PartitionView extends Partition {
  readonly partition: number
  readonly leaderLog?: { readonly logStartOffset: number; readonly highWatermark: number }
}

export interface GroupView {
  readonly state: string
  readonly members: number
  /** Describes the members for which its rebalance is waiting. */
  readonly awaited: readonly string[]
  readonly offsets: readonly (readonly [partition: string, offset: number])[]
  readonly assignments?: readonly { readonly memberId: string; readonly clientId: string }[]
  readonly isConnect?: true
}

export interface ConnectorView {
  readonly name: string
  readonly type: string
  readonly connector: { readonly state: string; readonly trace?: string }
  readonly tasks: readonly (ConnectorView['connector'] & { readonly id: number })[]
}

/** The fields of the events of one kind, oldest first, each with its time. */
export function eventsOf<Kind extends EventKind>(events: Events, kind: Kind) {
  return events
    .filter(({ event }) => event.kind === kind)
    .map(({ atMs, event }) => ({ ...(event.fields as EventFields[Kind]), atMs }))
}

/** The names of settings in the library of this client. */
export function settingsFor(test: Activity, clientId: string | null): ClientSettings {
  return settingsOf(libraryFor(test, clientId))
}

export function libraryFor({ clients }: Activity, clientId: string | null): string {
  const { software = null, apis } = clients.find((each) => each.clientId === clientId) ?? {}
  const hasSent = (api: string, version: number): boolean => apis?.get(api)?.version === version
  return identifyLibrary({ clientId, software, hasSent })
}

export function apisSince(clients: readonly LoggedClient[], sinceMs: number): readonly string[] {
  const requests = clients.flatMap(({ apis }) => [...apis])
  return requests.filter(([, { atMs }]) => atMs >= sinceMs).map(([api]) => api)
}

/** Whether one of the clients has opened a connection in the period. */
export function hasConnected(clients: readonly LoggedClient[], { sinceMs }: Period): boolean {
  return apisSince(clients, sinceMs).includes('ApiVersions')
}

export function topicsOf(
  ...lists: (readonly { topic?: string; topics?: readonly string[] }[])[]
): ReadonlySet<string> {
  return new Set(lists.flat().flatMap(({ topic, topics = [] }) => topic || topics))
}

/** A test that went on after an empty read or a timeout had expected that result. */
export function unmetCall({ calls }: Period): FixtureCall | undefined {
  return calls.at(-1)?.outcome === 'met' ? undefined : calls.at(-1)
}

/** The words of the failure that can be the names of topics or groups. */
export function namesInFailure({ failure }: Period): ReadonlySet<string> {
  return new Set(failure?.match(/[\w.-]*\w/g))
}
