import type { GroupListing } from '../../src/client/index.ts'
import { UsageError } from '../tool-errors.ts'

const STATES = [
  'PreparingRebalance',
  'CompletingRebalance',
  'Stable',
  'Dead',
  'Empty',
  'Assigning',
  'Reconciling',
  'NotReady',
] as const
const TYPES = ['Consumer', 'Classic', 'Share', 'Streams'] as const
/** Of a state or type that Kafka's tools do not know. */
export const UNKNOWN = 'Unknown'

/** As Kafka's tools write a state, whatever its case. */
export function stateName(text: string): string {
  return nameAmong(STATES, text)
}

/** The same for the type of a group. */
export function typeName(text: string): string {
  return nameAmong(TYPES, text)
}

/** The names of a list with commas. Throws `UsageError` when one is not among `valid`. */
export function parseNames(
  what: 'state' | 'types',
  list: string,
  valid: readonly string[],
): ReadonlySet<string> {
  const names = list.split(',').map((text) => nameAmong(valid, text.trim()))
  if (!names.includes(UNKNOWN)) return new Set(names)
  const all = what === 'types' ? what : 'states'
  throw new UsageError(`Invalid ${what} list '${list}'. Valid ${all} are: ${valid.join(', ')}`)
}

/** Groups that consumers may have: of KIP-848, or classic ones with their protocol or with offsets only. */
export function isConsumerGroup({ protocolType, type }: GroupListing): boolean {
  const isOfConsumers = ['', 'classic', 'consumer'].includes(type.toLowerCase())
  return isOfConsumers && (protocolType === '' || protocolType === 'consumer')
}

function nameAmong(names: readonly string[], text: string): string {
  return names.find((name) => name.toLowerCase() === text.toLowerCase()) ?? UNKNOWN
}
