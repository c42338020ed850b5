import type { Offset } from '../../../src/base/ids.ts'
import type { Uuid } from '../../../src/base/uuid.ts'
import type { ErrorCode } from '../../../src/wire/error-codes.ts'
import { gather } from '../../coordinator/gather.ts'

/** The share coordinator's result for one partition. The optional fields depend on the API. */
export interface ShareStateResult {
  readonly partition: number
  readonly errorCode: number
  readonly errorMessage: string | null
  readonly startOffset?: Offset
  readonly leaderEpoch?: number
  readonly deliveryCompleteCount?: number
}

/** The group coordinator's requests to other brokers for share groups. Callbacks run once. */
export interface ShareStates {
  /** Sends a request to the share coordinator that owns a share partition. */
  request(
    name: 'initialize' | 'delete' | 'summarize',
    id: { readonly groupId: string; readonly topicId: Uuid; readonly partition: number },
    fields: object,
    done: (result: ShareStateResult) => void,
  ): void
  /** Fetches a partition's end offset from its leader, to compute lag. */
  endOffset(
    topic: string,
    partition: number,
    done: (error: ErrorCode, offset: Offset) => void,
  ): void
}

export interface PartitionStateRequest {
  readonly topicId: Uuid
  readonly partition: number
  /** The remaining per-partition fields of the request. */
  readonly fields: object
}

/** Sends a request for several share partitions. Results are in the order of `states`. */
export function requestAll(
  port: ShareStates,
  name: 'initialize' | 'delete' | 'summarize',
  groupId: string,
  states: readonly PartitionStateRequest[],
  done: (results: readonly ShareStateResult[]) => void,
): void {
  const put = gather<ShareStateResult>(states.length, done)
  for (const [index, { topicId, partition, fields }] of states.entries()) {
    port.request(name, { groupId, topicId, partition }, fields, (result) => put(index, result))
  }
}
