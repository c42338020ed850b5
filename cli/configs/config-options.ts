import { isIP } from 'node:net'
import { parseInteger } from '../../src/base/int64.ts'
import { duplicates } from '../java-values.ts'
import { flag, option, type OptionSpec, type ParsedOptions } from '../options/option-parser.ts'
import { forbidTogether } from '../options/option-rules.ts'
import { ToolError, UsageError } from '../tool-errors.ts'
import { ENTITY_TYPES, entityNames, entityTypes, hasEntityFlag } from './entities.ts'

const TYPES_WITH_DEFAULTS: ReadonlySet<string> = new Set(['users', 'clients', 'brokers', 'ips'])

export const CONFIG_OPTIONS: readonly OptionSpec[] = [
  option('bootstrap-server', 'host:port of one or more brokers.', 'server to connect to'),
  option(
    'bootstrap-controller',
    'host:port of one or more controllers.',
    'controller to connect to',
  ),
  option(
    'command-config',
    'A properties file for the admin client.',
    'command config property file',
  ),
  flag('alter', 'Add, change or delete configs.'),
  flag('describe', "Show an entity's dynamic configs."),
  flag('all', 'With --describe: include static and default configs.'),
  option('entity-type', `One of ${ENTITY_TYPES.join(', ')}.`, ''),
  option('entity-name', 'Name or ID of the entity.', ''),
  flag('entity-default', 'Select the default entity (users, clients, brokers or ips).'),
  option(
    'add-config',
    "Configs to set, as 'k1=v1,k2=[v1,v2]'; bracket a value that contains commas. User and " +
      'client quotas: producer_byte_rate, consumer_byte_rate, request_percentage, ' +
      'controller_mutation_rate. User credentials: SCRAM-SHA-256=[iterations=8192,password=...]. ' +
      'IP quota: connection_creation_rate.',
    '',
  ),
  option('add-config-file', 'A properties file with the configs to set.', ''),
  option('delete-config', "Configs to delete, as 'k1,k2'.", '', { separator: ',' }),
  option('topic', 'Select a topic.', ''),
  option('client', 'Select a client ID.', ''),
  flag('client-defaults', 'Select the defaults for all clients.'),
  option('user', 'Select a user principal.', ''),
  flag('user-defaults', 'Select the defaults for all users.'),
  option('broker', 'Select a broker by ID.', ''),
  flag('broker-defaults', 'Select the defaults for all brokers.'),
  option('broker-logger', "Select a broker's log levels by broker ID.", ''),
  option('ip', 'Select an IP address.', ''),
  flag('ip-defaults', 'Select the defaults for all IP addresses.'),
  option('group', 'Select a group by ID.', ''),
  option('client-metrics', 'Select a client metrics subscription.', ''),
]

/** Applies the rules of kafka-configs.sh. Throws `UsageError`, `ToolError` or `OptionError`. */
export function checkConfigOptions(options: ParsedOptions): void {
  if (['alter', 'describe'].filter((name) => options.has(name)).length !== 1) {
    throw new UsageError('Command must include exactly one action: --describe, --alter')
  }
  forbidTogether(options, 'describe', ['add-config', 'delete-config'])
  const types = entityTypes(options)
  checkTypes(options, types)
  const isByType = ['entity-name', 'entity-type', 'entity-default'].some((name) =>
    options.has(name),
  )
  if (isByType && hasEntityFlag(options)) {
    throw new ToolError(
      '--entity-{type,name,default} should not be used in conjunction with specific entity flags',
    )
  }
  checkServers(options)
  checkNames(options, types)
  if (options.has('describe')) checkDescribe(options, types)
  if (options.has('alter')) checkAlter(options, types)
}

function checkTypes(options: ParsedOptions, types: readonly string[]): void {
  const repeated = duplicates(types)
  if (repeated.length > 0) {
    throw new ToolError(`Duplicate entity type(s) specified: ${repeated.join(',')}`)
  }
  if (!options.has('bootstrap-server') && !options.has('bootstrap-controller')) {
    throw new ToolError('Either --bootstrap-server or --bootstrap-controller must be specified.')
  }
  const unknown = types.find((type) => !ENTITY_TYPES.includes(type))
  if (unknown !== undefined) {
    throw new ToolError(
      `Invalid entity type ${unknown}, the entity type must be one of ${ENTITY_TYPES.join(', ')} ` +
        'with a --bootstrap-server or --bootstrap-controller argument',
    )
  }
  if (types.length === 0) throw new ToolError('At least one entity type must be specified')
  if (types.length > 1 && types.some((type) => type !== 'users' && type !== 'clients')) {
    throw new ToolError("Only 'users' and 'clients' entity types may be specified together")
  }
}

function checkServers(options: ParsedOptions): void {
  if (options.has('bootstrap-server') && options.has('bootstrap-controller')) {
    throw new ToolError('Only one of --bootstrap-server or --bootstrap-controller can be specified')
  }
}

/** A broker name must be an integer, and an IP entity an address or a host name. */
function checkNames(options: ParsedOptions, [type = '']: readonly string[]): void {
  const present = (flags: readonly string[]): readonly string[] =>
    ['entity-name', ...flags].flatMap((name) => options.value(name) ?? [])
  if (type === 'brokers' || type === 'broker-loggers') {
    for (const id of present(['broker', 'broker-logger'])) {
      if (id !== '' && parseInteger(id, 32) === null) {
        throw new ToolError(
          `The entity name for ${type} must be a valid integer broker id, but it is: ${id}`,
        )
      }
    }
  }
  if (type !== 'ips') return
  for (const ip of present(['ip'])) {
    if (ip !== '' && isIP(ip) === 0 && !/^[A-Za-z0-9]([A-Za-z0-9.-]*[A-Za-z0-9])?$/.test(ip)) {
      throw new ToolError(
        `The entity name for ${type} must be a valid IP or resolvable host, but it is: ${ip}`,
      )
    }
  }
}

function checkDescribe(options: ParsedOptions, types: readonly string[]): void {
  const hasDefaults = types.some((type) => TYPES_WITH_DEFAULTS.has(type))
  if (!hasDefaults && options.has('entity-default')) {
    throw new ToolError(
      `--entity-default must not be specified with --describe of ${types.join(',')}`,
    )
  }
  const isNamed = entityNames(options).some((name) => name !== '')
  if (types.includes('broker-loggers') && !isNamed) {
    throw new ToolError(`An entity name must be specified with --describe of ${types.join(',')}`)
  }
}

function checkAlter(options: ParsedOptions, types: readonly string[]): void {
  const names = entityNames(options)
  if (types.some((type) => TYPES_WITH_DEFAULTS.has(type))) {
    if (names.length === 0) {
      throw new ToolError(
        'An entity-name or default entity must be specified with --alter of users, clients, brokers or ips',
      )
    }
  } else if (names.every((name) => name === '')) {
    throw new ToolError(`An entity name must be specified with --alter of ${types.join(',')}`)
  }
  if (options.has('add-config') && options.has('add-config-file')) {
    throw new ToolError('Only one of --add-config or --add-config-file must be specified')
  }
  const changes = ['add-config', 'add-config-file', 'delete-config']
  if (!changes.some((name) => options.has(name))) {
    throw new ToolError(
      'At least one of --add-config, --add-config-file, or --delete-config must be specified with --alter',
    )
  }
}
