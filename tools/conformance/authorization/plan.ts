import {
  ACL_WILDCARD,
  aclCodeName,
  AclOperation,
  AclResourceType,
  type AclBinding,
} from '../../../src/base/acl.ts'
import { compareReleases } from '../../../broker/index.ts'
import { HOST } from '../../../fixture/launch/process/properties.ts'
import { DEFAULT_BASELINE, type Baseline } from '../baseline.ts'
import type { ListenerName } from '../case.ts'
import { apiOf, isServedBy, versionsIn } from '../setup-steps.ts'
import { named } from '../target.ts'
import { denied, prefixed, type Grant, type Row, type RuleRow } from './row.ts'
import { OTHER_HOST, SHARED_ACLS } from './rows/resources.ts'

/** One request from one user. */
export interface MatrixCase {
  readonly number: number
  readonly row: Row
  /** Describes the user's ACLs. */
  readonly variant: string
  readonly listener: ListenerName
  /** `newest` depends on the clusters, because Kafkette serves some versions that Kafka lacks. */
  readonly version: number | 'newest'
  readonly user: string
  readonly isAllowed: boolean
}

/** Everything that has to be known before a cluster starts. */
export interface MatrixPlan {
  readonly baseline: Baseline
  readonly cases: readonly MatrixCase[]
  readonly users: readonly string[]
  readonly acls: readonly AclBinding[]
}

interface Variant {
  readonly name: string
  readonly grants: readonly Grant[]
  readonly isAllowed: boolean
}

const { ALL, READ, WRITE, DELETE, ALTER, DESCRIBE, DESCRIBE_CONFIGS, ALTER_CONFIGS } = AclOperation
const IMPLIED_BY: ReadonlyMap<number, readonly number[]> = new Map([
  [DESCRIBE, [READ, WRITE, DELETE, ALTER]],
  [DESCRIBE_CONFIGS, [ALTER_CONFIGS]],
])
const OPERATIONS = Object.values(AclOperation).filter((code) => code > ALL)
const OLDER_OPERATIONS = OPERATIONS.filter((code) => code <= AclOperation.IDEMPOTENT_WRITE)

/**
 * Expands the rows into cases. Cases with the same ACLs share a user. A sample has only the basic
 * variants on the newest version.
 */
export function planMatrix(
  rows: readonly Row[],
  baseline = DEFAULT_BASELINE,
  isSample = false,
): MatrixPlan {
  const cases: MatrixCase[] = []
  const acls = [...SHARED_ACLS]
  const users = new Map<string, string>()
  const userWith = (grants: readonly Grant[], number: number): string => {
    const own = grants.map((each) => ({ ...each, resourceName: named(each.resourceName, number) }))
    const key = JSON.stringify(own)
    if (!users.has(key)) {
      users.set(key, `u${users.size}`)
      acls.push(...own.map((grant) => ({ ...grant, principal: `User:${users.get(key)}` })))
    }
    return users.get(key)!
  }
  for (const row of rows) {
    const listeners = row.listener === undefined ? apiOf(row.key).listeners : [row.listener]
    for (const listener of listeners.filter((each) => baseline.listeners.includes(each))) {
      for (const [version, { name, grants, isAllowed }] of versionsAndVariants(
        row,
        baseline,
        isSample,
      )) {
        const number = cases.length + 1
        const user = userWith(grants, number)
        cases.push({ number, row, variant: name, listener, version, user, isAllowed })
      }
    }
  }
  return { baseline, cases, users: [...users.values()], acls }
}

/**
 * The newest version gets every variant, and the oldest and the listed ones get the basic variants.
 * The others get only the user without ACLs, because error responses differ between versions.
 */
