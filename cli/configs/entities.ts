import type { ParsedOptions } from '../options/option-parser.ts'

export const ENTITY_TYPES: readonly string[] = [
  'broker-loggers',
  'topics',
  'clients',
  'users',
  'brokers',
  'ips',
  'client-metrics',
  'groups',
]

const FLAGS: readonly (readonly [flag: string, type: string])[] = [
  ['topic', 'topics'],
  ['client', 'clients'],
  ['user', 'users'],
  ['broker', 'brokers'],
  ['broker-logger', 'broker-loggers'],
  ['ip', 'ips'],
  ['client-metrics', 'client-metrics'],
  ['group', 'groups'],
]
const DEFAULT_FLAGS: readonly (readonly [flag: string, type: string])[] = [
  ['client-defaults', 'clients'],
  ['user-defaults', 'users'],
  ['broker-defaults', 'brokers'],
  ['ip-defaults', 'ips'],
]

export function hasEntityFlag(options: ParsedOptions): boolean {
  return [...FLAGS, ...DEFAULT_FLAGS].some(([name]) => options.has(name))
}

/** A single type, or `users` and `clients` in command-line order. */
export function entityTypes(options: ParsedOptions): readonly string[] {
  const byFlag = [...FLAGS, ...DEFAULT_FLAGS].filter(([name]) => options.has(name))
  return [...options.values('entity-type'), ...byFlag.map(([, type]) => type)]
}

/** Parallel to `entityTypes`, but shorter if a type has no name. '' is the default entity. */
export function entityNames(options: ParsedOptions): readonly string[] {
  const named = [...options.values('entity-name')]
  const byName = options.names
    .filter((name) => name === 'entity-name' || name === 'entity-default')
    .map((name) => (name === 'entity-name' ? (named.shift() ?? '') : ''))
  return [
    ...byName,
    ...FLAGS.flatMap(([name]) => options.value(name) ?? []),
    ...DEFAULT_FLAGS.filter(([name]) => options.has(name)).map(() => ''),
  ]
}

export function singular(type: string): string {
  return type.slice(0, -1)
}
