import type { ClusterPlan } from './plan.ts'
import type { GroupPlan } from './workload-plan.ts'
import { hasMemberEpochs } from './group-members.ts'

const SESSION = 'group.consumer.session.timeout.ms'

/**
 * Under KIP-848 the brokers say how often members send heartbeats, and when they count as gone: in a run much more often and
 * sooner than by Kafka's defaults.
 */
export const CONSUMER_GROUP_SETTINGS: Readonly<Record<string, string>> = {
  'group.consumer.min.heartbeat.interval.ms': '50',
  'group.consumer.heartbeat.interval.ms': '300',
  'group.consumer.min.session.timeout.ms': '500',
  [SESSION]: '1500',
  'group.consumer.assignment.interval.ms': '100',
}

/** After so much silence a member counts as gone: by its own wish, or by that of the brokers. */
export function sessionTimeoutMs(group: GroupPlan, { properties }: ClusterPlan): number {
  if (!hasMemberEpochs(group)) return group.sessionTimeoutMs
  const ofBrokers = Number(properties[SESSION] ?? CONSUMER_GROUP_SETTINGS[SESSION])
  return Math.max(group.sessionTimeoutMs, ofBrokers)
}
