import { describeSelector } from '../../../platform/faults/target.ts'
import { parseDurationMs } from '../../../src/base/duration.ts'
import { isMachineFault, MACHINE_EFFECTS } from './machine-faults.ts'
import { formatMs } from '../format-ms.ts'
import type { FaultTiming, ScheduledFault } from '../scenario.ts'
import { isCustom, requestsOf } from '../scenario-fields.ts'

const VERBS = { kill: 'Kill', stop: 'Stop', pause: 'Pause' }
const PEERS = { all: 'the network', clients: 'the clients', brokers: 'the other brokers' }
const DEPENDENCY_EFFECTS = {
  refuse: 'refuses connections',
  'reset-before': 'resets connections before it gets a request',
  'reset-after': 'resets connections instead of replying',
  delay: 'gets its requests late',
}
export const RECOVERY_CAUSES = {
  'coordinator-move': 'a coordinator change',
  'leader-move': 'a leader change',
  restart: 'a crash',
  rebalance: 'a rebalance',
  retention: 'an offset out of range',
}
const RECOVERY_EFFECTS = {
  delay: 'Delay requests',
  move: 'Move the leader or the coordinator',
  error: 'Reject requests',
  'lost-response': 'Drop responses',
}
/** The faults whose options do not change their description. */
const PLAIN_EFFECTS = {
  'lost-request': 'Drop the connection',
  'lost-response': 'Drop the response',
  delay: 'Stall the connection',
  'restart-task': 'Restart the task',
  'aborted-input': 'Abort a transaction on the input topic',
  'duplicate-input': 'Write input records again',
  'idle-reset': 'Reset idle connections',
  'idle-drop': 'Drop an idle connection silently',
  reauthentication: 'Let SASL sessions expire',
  'rejected-write': 'Reject single Produce requests',
  'slow-brokers': 'Slow down the brokers',
  'min-isr': 'Leave too few in-sync replicas',
  'registry-outage': 'Restart the application while the registry is down',
  'scale-out': 'Add an instance',
  'scale-in': 'Remove the added instance',
  'kill-if-ahead':
    'Kill the application if it commits or accepts a record before its output is stored',
  compaction: 'Compact the input',
  'new-partition': 'Add an input partition',
}
const ORDINAL_SUFFIXES: Readonly<Record<string, string>> = { one: 'st', two: 'nd', few: 'rd' }

/** One sentence: `Kill the application after the 2nd OffsetCommit request`. */
export function describeFault(fault: ScheduledFault): string {
  const { at, for: duration, before, atStart, uptime }: FaultTiming = fault
  const trigger = describeTrigger(fault)
  const parts = [
    describeEffect(fault),
    duration !== undefined && `for ${formatMs(parseDurationMs(duration))}`,
    trigger !== null && `${before === undefined ? 'after' : 'before'} ${trigger}`,
    at !== undefined && `${trigger === null ? 'at' : 'from'} ${formatMs(parseDurationMs(at))}`,
    atStart === true && 'after its first start',
    uptime !== undefined && `once the application has run for ${formatMs(parseDurationMs(uptime))}`,
  ]
  return parts.filter((part) => part !== false).join(' ')
}

/** Names the request or event that a fault waits for; null if it waits for neither. */
export function describeTrigger(timing: FaultTiming): string | null {
  const { event, topic, nth = 1 } = timing
  const requests = requestsOf(timing)
  if (event === undefined && requests.length === 0) return null
  const name = event === undefined ? `${requests.join(' or ')} request` : `${event} event`
  const suffix = ORDINAL_SUFFIXES[new Intl.PluralRules('en', { type: 'ordinal' }).select(nth)]
  const position = nth === 1 ? 'next' : `${nth}${suffix ?? 'th'}`
  return `the ${position} ${name}${describeTopic(topic)}`
}

function describeTopic(topic: string | undefined): string {
  if (topic === undefined) return ''
  return topic === '*' ? ' for each output topic' : ` for "${topic}"`
}

export function describeEffect(fault: ScheduledFault): string {
  if (isMachineFault(fault)) {
    return `Give ${describeTarget(fault.target)} ${MACHINE_EFFECTS[fault.fault]}`
  }
  if (isCustom(fault)) return fault.name
  switch (fault.fault) {
    case 'kill':
    case 'stop':
    case 'pause': {
      const action = `${VERBS[fault.fault]} ${describeTarget(fault.target)}`
      if (fault.unreplicated === true) return `${action} with unreplicated records`
      return fault.evict === true ? 'Evict and pause the application' : action
    }
    case 'cut':
      return `Cut ${describeTarget(fault.target)} off from ${PEERS[fault.peers ?? 'all']}`
    case 'rebalance':
      return `Force a rebalance${fault.target === undefined ? '' : ' of the workers'}`
    case 'interrupted-recovery':
      return `${RECOVERY_EFFECTS[fault.effect]} during the recovery from ${RECOVERY_CAUSES[fault.cause]}`
    case 'error':
      return `Fail ${[fault.api].flat().join(', ')} requests${describeTopic(fault.topic)} with ${fault.error}`
    case 'rolling-restart':
      return `Restart each ${fault.target === 'app' ? 'instance' : 'broker'} in turn`
    case 'dependency':
      return typeof fault.effect === 'number'
        ? `${fault.target} responds with ${fault.effect}`
        : `${fault.target} ${DEPENDENCY_EFFECTS[fault.effect]}`
    case 'backlog':
      return `Build a backlog${describeInterrupt(fault)}`
    case 'transactional-input':
      return `Write input in transactions${fault.aborts === true ? ', and abort some' : ''}`
    case 'compressed-input':
      return `Compress the input${describeInterrupt(fault)}`
    case 'retention':
      return `Delete the input beyond the committed offsets${fault.restart === true ? ' during a restart' : ''}`
    default:
      return PLAIN_EFFECTS[fault.fault]
  }
}

function describeInterrupt({ interrupt }: { readonly interrupt?: string }): string {
  return interrupt === undefined ? '' : `, with a ${interrupt} in the middle`
}

function describeTarget(target: string | number | undefined): string {
  if (typeof target === 'number') return `broker ${target}`
  if (target === undefined) return 'the receiving broker'
  if (target === 'worker') return 'the worker'
  return target === 'app' ? 'the application' : (describeSelector(target) ?? target)
}
