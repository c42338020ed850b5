// Finds combinations of flows that are each valid, but together copy or translate wrongly.
import { ConfigError } from '../../../src/base/errors.ts'
import type { Properties } from '../../api/plugin-types.ts'
import { offsetSyncsLocation } from '../flow.ts'
import { isIdentity, sourceSettings, type MirrorSourceValues } from '../settings.ts'
import { connectorConfig } from './flow-configs.ts'
import { flowName, selectFlows, type ClusterPair } from './flows.ts'

interface EnabledFlow extends ClusterPair {
  readonly values: MirrorSourceValues
}

/** Returns warnings about all flows of the file, including those that other nodes run. */
export function findFlowConflicts(properties: Properties): readonly string[] {
  const flows = selectFlows(properties)
  const enabled: EnabledFlow[] = []
  let hasInvalid = false
  for (const flow of flows) {
    try {
      const values = sourceSettings.read(connectorConfig(properties, flow, 'MirrorSourceConnector'))
      if (values.enabled) enabled.push({ ...flow, values })
    } catch (error) {
      // The node that runs the flow reports its invalid settings.
      if (!(error instanceof ConfigError)) throw error
      hasInvalid = true
    }
  }
  if (enabled.length > 0 || hasInvalid)
    return [...findSharedOffsetSyncs(enabled), ...findIdentityLoop(enabled)]
  const examples = flows.slice(0, 1).map((flow) => `${flowName(flow)}.enabled=true`)
  return [
    `No flow is enabled, so only heartbeats are written. Enable one, as in ${examples.join()}`,
  ]
}

/** Opposite flows with different `offset-syncs.topic.location` settings use the same topic. */
function findSharedOffsetSyncs(flows: readonly EnabledFlow[]): readonly string[] {
  const writers = flows.filter(({ values }) => values['emit.offset-syncs.enabled'])
  const places = Map.groupBy(writers, (flow) => {
    const { side, topic } = offsetSyncsLocation(flow.values)
    return `${topic} on cluster "${flow[side]}"`
  })
  return [...places]
    .filter(([, users]) => users.length > 1)
    .map(
      ([place, users]) =>
        `${users.map(flowName).join(' and ')} share ${place}, so offsets are translated wrongly for topics that have the same name on both clusters. Give both flows the same offset-syncs.topic.location`,
    )
}

/** Only finds filters that have a pattern in common or accept every topic. */
function findIdentityLoop(flows: readonly EnabledFlow[]): readonly string[] {
  const identity = flows.filter(
    ({ values }) => isIdentity(values) || values['replication.policy.separator'] === '',
  )
  for (const pattern of new Set(identity.flatMap(({ values }) => values.topics))) {
    const loop = onCycles(
      identity.filter(
        ({ values }) =>
          values.topics.some((each) => each === pattern || each === '.*') &&
          !values['topics.exclude'].includes(pattern),
      ),
    )
    if (loop.length === 0) continue
    return [
      `${loop.map(flowName).join(' and ')} form a loop with IdentityReplicationPolicy or an empty separator, which copies the records of topics that match "${pattern}" endlessly. Give the flows disjoint topics, or use DefaultReplicationPolicy with a separator`,
    ]
  }
  return []
}

/** Repeatedly drops the flows that have no predecessor or no successor. */
function onCycles(flows: readonly ClusterPair[]): readonly ClusterPair[] {
  const linked = flows.filter(
    ({ source, target }) =>
      flows.some((next) => next.source === target) && flows.some((last) => last.target === source),
  )
  return linked.length === flows.length ? flows : onCycles(linked)
}
