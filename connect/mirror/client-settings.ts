import type { Properties } from '../api/plugin-types.ts'
import { withPrefix } from '../../src/base/with-prefix.ts'
import { clientConfigDefs } from '../../src/client/index.ts'
import { CLIENT_RESTRICTIONS, matchRestriction } from '../../src/base/restrictions.ts'

export type FlowSide = 'source' | 'target'
export type ClientKind = 'admin' | 'consumer' | 'producer'

/** These look like client settings, but belong to the connector or the worker. */
const NOT_FOR_CLIENTS =
  /^(?:consumer\.poll\.timeout\.ms|admin\.timeout\.ms|\w+\.override\..*|.*\.(?:de)?serializer)$/

/**
 * Resolves the settings of one of a connector's own clients. For a source consumer, in order of
 * rising precedence: `source.cluster.NAME`, `consumer.NAME`, `source.consumer.NAME`.
 */
export function clientSettings(
  properties: Properties,
  side: FlowSide,
  kind: ClientKind,
): Properties {
  const connection = Object.entries(withPrefix(properties, `${side}.cluster.`))
  const own = Object.entries({
    ...withPrefix(properties, `${kind}.`),
    ...withPrefix(properties, `${side}.${kind}.`),
  })
  const settings = Object.fromEntries([
    // The client rejects a misspelled restriction.
    ...connection.filter(
      ([name, text]) =>
        clientConfigDefs.admin.keys.has(name) ||
        matchRestriction(name, text, CLIENT_RESTRICTIONS)?.prefix === '',
    ),
    ...own.filter(([name]) => !NOT_FOR_CLIENTS.test(`${kind}.${name}`)),
  ])
  if (kind !== 'consumer') return settings
  return {
    'auto.offset.reset': 'earliest',
    // Otherwise, reading a topic that has been deleted would create it again.
    'allow.auto.create.topics': 'false',
    ...settings,
    'enable.auto.commit': 'false',
  }
}
