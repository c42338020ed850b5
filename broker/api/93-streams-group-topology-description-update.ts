// Versions: 0.
// Behaviour: stores the description of a streams group's topology in memory (KIP-1331), if
//   group.streams.topology.description.plugin.class names Kafka's in-memory plugin. Otherwise it
//   returns UNSUPPORTED_VERSION, as Kafka does without a plugin.
// Added: nothing since v0.
// Not done: other plugins, which are Java classes.
import { ErrorCode } from '../../src/wire/error-codes.ts'
import { streamsGroupTopologyDescriptionUpdateApi } from '../../src/wire/messages/93-streams-group-topology-description-update.ts'
import { onGroup } from './authorization/rules.ts'
import type { HandlerOf } from './request-context.ts'
import { servesStreamsGroups } from './shared/rebalance-protocols.ts'

export const streamsGroupTopologyDescriptionUpdateHandler: HandlerOf<
  typeof streamsGroupTopologyDescriptionUpdateApi
> = {
  api: streamsGroupTopologyDescriptionUpdateApi,
  minVersion: 0,
  maxVersion: 0,
  listeners: ['broker'],
  authorization: onGroup('READ'),
  handle({ services }, request, respond) {
    if (!servesStreamsGroups(services)) return respond({ errorCode: ErrorCode.UNSUPPORTED_VERSION })
    services.groups.updateTopologyDescription(request, respond)
  },
}
