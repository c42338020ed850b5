export type ParsedTarget =
  | { readonly kind: 'name'; readonly name: string }
  | { readonly kind: 'leader'; readonly topic: string; readonly partition: number }
  | {
      readonly kind: 'follower' | 'replica'
      readonly topic: string
      readonly partition: number
      readonly index: number
    }
  | { readonly kind: 'coordinator'; readonly group: string }
  | { readonly kind: 'txn-coordinator'; readonly transactionalId: string }
  | { readonly kind: 'controller' }
  | { readonly kind: 'other-controller'; readonly index: number }
  | { readonly kind: 'any-broker'; readonly index: number }
  | { readonly kind: 'all' }

/** An example of each selector, with its meaning. */
export const SELECTORS: Readonly<Record<string, string>> = {
  'leader(topic-0)': 'the leader of the partition',
  'follower(topic-0,0)': 'the n-th follower, ordered by ISR membership and then by ID',
  'replica(topic-0,0)': 'the n-th replica in the assignment',
  'coordinator(group)': 'the group coordinator',
  'txn-coordinator(transactional-id)': 'the transaction coordinator',
  controller: 'the active controller',
  'other-controller(0)': 'the n-th standby controller',
  'any-broker(0)': 'the n-th broker, modulo the number of brokers',
  all: 'every node, or every client for a client fault',
}

const CALL = /^([a-z-]+)\((.*)\)$/
const PARTITION = /^(.+)-(\d{1,6})$/
const INDEX = /^\d{1,6}$/

/** Returns null for an unknown selector or invalid arguments. */
export function parseTarget(text: string): ParsedTarget | null {
  if (text === 'controller' || text === 'all') return { kind: text }
  const call = CALL.exec(text)
  if (call === null)
    return /[(),\s]/.test(text) || text === '' ? null : { kind: 'name', name: text }
  const [, selector = '', args = ''] = call
  switch (selector) {
    case 'leader': {
      const partition = partitionOf(args)
      return partition === null ? null : { kind: 'leader', ...partition }
    }
    case 'follower':
    case 'replica':
      return replicaOf(selector, args)
    case 'coordinator':
      return args === '' ? null : { kind: 'coordinator', group: args }
    case 'txn-coordinator':
      return args === '' ? null : { kind: selector, transactionalId: args }
    case 'other-controller':
    case 'any-broker':
      return INDEX.test(args) ? { kind: selector, index: Number(args) } : null
    default:
      return null
  }
}

/** A selector in words, such as `the leader of t-0`; null for a name. */
export function describeSelector(text: string): string | null {
  const target = parseTarget(text)
  switch (target?.kind) {
    case 'leader':
      return `the leader of ${target.topic}-${target.partition}`
    case 'follower':
    case 'replica':
      return `a ${target.kind} of ${target.topic}-${target.partition}`
    case 'coordinator':
      return `the coordinator of group "${target.group}"`
    case 'txn-coordinator':
      return `the coordinator of transactional ID "${target.transactionalId}"`
    case 'controller':
      return 'the active controller'
    case 'other-controller':
      return 'a standby controller'
    case 'any-broker':
      return 'one of the brokers'
    case 'all':
      return 'every machine'
    default:
      return null
  }
}

/** Splits a list of targets. A comma inside parentheses belongs to a selector. */
export function splitTargets(text: string): readonly string[] {
  return text.split(/\s*,\s*(?![^(]*\))/)
}

function replicaOf(kind: 'follower' | 'replica', args: string): ParsedTarget | null {
  const comma = args.lastIndexOf(',')
  const index = args.slice(comma + 1).trim()
  const partition = comma < 0 ? null : partitionOf(args.slice(0, comma))
  return partition === null || !INDEX.test(index)
    ? null
    : { kind, ...partition, index: Number(index) }
}

function partitionOf(text: string): { readonly topic: string; readonly partition: number } | null {
  const parts = PARTITION.exec(text.trim())
  return parts === null ? null : { topic: parts[1] ?? '', partition: Number(parts[2]) }
}
