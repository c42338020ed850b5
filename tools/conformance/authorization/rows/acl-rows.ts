import {
  AclOperation,
  AclPatternType,
  AclPermissionType,
  AclResourceType,
} from '../../../../src/base/acl.ts'
import type { Body, Step } from '../../case.ts'
import { apiOf } from '../../setup-steps.ts'
import { variationsOf } from '../../variations.ts'
import {
  cluster,
  denied,
  group,
  prefixed,
  topic,
  transactionalId,
  type Grant,
  type Row,
} from '../row.ts'
import { aclFilter, OTHER_HOST, untilAcls } from './resources.ts'

const VERSION = 2
/** Each row lists or deletes only the ACLs of a principal that never logs in. */
const LISTED = 'User:listed'
const DELETED = 'User:deleted'

const SAMPLES: readonly Grant[] = [
  topic('READ', 'sample'),
  topic('ALL', 'sample'),
  { ...denied(topic('WRITE', 'sample')), host: OTHER_HOST },
  prefixed(topic('READ', 'sample')),
  prefixed(topic('WRITE', 'sam')),
  prefixed(topic('READ', 'samples')),
  topic('DESCRIBE', '*'),
  group('READ', 'sample'),
  transactionalId('WRITE', 'sample'),
  cluster('ALTER'),
]

function creation({ patternType, ...rest }: Grant, principal: string): Body {
  return { ...rest, resourcePatternType: patternType, principal }
}

function samplesOf(principal: string): Step {
  const creations = SAMPLES.map((grant) => creation(grant, principal))
  return { key: 30, version: VERSION, body: { creations } }
}

const named = (resourceNameFilter: string, patternTypeFilter: number): Body => ({
  resourceTypeFilter: AclResourceType.TOPIC,
  resourceNameFilter,
  patternTypeFilter,
})
const FILTERS: Readonly<Record<string, Body>> = {
  'a literal name': named('sample', AclPatternType.LITERAL),
  'a prefix': named('sam', AclPatternType.PREFIXED),
  'any pattern type': named('sample', AclPatternType.ANY),
  'matching patterns': named('sample', AclPatternType.MATCH),
  'the wildcard': named('*', AclPatternType.LITERAL),
  'patterns that match the wildcard': named('*', AclPatternType.MATCH),
  'MATCH without a name': { patternTypeFilter: AclPatternType.MATCH },
  'PREFIXED without a name': { patternTypeFilter: AclPatternType.PREFIXED },
  'a resource type': { resourceTypeFilter: AclResourceType.GROUP },
  'the operation ALL': { operation: AclOperation.ALL },
  'an implied operation': { operation: AclOperation.DESCRIBE },
  'a permission type': { permissionType: AclPermissionType.DENY },
  'a host': { hostFilter: OTHER_HOST },
  'the wildcard host': { hostFilter: '*' },
}

/** A request from a user who may manage ACLs. */
function managing(key: number, name: string, body: Body, before: readonly Step[] = []): Row {
  const holds = [cluster('ALTER')]
  return { key, name, listener: 'broker', isNewestOnly: true, holds, before, body, denials: 0 }
}

/** One row for each invalid or boundary value of each field. */
function varied(key: number, body: Body): readonly Row[] {
  const cases = variationsOf({ name: 'validation', body }, apiOf(key).request.fields, VERSION)
  return cases.map((each) => managing(key, each.name, each.body))
}

const CREATED = creation(topic('READ', 'created'), 'User:created')
const NO_MATCH = { ...aclFilter('User:none'), ...named('none', AclPatternType.LITERAL) }
const CREATIONS: Readonly<Record<string, Body>> = {
  'another cluster name': { resourceType: AclResourceType.CLUSTER },
  'the resource type ANY': { resourceType: AclResourceType.ANY },
  'the pattern type ANY': { resourcePatternType: AclPatternType.ANY },
  'the operation ANY': { operation: AclOperation.ANY },
  'the permission type ANY': { permissionType: AclPermissionType.ANY },
  'an operation of another resource type': { operation: AclOperation.CLUSTER_ACTION },
  'a user resource': { resourceType: AclResourceType.USER },
  'a token resource': { resourceType: AclResourceType.DELEGATION_TOKEN },
  'another principal type': { principal: 'Group:created' },
  'a principal without a name': { principal: 'User:' },
  'a principal without a type': { principal: 'created' },
  'an empty name': { resourceName: '' },
  'a range of hosts': { host: '10.0.0.0/8' },
  'a range of IPv6 hosts': { host: '2001:db8::/32' },
  'a prefix that is too long': { host: '10.0.0.0/33' },
  'a range without an address': { host: 'localhost/8' },
}

export const ACL_ROWS: readonly Row[] = [
  { key: 29, name: 'one principal', needs: [cluster('DESCRIBE')], body: aclFilter('User:remote') },
  { key: 30, name: 'one ACL', needs: [cluster('ALTER')], body: { creations: [CREATED] } },
  {
    key: 31,
    name: 'one filter',
    needs: [cluster('ALTER')],
    body: { filters: [aclFilter('User:created')] },
  },
  {
    key: 30,
    name: 'an invalid ACL',
    holds: [],
    body: { creations: [CREATED, { ...CREATED, resourceName: '' }] },
    denials: 2,
  },
  managing(29, 'the wildcard principal', aclFilter('User:*')),
  managing(29, 'all samples', aclFilter(LISTED), [
    samplesOf(LISTED),
    samplesOf(LISTED),
    untilAcls(LISTED, true),
  ]),
  ...Object.entries(FILTERS).flatMap(([name, filter]) => [
    managing(29, name, { ...aclFilter(LISTED), ...filter }),
    managing(31, name, { filters: [{ ...aclFilter(DELETED), ...filter }] }, [samplesOf(DELETED)]),
  ]),
  managing(
    31,
    'overlapping filters',
    { filters: [{ ...aclFilter(DELETED), operation: AclOperation.READ }, aclFilter(DELETED)] },
    [samplesOf(DELETED)],
  ),
  managing(31, 'an invalid filter among valid ones', {
    filters: [NO_MATCH, { ...NO_MATCH, operation: 99 }],
  }),
  ...Object.entries(CREATIONS).map(([name, change]) =>
    managing(30, name, { creations: [{ ...CREATED, ...change }, CREATED] }),
  ),
  ...varied(29, NO_MATCH),
  ...varied(30, { creations: [CREATED] }),
  ...varied(31, { filters: [NO_MATCH] }),
  managing(31, 'what the valid requests created', { filters: [aclFilter('User:created')] }),
]
