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
export const UNKNOWN = 'Unknown'

/** Each kind has its own tool. */
export type GroupKind = 'consumer' | 'share' | 'streams'

/** Normalizes a state to Kafka's capitalization. */
export function stateName(text: string): string {
  return nameAmong(STATES, text)
}

export function typeName(text: string): string {
  return nameAmong(TYPES, text)
}

/** Parses a comma-separated list. Throws `UsageError` for a name that is not in `valid`. */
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

/** A consumer group uses KIP-848, or is a classic group with the consumer protocol or none. */
export function isOfKind({ protocolType, type }: GroupListing, kind: GroupKind): boolean {
  if (kind !== 'consumer') return type.toLowerCase() === kind
  const isOfConsumers = ['', 'classic', 'consumer'].includes(type.toLowerCase())
  return isOfConsumers && (protocolType === '' || protocolType === 'consumer')
}

function nameAmong(names: readonly string[], text: string): string {
  return names.find((name) => name.toLowerCase() === text.toLowerCase()) ?? UNKNOWN
}