function versionsAndVariants(
  row: Row,
  { release }: Baseline,
  isSample: boolean,
): (readonly [MatrixCase['version'], Variant])[] {
  const range = versionsIn(release, row.key)
  if (range === null || row.before?.some((step) => !isServedBy(release, step))) return []
  if (compareReleases(release.name, row.since ?? release.name) < 0) return []
  if (compareReleases(release.name, row.until ?? release.name) > 0) return []

  const newest = Math.min(row.maxVersion ?? Infinity, range.maxVersion)
  if (newest < (row.minVersion ?? 0)) return []

  const oldest =
    isSample || row.isNewestOnly ? newest : Math.max(row.minVersion ?? 0, range.minVersion)
  const basic =
    'holds' in row ? [{ name: 'fixed ACLs', grants: row.holds, isAllowed: true }] : basics(row)
  const pairs: (readonly [MatrixCase['version'], Variant])[] = []
  for (let version = oldest; version < newest; version += 1) {
    const isListed = version === oldest || row.versions?.includes(version) === true
    const variants = isListed ? basic : basic.slice(0, 'holds' in row ? 0 : 1)
    pairs.push(...variants.map((variant) => [version, variant] as const))
  }
  const last = row.maxVersion === undefined ? 'newest' : newest
  const all =
    'holds' in row || isSample
      ? basic
      : [...basic, ...ruleVariants(row, release.isDefault ? OPERATIONS : OLDER_OPERATIONS)]
  return [...pairs, ...all.map((variant) => [last, variant] as const)]
}

function basics({ needs }: RuleRow): readonly Variant[] {
  const none = { name: 'no ACL', grants: [], isAllowed: needs.length === 0 }
  if (needs.length === 0) return [none]
  const incomplete = (needs.length === 1 ? [] : needs).map((need) => ({
    name: `without ${describe(need)}`,
    grants: needs.filter((other) => other !== need),
    isAllowed: false,
  }))
  return [none, ...incomplete, { name: 'exactly the needed ACLs', grants: needs, isAllowed: true }]
}

function ruleVariants(
  { needs, alsoAllowedBy }: RuleRow,
  operations: readonly number[],
): readonly Variant[] {
  if (needs.length === 0) return []
  const each = (name: string, isAllowed: boolean, change: (need: Grant) => Grant): Variant => ({
    name,
    grants: needs.map(change),
    isAllowed,
  })
  const replacing = (need: Grant, name: string, grants: readonly Grant[]): Variant => ({
    name: `${name} ${describe(need)}`,
    grants: [...needs.filter((other) => other !== need), ...grants],
    isAllowed: false,
  })
  const otherOperations = (need: Grant): Grant[] => {
    const allowing = [need.operation, ...(IMPLIED_BY.get(need.operation) ?? [])]
    if (alsoAllowedBy !== undefined) allowing.push(AclOperation[alsoAllowedBy])
    const others = operations.filter((operation) => !allowing.includes(operation))
    return others.map((operation) => ({ ...need, operation }))
  }
  const isDescribeEnough = needs.every(({ operation }) => operation === DESCRIBE)
  const hasImplied = needs.some(({ operation }) => IMPLIED_BY.has(operation))
  const implying = (need: Grant): Grant => ({
    ...need,
    operation: IMPLIED_BY.get(need.operation)?.at(-1) ?? need.operation,
  })
  return [
    ...(isDescribeEnough
      ? []
      : [each('only DESCRIBE', false, (need) => ({ ...need, operation: DESCRIBE }))]),
    ...needs.map((need) => replacing(need, 'every other operation than', otherOperations(need))),
    ...needs.map((need) => replacing(need, 'a DENY over', [need, denied(prefix(need))])),
    each('another host', false, (need) => ({ ...need, host: OTHER_HOST })),
    each('prefixed for this host', true, (need) => ({ ...prefix(need), host: HOST })),
    each('ALL on the wildcard', true, (need) => ({
      ...rename(need, ACL_WILDCARD),
      operation: ALL,
    })),
    ...(hasImplied ? [each('implied operations', true, implying)] : []),
  ]
}

function prefix(grant: Grant): Grant {
  return prefixed(rename(grant, grant.resourceName.slice(0, 1)))
}

/** CreateAcls accepts only one name for the cluster resource. */
function rename(grant: Grant, resourceName: string): Grant {
  return grant.resourceType === AclResourceType.CLUSTER ? grant : { ...grant, resourceName }
}

function describe({ operation, resourceType }: Grant): string {
  return `${aclCodeName(AclOperation, operation)} on ${aclCodeName(AclResourceType, resourceType)}`
}
