// Versions: 2-4.
// Behaviour: returns the end offset of a leader epoch in the leader's log (KIP-101, KIP-279,
//   KIP-320).
// Added: v3 replica ID; v4 flexible.
// Not done: nothing.
import { offsetForLeaderEpochApi } from '../../src/wire/messages/23-offset-for-leader-epoch.ts'
import { offsetForLeaderEpochRule } from './authorization/topic-rules.ts'
import type { HandlerOf } from './request-context.ts'

export const offsetForLeaderEpochHandler: HandlerOf<typeof offsetForLeaderEpochApi> = {
  api: offsetForLeaderEpochApi,
  minVersion: 2,
  maxVersion: 4,
  listeners: ['broker'],
  authorization: offsetForLeaderEpochRule,
  handle(context, request, respond) {
    respond({
      topics: request.topics.map(({ topic, partitions }) => ({
        topic,
        partitions: context.services.replicas
          .offsetForLeaderEpoch(partitions.map((partition) => ({ topic, ...partition })))
          .map(({ partition, error, leaderEpoch, endOffset }) => ({
            partition,
            errorCode: error,
            leaderEpoch,
            endOffset,
          })),
      })),
    })
  },
}
