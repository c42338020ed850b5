import { faultTopic, type Fault } from '../plan/fault.ts'
import { describeSelector, splitTargets } from '../../../platform/faults/target.ts'
import { FAULT_VERBS } from '../run/describe-fired.ts'
import type { FiredFault } from '../run/run-result.ts'

/** Names a node or a client in the middle of a sentence, such as `broker 2`. */
type NameOf = (machine: string) => string

const PEERS: ReadonlyMap<string, string> = new Map([
  ['all', 'the network'],
  ['clients', 'the clients'],
  ['nodes', 'the brokers and controllers'],
  ['brokers', 'the brokers'],
  ['controllers', 'the controllers'],
])

/** A fault for the dashboard: its label, or a sentence without the notation of plans. */
export function explainFault({ row, node, isIdle }: FiredFault, nameOf: NameOf): string {
  if (row.label !== undefined) return isIdle ? `No effect: ${row.label}` : row.label
  const role = describeSelector(row.target)
  let subject = subjectOf(node, nameOf) ?? role ?? nameOf(row.target)
  if (isIdle) return `A fault had no effect on ${subject}`
  if (role !== null && row.target !== 'all' && node !== 'cluster') subject += `, ${role},`
  return capitalize(`${subject} ${effectOf(row, nameOf)}`)
}

export function explainFaultEnd(fault: FiredFault, nameOf: NameOf): string {
  const { row, node } = fault
  const subject = subjectOf(node, nameOf) ?? ''
  if (row.label !== undefined) return `Ended: ${row.label}`
  if (/^(?:client-)?pause$/.test(row.kind)) return capitalize(`${subject} was resumed`)
  if (/^(?:client-)?crash$|^shutdown$/.test(row.kind)) return capitalize(`${subject} is restarting`)
  return `Ended: ${explainFault(fault, nameOf)}`
}

function subjectOf(node: string, nameOf: NameOf): string | null {
  if (node === '') return null
  if (node === 'cluster') return 'the cluster'
  return node === 'all' ? 'every node' : node.split(',').map(nameOf).join(' and ')
}

function effectOf(fault: Fault, nameOf: NameOf): string {
  switch (fault.kind) {
    case 'cut': {
      const { peers = 'all', direction = 'both' } = fault.params ?? {}
      const others = splitTargets(peers)
        .map((peer) => PEERS.get(peer) ?? describeSelector(peer) ?? nameOf(peer))
        .join(' and ')
      if (direction === 'both') return `is cut off from ${others}`
      return `cannot ${direction === 'in' ? 'receive from' : 'send to'} ${others}`
    }
    case 'clock-skew':
    case 'clock-jump':
      return `had its wall clock shifted by ${fault.params.ms} ms`
    case 'create-partitions':
      return `was asked to give topic ${faultTopic(fault)} ${fault.params.count} partitions`
    case 'recreate-topic':
      return `was asked to delete and re-create topic ${faultTopic(fault)}`
    case 'reassign-topic':
      return `was asked to move topic ${faultTopic(fault)} to brokers ${fault.params.replicas.split(' ').join(', ')}`
    case 'alter-topic':
      return `was asked to set ${fault.params.name}=${fault.params.value} for topic ${faultTopic(fault)}`
    default:
      return FAULT_VERBS[fault.kind]
  }
}

function capitalize(text: string): string {
  return text.charAt(0).toUpperCase() + text.slice(1)
}
