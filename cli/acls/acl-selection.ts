import {
  ACL_WILDCARD,
  aclCodeName,
  AclOperation,
  AclPatternType,
  AclPermissionType,
  AclResourceType,
  CLUSTER_RESOURCE,
  SUPPORTED_OPERATIONS,
  type AclBinding,
} from '../../src/base/acl.ts'
import { isPrincipal } from '../../src/base/principal.ts'
import { javaList } from '../java-values.ts'
import type { ParsedOptions } from '../options/option-parser.ts'
import { OptionError, ToolError, UsageError } from '../tool-errors.ts'

export type AclPattern = Pick<AclBinding, 'resourceType' | 'resourceName' | 'patternType'>
export type AclEntry = Omit<AclBinding, keyof AclPattern>

/** The ACLs that the command line selects for one resource pattern. */
export interface AclSelection {
  readonly pattern: AclPattern
  readonly entries: readonly AclEntry[]
}

type OperationName = keyof typeof AclOperation
type OperationsByType = Readonly<
  Partial<Record<keyof typeof AclResourceType, readonly OperationName[]>>
>

const SUPPORTED: OperationsByType = SUPPORTED_OPERATIONS
/** The operations that each convenience flag stands for. */
const ROLES: Readonly<Record<string, OperationsByType>> = {
  producer: { TOPIC: ['WRITE', 'DESCRIBE', 'CREATE'], TRANSACTIONAL_ID: ['WRITE', 'DESCRIBE'] },
  idempotent: { CLUSTER: ['IDEMPOTENT_WRITE'] },
  consumer: { TOPIC: ['READ', 'DESCRIBE'], GROUP: ['READ'] },
}
const RESOURCE_OPTIONS = [
  ['topic', AclResourceType.TOPIC],
  ['group', AclResourceType.GROUP],
  ['transactional-id', AclResourceType.TRANSACTIONAL_ID],
  ['delegation-token', AclResourceType.DELEGATION_TOKEN],
  ['user-principal', AclResourceType.USER],
] as const
const CLUSTER: AclPattern = {
  resourceType: AclResourceType.CLUSTER,
  resourceName: CLUSTER_RESOURCE,
  patternType: AclPatternType.LITERAL,
}

export function patternTypeOf(options: ParsedOptions): number {
  const text = options.value('resource-pattern-type') ?? ''
  const code = Object.entries(AclPatternType).find(([name]) => name === text.toUpperCase())?.[1]
  if (code !== undefined && code !== AclPatternType.UNKNOWN) return code
  throw new OptionError(
    `Cannot parse argument '${text}' of option resource-pattern-type`,
    'Caused by: expected literal, prefixed, any or match',
  )
}

/** As in Kafka's tool, `--cluster` counts only with the literal pattern type. */
export function patternsOf(options: ParsedOptions): readonly AclPattern[] {
  const patternType = patternTypeOf(options)
  const patterns = RESOURCE_OPTIONS.flatMap(([name, resourceType]) => {
    // Kafka's tool trims every name except a transactional ID.
    const names = name === 'transactional-id' ? options.values(name) : trimmed(options, name)
    return [...new Set(names)].map((resourceName) => ({ resourceType, resourceName, patternType }))
  })
  const hasCluster = options.has('cluster') && patternType === AclPatternType.LITERAL
  return hasCluster || options.has('idempotent') ? [...patterns, CLUSTER] : patterns
}

export function principalsOf(options: ParsedOptions, name: string): readonly string[] {
  const principals = trimmed(options, name)
  const invalid = principals.find((principal) => !isPrincipal(principal))
  if (invalid === undefined) return principals
  throw new ToolError(`expected a string in format principalType:principalName but got ${invalid}`)
}

/** The ACLs to add or remove. `entries` is empty if the command line names no principal. */
export function selectionsOf(options: ParsedOptions): readonly AclSelection[] {
  const roles = Object.entries(ROLES).filter(([name]) => options.has(name))
  const explicit = entriesOf(options, trimmed(options, 'operation').map(operationNamed))
  const patterns = patternsOf(options)
  if (patterns.length === 0) {
    throw new UsageError(
      'You must provide at least one resource: --topic <topic> or --cluster or --group <group> ' +
        'or --delegation-token <Delegation Token ID>',
    )
  }
  return patterns.flatMap((pattern) => {
    const type = aclCodeName(AclResourceType, pattern.resourceType)
    if (roles.length === 0) {
      checkOperations(type, explicit)
      return [{ pattern, entries: explicit }]
    }
    const operations = roles.flatMap(([, byType]) => byType[type] ?? [])
    return operations.length === 0 ? [] : [{ pattern, entries: entriesOf(options, operations) }]
  })
}

function entriesOf(
  options: ParsedOptions,
  operations: readonly OperationName[],
): readonly AclEntry[] {
  const entries: AclEntry[] = []
  for (const permission of ['ALLOW', 'DENY'] as const) {
    const permissionType = AclPermissionType[permission]
    const prefix = permission.toLowerCase()
    const hosts = trimmed(options, `${prefix}-host`)
    for (const principal of principalsOf(options, `${prefix}-principal`)) {
      for (const name of new Set(operations)) {
        if (name === 'ANY') throw new ToolError('operation must not be ANY')
        for (const host of hosts.length === 0 ? [ACL_WILDCARD] : hosts) {
          entries.push({ principal, host, operation: AclOperation[name], permissionType })
        }
      }
    }
  }
  return entries
}

function checkOperations(type: keyof typeof AclResourceType, entries: readonly AclEntry[]): void {
  const supported = [...(SUPPORTED[type] ?? []), 'ALL']
  if (entries.every(({ operation }) => supported.includes(aclCodeName(AclOperation, operation)))) {
    return
  }
  throw new UsageError(`ResourceType ${type} only supports operations ${javaList(supported)}`)
}

/** Operations are spelled without underscores, in any case: `DescribeConfigs`. */
function operationNamed(text: string): OperationName {
  const names = Object.keys(AclOperation) as OperationName[]
  return names.find((name) => name.replaceAll('_', '') === text.toUpperCase()) ?? 'UNKNOWN'
}

function trimmed(options: ParsedOptions, name: string): readonly string[] {
  return [...new Set(options.values(name).map((value) => value.trim()))]
}
