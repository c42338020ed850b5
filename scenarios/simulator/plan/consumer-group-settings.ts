import type { ClusterPlan } from './plan.ts'
import type { GroupPlan } from './workload-plan.ts'
import { hasMemberEpochs } from './group-members.ts'

const SESSION = 'group.consumer.session.timeout.ms'

/** Under KIP-848 the broker sets these intervals. Runs use much shorter ones than Kafka's. */
export const CONSUMER_GROUP_SETTINGS: Readonly<Record<string, string>> = {
  'group.consumer.min.heartbeat.interval.ms': '50',
  'group.consumer.heartbeat.interval.ms': '300',
  'group.consumer.min.session.timeout.ms': '500',
  [SESSION]: '1500',
  'group.consumer.assignment.interval.ms': '100',
}

/** Returns the effective session timeout, which under KIP-848 is at least the broker's. */
export function sessionTimeoutMs(group: GroupPlan, { properties }: ClusterPlan): number {
  if (!hasMemberEpochs(group)) return group.sessionTimeoutMs
  const ofBrokers = Number(properties[SESSION] ?? CONSUMER_GROUP_SETTINGS[SESSION])
  return Math.max(group.sessionTimeoutMs, ofBrokers)
}
