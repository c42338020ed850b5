// Versions: 0-6.
// Behaviour: offsets of a group as part of a producer's transaction: they are pending until its marker comes.
// Added: v2 leader epochs; v3 member, generation and static members (KIP-447), flexible; v4 TRANSACTION_ABORTABLE; v5 adds
//   the group's partition to the transaction implicitly (KIP-890); v6 topic ids, GROUP_ID_NOT_FOUND and STALE_MEMBER_EPOCH (KIP-1319).
// Not done: nothing known.
import {
  txnOffsetCommitApi,
  type TxnOffsetCommitRequest,
  type TxnOffsetCommitResponse,
} from '../../src/wire/messages/28-txn-offset-commit.ts'
import type { ApiHandler } from './request-context.ts'
import { commitExisting, type RespondCommit } from './shared/committed-partitions.ts'

export const txnOffsetCommitHandler: ApiHandler<TxnOffsetCommitRequest, TxnOffsetCommitResponse> = {
  api: txnOffsetCommitApi,
  minVersion: 0,
  maxVersion: 6,
  listeners: ['broker'],
  handle(context, request, respond) {
    const { services, apiVersion } = context
    const commit = (topics: TxnOffsetCommitRequest['topics'], done: RespondCommit): void =>
      services.groups.txnOffsetCommit(apiVersion, { ...request, topics }, done)
    commitExisting(context, request.topics, commit, respond)
  },
}
