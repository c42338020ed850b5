import type { Uuid } from '../../src/base/uuid.ts'
import type { Clock } from '../../src/ports/clock.ts'
import { ErrorCode } from '../../src/wire/error-codes.ts'
import {
  assignReplicasToDirsApi,
  type AssignReplicasToDirsRequest,
  type AssignReplicasToDirsResponse,
} from '../../src/wire/messages/73-assign-replicas-to-dirs.ts'
import type { Input } from '../../src/wire/schema.ts'
import type { ControllerSender } from '../api/request-context.ts'

export interface DirectoryAssignmentsOptions {
  readonly brokerId: number
  /** -1 while the broker is not registered. */
  readonly brokerEpoch: () => number
  readonly channel: ControllerSender
  readonly clock: Clock
  readonly timeoutMs: number
}

interface Assignment {
  readonly topicId: Uuid
  readonly partition: number
  readonly directoryId: Uuid
}

const VERSION = 0
/** Kafka's limit for one request. */
const MAX_ASSIGNMENTS = 2250
const RETRY_MS = 100
/** Results that need no retry: success, or a replica that the metadata no longer has. */
const FINAL_ERRORS: ReadonlySet<number> = new Set([
  ErrorCode.NONE,
  ErrorCode.UNKNOWN_TOPIC_ID,
  ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
  ErrorCode.NOT_LEADER_OR_FOLLOWER,
])

/**
 * Reports the log directory of each replica to the controller (AssignReplicasToDirs, KIP-858). It
 * sends one request at a time and retries until acknowledged. The latest assignment wins.
 */
export class DirectoryAssignments {
  readonly #options: DirectoryAssignmentsOptions
  readonly #pending = new Map<string, Assignment>()
  #isBusy = false
  #isClosed = false

  constructor(options: DirectoryAssignmentsOptions) {
    this.#options = options
  }

  assign(topicId: Uuid, partition: number, directoryId: Uuid): void {
    this.#pending.set(`${topicId} ${partition}`, { topicId, partition, directoryId })
    this.#scheduleSend(0)
  }

  close(): void {
    this.#isClosed = true
  }

  /** Sending from a timer batches all assignments made in the same tick. */
  #scheduleSend(delayMs: number): void {
    if (this.#isBusy || this.#isClosed) return
    this.#isBusy = true
    this.#options.clock.after(delayMs, 'directory-assignments', () => this.#send())
  }

  #send(): void {
    this.#isBusy = false
    const { brokerId, brokerEpoch, channel, timeoutMs } = this.#options
    if (this.#isClosed || this.#pending.size === 0) return
    if (brokerEpoch() === -1) return this.#scheduleSend(RETRY_MS)
    const sent = [...this.#pending].slice(0, MAX_ASSIGNMENTS)
    const request = requestOf(
      brokerId,
      brokerEpoch(),
      sent.map(([, each]) => each),
    )
    this.#isBusy = true
    channel.send(assignReplicasToDirsApi, VERSION, request, timeoutMs, (error, response) => {
      this.#isBusy = false
      if (this.#isClosed) return
      const completed =
        error === null && response !== null ? completedAssignments(response) : new Set<string>()
      for (const [key, assignment] of sent) {
        const isFinal = completed.has(`${assignment.directoryId} ${key}`)
        if (isFinal && this.#pending.get(key) === assignment) this.#pending.delete(key)
      }
      if (this.#pending.size > 0) this.#scheduleSend(completed.size === 0 ? RETRY_MS : 0)
    })
  }
}

function requestOf(
  brokerId: number,
  brokerEpoch: number,
  assignments: readonly Assignment[],
): Input<AssignReplicasToDirsRequest> {
  const byDirectory = new Map<Uuid, Map<Uuid, { partitionIndex: number }[]>>()
  for (const { topicId, partition, directoryId } of assignments) {
    const topics = byDirectory.get(directoryId) ?? new Map<Uuid, { partitionIndex: number }[]>()
    byDirectory.set(directoryId, topics)
    const partitions = topics.get(topicId) ?? []
    topics.set(topicId, partitions)
    partitions.push({ partitionIndex: partition })
  }
  const directories = [...byDirectory].map(([id, topics]) => ({
    id,
    topics: [...topics].map(([topicId, partitions]) => ({ topicId, partitions })),
  }))
  return { brokerId, brokerEpoch, directories }
}

/** The `directory topic partition` keys of the assignments that need no retry. */
function completedAssignments({
  errorCode,
  directories,
}: AssignReplicasToDirsResponse): ReadonlySet<string> {
  const final = new Set<string>()
  if (errorCode !== ErrorCode.NONE) return final
  for (const { id, topics } of directories) {
    for (const { topicId, partitions } of topics) {
      for (const { partitionIndex, errorCode: code } of partitions) {
        if (FINAL_ERRORS.has(code)) final.add(`${id} ${topicId} ${partitionIndex}`)
      }
    }
  }
  return final
}
