// Versions: 0-6.
// Behaviour: writes a group's offsets in a transaction. They stay pending until the marker arrives.
// Added: v2 leader epochs; v3 member ID, generation and instance ID (KIP-447), flexible; v4
//   TRANSACTION_ABORTABLE; v5 implicit AddOffsetsToTxn (KIP-890); v6 topic IDs, GROUP_ID_NOT_FOUND
//   and STALE_MEMBER_EPOCH (KIP-1319).
// Not done: nothing.
import {
  txnOffsetCommitApi,
  type TxnOffsetCommitRequest,
} from '../../src/wire/messages/28-txn-offset-commit.ts'
import { txnOffsetCommitRule } from './authorization/offset-rules.ts'
import type { HandlerOf } from './request-context.ts'
import { commitExisting, type RespondCommit } from './shared/committed-partitions.ts'

export const txnOffsetCommitHandler: HandlerOf<typeof txnOffsetCommitApi> = {
  api: txnOffsetCommitApi,
  minVersion: 0,
  maxVersion: 6,
  listeners: ['broker'],
  authorization: txnOffsetCommitRule,
  handle(context, request, respond) {
    const { services, apiVersion } = context
    const commit = (topics: TxnOffsetCommitRequest['topics'], done: RespondCommit): void =>
      services.groups.txnOffsetCommit(apiVersion, { ...request, topics }, done)
    commitExisting(context, request.topics, commit, respond)
  },
}
