import { describeSelector, FAULTS, faultTopic } from '../../../failures/faults/index.ts'
import type { Fault } from '../plan/fault.ts'
import type { FiredFault } from '../run/run-result.ts'

/** Names a node or a client in the middle of a sentence, such as `broker 2`. */
type NameOf = (machine: string) => string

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
  const definition = FAULTS[fault.kind]
  return definition.explain?.(fault.params ?? {}, faultTopic(fault), nameOf) ?? definition.verb
}

function capitalize(text: string): string {
  return text.charAt(0).toUpperCase() + text.slice(1)
}
