import { ConnectionError } from '../../../../src/base/errors.ts'
import { listOffsetsApi } from '../../../../src/wire/messages/02-list-offsets.ts'
import type { OperationHistory } from '../../history/history.ts'
import type { ListOffsetsOperation } from '../../history/operation.ts'
import type { ClientLink } from '../client-link.ts'
import { beginOperation, errorOfCode } from '../outcome.ts'

const TIMESTAMPS = { latest: -1, earliest: -2 } as const

export interface ConsumerOffsetQuery {
  readonly link: ClientLink
  readonly history: OperationHistory
  readonly process: string
  readonly topic: string
  readonly partition: number
  readonly which: 'earliest' | 'latest'
}

/**
 * Sends one ListOffsets request and records it in the history. A query has no effect, so a lost
 * response also counts as `fail`. Returns false, without calling `done`, if no leader is reachable.
 */
export function queryOffset(
  query: ConsumerOffsetQuery,
  done: (error: Error | null, offset: number) => void,
): boolean {
  const { link, topic, partition, which } = query
  const leader = link.leaderOf(topic, partition)
  if (leader === null) return false
  const operation: ListOffsetsOperation = { op: 'list-offsets', topic, partition, which }
  const end = beginOperation(query, operation, 'fail')
  const requested = {
    partitionIndex: partition,
    currentLeaderEpoch: leader.leaderEpoch,
    timestamp: TIMESTAMPS[which],
  }
  const call = {
    api: listOffsetsApi,
    timeoutMs: link.requestTimeoutMs,
    body: () => ({
      replicaId: -1,
      isolationLevel: 0,
      topics: [{ name: topic, partitions: [requested] }],
      timeoutMs: link.requestTimeoutMs,
    }),
  }
  link.request(leader.brokerId, 'main', call, (error, response) => {
    const result = response?.topics[0]?.partitions[0]
    const missing =
      result === undefined ? new ConnectionError('the response omits the partition') : null
    const problem = error ?? missing ?? errorOfCode(result?.errorCode ?? 0)
    const offset = problem === null ? (result?.offset ?? -1) : -1
    end(problem, { offset })
    if (problem !== null) link.updater.requestUpdate()
    done(problem, offset)
  })
  return true
}
