// The response of GET /api/application: the evidence from which the page draws its map.
// Times are the host's, in milliseconds since the epoch.
import type { ClientError, FlowCount, GroupLink } from '../../failures/history/traffic-counts.ts'

export interface ApplicationMap {
  readonly atMs: number
  readonly bootstrapServers: string
  /** The client ID of the dashboard and of `k.produce`. Only its writes are counted. */
  readonly ownClientId: string
  /** The topics of the Connect workers and the schema registry, whatever their names. */
  readonly internalTopics: readonly string[]
  readonly flows: readonly ApplicationFlow[]
  readonly groupLinks: readonly GroupLink[]
  readonly errors: readonly ClientError[]
  readonly connectors: readonly MappedConnector[]
  readonly growingLags: readonly GrowingLag[]
  /** Records per second, by `topic-partition`. Idle partitions are omitted. */
  readonly partitionRates: readonly (readonly [partition: string, rate: number])[]
  /** Whether a memory limit has dropped some of the traffic. */
  readonly isIncomplete: boolean
}

export interface ApplicationFlow extends FlowCount {
  /** Records per second. */
  readonly rate: number
  /** May be up to 5 s late. Absent if no request had records. */
  readonly firstRecordMs?: number
  /** Empty for a producer or a share consumer. */
  readonly fetchedByPartition?: readonly (readonly [partition: number, records: number])[]
}

/** A group whose total lag has kept growing for `durationMs`, and its lag before and after. */
export interface GrowingLag {
  readonly group: string
  readonly from: number
  readonly to: number
  readonly durationMs: number
}

export interface MappedConnector {
  readonly name: string
  readonly type: string
  /** Connect's state, `DELETED`, or `UNKNOWN` while no worker responds. */
  readonly state: string
  readonly tasks: number
  /** One sentence for the connector and for each task that has failed. */
  readonly failures: readonly string[]
  /** The client IDs that its config overrides. */
  readonly clientIds: readonly string[]
  /** The consumer group of a sink. */
  readonly group: string | null
  readonly deadLetterTopic: string | null
}
