// Versions: 1-2.
// Behaviour: accepts, releases or rejects acquired records, and advances the share session epoch.
//   Closing the session releases the member's remaining records.
// Added: v2 lock renewal (KIP-1222), lock timeout in the response.
// Not done: nothing.
import { ErrorCode } from '../../src/wire/error-codes.ts'
import { shareAcknowledgeApi } from '../../src/wire/messages/79-share-acknowledge.ts'
import { allOf, checkedByHandler, onShareGroup } from './authorization/rules.ts'
import type { HandlerOf } from './request-context.ts'
import { CLOSING_EPOCH } from '../share/share-sessions.ts'
import { acknowledgeAll, isMemberId } from './shared/share-acknowledgements.ts'
import { areSharesEnabled, byTopic, leaderHints } from './shared/share-responses.ts'

export const shareAcknowledgeHandler: HandlerOf<typeof shareAcknowledgeApi> = {
  api: shareAcknowledgeApi,
  minVersion: 1,
  maxVersion: 2,
  listeners: ['broker'],
  authorization: allOf(onShareGroup(), checkedByHandler('READ on each topic')),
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
      const { currentLeaderOf, nodeEndpoints } = leaderHints(context)
      const responses = byTopic(
        results.map(({ topicId, partition, problem }) => {
          const errorCode = problem?.error ?? ErrorCode.NONE
          const fields = {
            partitionIndex: partition,
            errorCode,
            errorMessage: problem?.text ?? null,
          }
          const currentLeader = currentLeaderOf({ topicId, partition }, errorCode)
          return { topicId, partition: { ...fields, ...currentLeader } }
        }),
      )
      const acquisitionLockTimeoutMs = shareLeader.settingsOf(groupId).recordLockMs()
      respond({ responses, nodeEndpoints: nodeEndpoints(), acquisitionLockTimeoutMs })
    })
  },
}
