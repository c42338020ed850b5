import { ErrorCode } from '../../../src/wire/error-codes.ts'
import type {
  StreamsGroupHeartbeatRequest,
  StreamsGroupHeartbeatResponse,
  Subtopology,
} from '../../../src/wire/messages/88-streams-group-heartbeat.ts'
import type { Input } from '../../../src/wire/schema.ts'

export type HeartbeatFields = Input<StreamsGroupHeartbeatRequest>
type TaskIds = NonNullable<StreamsGroupHeartbeatResponse['activeTasks']>

export function topologyOf(...subtopologies: Input<Subtopology>[]): HeartbeatFields['topology'] {
  return {
    epoch: 0,
    subtopologies: subtopologies.map((each, index) => ({ subtopologyId: `${index}`, ...each })),
  }
}

/** Reads `source`, repartitions it, and counts it in a state store. */
export function countingTopology(groupId: string, source: string): HeartbeatFields['topology'] {
  const name = `${groupId}-words-repartition`
  const topicConfigs = [{ key: 'cleanup.policy', value: 'compact' }]
  return topologyOf(
    { sourceTopics: [source], repartitionSinkTopics: [name] },
    {
      repartitionSourceTopics: [{ name }],
      stateChangelogTopics: [{ name: `${groupId}-counts-changelog`, topicConfigs }],
    },
  )
}

/** The protocol state of a streams group member that adopts each assignment immediately. */
export class StreamsThread {
  readonly memberId: string
  epoch = 0
  #endpointEpoch = 0
  #activeTasks: TaskIds = []
  #standbyTasks: TaskIds = []
  readonly #joining: HeartbeatFields

  /** `joining` has the group ID, the topology and any other fields of the first request. */
  constructor(memberId: string, joining: HeartbeatFields) {
    this.memberId = memberId
    this.#joining = { rebalanceTimeoutMs: 30_000, processId: `process-${memberId}`, ...joining }
  }

  /** Task IDs such as `0_1`. */
  get active(): readonly string[] {
    return namesOf(this.#activeTasks)
  }

  get standby(): readonly string[] {
    return namesOf(this.#standbyTasks)
  }

  nextRequest(change: HeartbeatFields = {}): HeartbeatFields {
    return {
      ...(this.epoch === 0 ? this.#joining : { groupId: this.#joining.groupId }),
      memberId: this.memberId,
      memberEpoch: this.epoch,
      endpointInformationEpoch: this.#endpointEpoch,
      activeTasks: this.#activeTasks,
      standbyTasks: this.#standbyTasks,
      warmupTasks: [],
      ...change,
    }
  }

  /** After leaving or being fenced, the member drops its tasks and rejoins. */
  accept(response: StreamsGroupHeartbeatResponse): StreamsGroupHeartbeatResponse {
    const { errorCode, memberEpoch } = response
    const isFenced =
      errorCode === ErrorCode.FENCED_MEMBER_EPOCH || errorCode === ErrorCode.UNKNOWN_MEMBER_ID
    if (isFenced || memberEpoch < 0)
      [this.epoch, this.#activeTasks, this.#standbyTasks] = [0, [], []]
    else if (errorCode === ErrorCode.NONE) {
      this.epoch = memberEpoch
      this.#endpointEpoch = response.endpointInformationEpoch
      this.#activeTasks = response.activeTasks ?? this.#activeTasks
      this.#standbyTasks = response.standbyTasks ?? this.#standbyTasks
    }
    return response
  }
}

function namesOf(tasks: TaskIds): readonly string[] {
  return tasks.flatMap(({ subtopologyId, partitions }) =>
    partitions.map((partition) => `${subtopologyId}_${partition}`),
  )
}
