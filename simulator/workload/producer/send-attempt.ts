import { ErrorCode } from '../../../src/wire/error-codes.ts'
import { produceApi, type ProduceResponse } from '../../../src/wire/messages/00-produce.ts'
import { ConnectionError } from '../../../src/base/errors.ts'
import type { ClientLink } from '../client-link.ts'
import { errorOfCode } from '../outcome.ts'

/** First Produce version that identifies topics by ID. */
const TOPIC_ID_VERSION = 13

export interface SendAttempt {
  readonly topic: string
  readonly partition: number
  readonly acks: -1 | 0 | 1
  readonly records: Buffer
  /** How long the broker may wait for replication. */
  readonly brokerTimeoutMs: number
}

/** `offset` is the base offset, or -1 for acks=0 or on error. */
export type SendDone = (error: Error | null, offset: number) => void

/** Returns false, without calling `done`, if no leader is reachable. */
export function sendOnce(link: ClientLink, attempt: SendAttempt, done: SendDone): boolean {
  const { topic, partition, acks, records, brokerTimeoutMs } = attempt
  const leader = link.leaderOf(topic, partition)
  if (leader === null) return false
  const call = {
    api: produceApi,
    timeoutMs: link.requestTimeoutMs,
    body: (version: number) => ({
      acks,
      timeoutMs: brokerTimeoutMs,
      topicData: [
        {
          ...(version >= TOPIC_ID_VERSION ? { topicId: link.topicId(topic) } : { name: topic }),
          partitionData: [{ index: partition, records }],
        },
      ],
    }),
  }
  if (acks === 0) {
    link.requestOneWay(leader.brokerId, 'main', call, (error) => done(error, -1))
    return true
  }
  link.request(leader.brokerId, 'main', call, (error, response) => {
    const result = error ?? resultOf(link, attempt, response)
    if (typeof result === 'number') return done(null, result)
    link.updater.requestUpdate()
    done(result, -1)
  })
  return true
}

function resultOf(
  link: ClientLink,
  { topic, partition }: SendAttempt,
  response: ProduceResponse | null,
): Error | number {
  const result = response?.responses[0]?.partitionResponses[0]
  if (response === null || result === undefined)
    return new ConnectionError('the response omits the partition')
  const { errorCode, baseOffset, currentLeader } = result
  if (errorCode === ErrorCode.NOT_LEADER_OR_FOLLOWER && currentLeader.leaderId >= 0) {
    link.learnLeader(topic, partition, currentLeader, response.nodeEndpoints)
  }
  return errorOfCode(errorCode) ?? baseOffset
}
