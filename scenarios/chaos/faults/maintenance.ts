// Runs a maintenance fault against an application, if the run can judge its effect.
import { findMissingOption } from '../../../fixture/internal.ts'
import {
  FAULTS,
  faultTopic,
  listPartitions,
  type Capability,
  type FaultObserver,
  type FaultRequest,
} from '../../../failures/faults/index.ts'
import { isSamePartition, type FetchEntry } from '../../../failures/history/journal/index.ts'
import { eventsOf } from '../history/history.ts'
import { commandOf, isInline } from '../scenario-fields.ts'
import { BURST_RECORDS, type FaultContext, type InjectorOptions } from './fault-context.ts'
import { MaintenanceObserver } from './maintenance-observer.ts'
import { demote, saveLeaders } from './replica-sizes.ts'
import { findDestructionSkipReason } from './topic-destruction.ts'

export const NO_FOLLOWER_FETCH =
  'no consumer fetched from a follower; set client.rack to the value of KAFKA_CLIENT_RACK'
const FLAGS: Partial<Record<Capability, string>> = {
  certificates: '--tls',
  addresses: 'a stable bootstrap address, which --port rules out',
}
/** A consumer is sent to a follower by a response of the leader, which may take several fetches. */
const FOLLOWER_FETCH_MS = 3000

/** Resolves when `apply` has, with null or with the reason why the fault did not apply. */
export async function runMaintenance(
  request: FaultRequest,
  context: FaultContext,
  options: InjectorOptions,
  apply: (observer: FaultObserver) => Promise<string | null>,
): Promise<string | null> {
  context.held?.release()
  const skipReason = await findSkipReason(request, options)
  if (skipReason !== null) return skipReason

  const observer = new MaintenanceObserver(options, context)
  try {
    return await apply(observer)
  } finally {
    observer.close()
  }
}

async function findSkipReason(
  request: FaultRequest,
  options: InjectorOptions,
): Promise<string | null> {
  const { needs, targets, witness } = FAULTS[request.kind]
  const { scenario, environment } = options

  if (needs.includes('passwords')) {
    const mechanism = environment.cluster.clientConfig('confluent')['sasl.mechanism']
    if (commandOf(scenario) === null) return 'only a command can be restarted with a new password'
    if (!mechanism?.startsWith('SCRAM'))
      return 'it requires --user and --set sasl.enabled.mechanisms=SCRAM-SHA-512'
  }

  for (const capability of needs) {
    const option = findMissingOption(environment.cluster, capability)
    if (option !== null) return `it requires ${FLAGS[capability] ?? option}`
  }

  if (witness === 'follower-fetch' && isInline(scenario) && !(await awaitFollowerFetch(options))) {
    return NO_FOLLOWER_FETCH
  }

  return targets === 'topic' ? findDestructionSkipReason(options, faultTopic(request)) : null
}

/** The application is in the rack of the first broker, which therefore must not be the leader. */
async function awaitFollowerFetch(options: InjectorOptions): Promise<boolean> {
  const { environment, history, clock, catchUp, timeoutMs } = options
  const { cluster } = environment
  const restoreLeaders = await saveLeaders(cluster)
  await demote(cluster, cluster.brokers[0]?.id ?? -1)
  await catchUp?.waitAtMost(timeoutMs)

  const sinceMs = clock.nowMs()
  const partitions = await listPartitions(cluster.admin)
  const isFromFollower = (fetch: FetchEntry): boolean =>
    fetch.atMs >= sinceMs &&
    partitions.some((each) => isSamePartition(each, fetch) && each.leader !== fetch.broker)

  await options.source?.burst(BURST_RECORDS)
  if (await clock.until(FOLLOWER_FETCH_MS, () => eventsOf(history, 'fetch').some(isFromFollower)))
    return true

  await restoreLeaders()
  return false
}
