// Versions: 1-2.
// Behaviour: what a member of a share group says of the records that it has: done, to be delivered again, given up. Counts
//   as a request of its session; the last one gives back what it still has.
// Added: v2 locks that are renewed (KIP-1222), and how long they hold.
// Not done: nothing known.
import { ErrorCode } from '../../src/wire/error-codes.ts'
import {
  shareAcknowledgeApi,
  type ShareAcknowledgeRequest,
  type ShareAcknowledgeResponse,
} from '../../src/wire/messages/79-share-acknowledge.ts'
import type { ApiHandler } from './request-context.ts'
import { CLOSING_EPOCH } from '../share/share-sessions.ts'
import { acknowledgeAll, isMemberId } from './shared/share-acknowledgements.ts'
import { areSharesEnabled, byTopic, movedLeaders } from './shared/share-answers.ts'

export const shareAcknowledgeHandler: ApiHandler<
  ShareAcknowledgeRequest,
  ShareAcknowledgeResponse
> = {
  api: shareAcknowledgeApi,
  minVersion: 1,
  maxVersion: 2,
  listeners: ['broker'],
  handle(context, request, respond) {
    const { groupId, memberId, shareSessionEpoch } = request
    if (!areSharesEnabled(context)) return respond({ errorCode: ErrorCode.UNSUPPORTED_VERSION })
    if (groupId === null || !isMemberId(memberId)) {
      return respond({ errorCode: ErrorCode.INVALID_REQUEST })
    }
    const { shareLeader } = context.services
    const error = shareLeader.advanceSession(groupId, memberId, shareSessionEpoch)
    if (error !== ErrorCode.NONE) return respond({ errorCode: error })
    acknowledgeAll(context, { groupId, memberId }, request, (results) => {
      if (shareSessionEpoch === CLOSING_EPOCH) shareLeader.endSession(groupId, memberId)
      const { currentLeaderOf, nodeEndpoints } = movedLeaders(context)
      const responses = byTopic(
        results.map(({ topicId, partition, problem }) => {
          const errorCode = problem?.error ?? ErrorCode.NONE
          const told = { partitionIndex: partition, errorCode, errorMessage: problem?.text ?? null }
          const currentLeader = currentLeaderOf({ topicId, partition }, errorCode)
          return { topicId, partition: { ...told, ...currentLeader } }
        }),
      )
      const acquisitionLockTimeoutMs = shareLeader.settingsOf(groupId).recordLockMs()
      respond({ responses, nodeEndpoints: nodeEndpoints(), acquisitionLockTimeoutMs })
    })
  },
}
