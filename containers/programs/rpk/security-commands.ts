import {
  aclCodeName,
  aclKey,
  AclOperation,
  AclPatternType,
  AclPermissionType,
  AclResourceType,
  CLUSTER_RESOURCE,
  matchesAclFilter,
  type AclBinding,
  type AclFilter,
} from '../../../src/base/acl.ts'
import { SCRAM_MECHANISMS } from '../../../src/base/scram.ts'
import { ANY_ACL, type Admin } from '../../../src/client/index.ts'
import type { Flags } from '../flags.ts'
import { hasAuthorizer, NO_AUTHORIZER } from '../kafka/clients.ts'
import { ProgramExit, unsupported } from '../outcome.ts'
import { listUsers, setPassword } from './admin-api.ts'
import {
  errorText,
  rejectionOf,
  table,
  type RpkRow,
  type RpkCall,
  type RpkCommand,
} from './rpk-call.ts'

const ACL_OPTIONS = `topic= group= cluster transactional-id= resource-pattern-type= operation=
  allow-principal= allow-host= deny-principal= deny-host=`
const ACL_HEADER =
  'PRINCIPAL HOST RESOURCE-TYPE RESOURCE-NAME RESOURCE-PATTERN-TYPE OPERATION PERMISSION ERROR'.split(
    ' ',
  )
const USER_OPTIONS = 'new-username= new-password|p= mechanism='

export const SECURITY_COMMANDS: Readonly<Record<string, RpkCommand>> = {
  'security acl create': { options: ACL_OPTIONS, change: 'acls', run: createAcls },
  'security acl list': { options: ACL_OPTIONS, run: listAcls },
  'security user create': {
    options: USER_OPTIONS,
    change: 'users',
    run: (rpk) => saveUser(rpk, 'Created'),
  },
  'security user update': {
    options: USER_OPTIONS,
    change: 'users',
    run: (rpk) => saveUser(rpk, 'Updated'),
  },
  'security user delete': { minArguments: 1, change: 'users', run: deleteUser },
  'security user list': {
    options: 'format=',
    run: (rpk) =>
      rpk.withAdminApi(async (admin) => {
        const users = await listUsers(admin)
        rpk.printAs(users, ['USERNAME', ...users].join('\n'))
      }),
  },
}

function saveUser(rpk: RpkCall, action: 'Created' | 'Updated'): Promise<void> {
  const { flags } = rpk
  const user = flags.positionals[0] ?? flags.value('new-username')
  if (!user) throw flags.usageError('a user name is required')

  // Together with --user, --password is the caller's own.
  const password = flags.value('new-password') || (!flags.value('user') && flags.value('password'))
  if (!password) throw unsupported('a user with a generated password')
  const mechanism = flags.value('mechanism')?.toUpperCase() ?? 'SCRAM-SHA-256'

  return rpk.withAdminApi(async (admin) => {
    const exists = (await listUsers(admin)).includes(user)
    if (exists !== (action === 'Updated')) {
      throw new ProgramExit(
        1,
        `Error: user "${user}" ${exists ? 'already exists' : 'does not exist'}`,
      )
    }

    await setPassword(admin, user, mechanism, password)
    await deleteCredentials(admin, user, mechanism)
    rpk.print(`${action} user "${user}".`)
  })
}

function deleteUser(rpk: RpkCall): Promise<void> {
  const [user = ''] = rpk.flags.positionals

  return rpk.withAdminApi(async (admin) => {
    await deleteCredentials(admin, user)
    rpk.print(`Deleted user "${user}".`)
  })
}

/** A user of Redpanda has one credential, but a user of Kafka has one for each mechanism. */
async function deleteCredentials(
  admin: Admin,
  user: string,
  keptMechanism?: string,
): Promise<void> {
  const kept = SCRAM_MECHANISMS.find(({ name }) => name === keptMechanism)?.code
  const described = (await admin.quotas.describeScram([])).find((each) => each.user === user)

  for (const { mechanism } of described?.credentials ?? []) {
    if (mechanism !== kept) await admin.quotas.alterScram(user, [], [mechanism])
  }
}

/** Exits with 0 even if the broker rejects the ACLs. */
function createAcls(rpk: RpkCall): Promise<void> {
  const { flags, outcome } = rpk
  if (flags.positionals.length > 0) throw flags.usageError('this command takes only options')

  const patternType = codeOf(
    flags,
    AclPatternType,
    flags.value('resource-pattern-type') || 'literal',
  )
  const acls = resourcesOf(flags).flatMap((resource) =>
    principalsOf(flags).flatMap((entry) =>
      operationsOf(flags).map((operation) => ({
        ...resource,
        ...entry,
        host: entry.host ?? '*',
        operation,
        patternType,
      })),
    ),
  )
  if (acls.length === 0) {
    outcome.failure = 'an ACL needs a resource, a principal and an operation'
    return Promise.resolve(rpk.print(outcome.failure))
  }

  return rpk.withKafka(async (admin) => {
    const error = await rejectionOf(admin.acls.create(acls))
    if (error?.code === 'SECURITY_DISABLED') rpk.call.warn(NO_AUTHORIZER)
    else if (error !== null) outcome.failure = errorText(error)

    rpk.print(table([ACL_HEADER, ...acls.map((acl) => [...rowOf(acl), outcome.failure ?? ''])]))
  })
}

function listAcls(rpk: RpkCall): Promise<void> {
  const { flags } = rpk
  const patternType = codeOf(flags, AclPatternType, flags.value('resource-pattern-type') ?? 'any')
  const conditions: readonly (readonly Partial<AclFilter>[])[] = [
    resourcesOf(flags),
    principalsOf(flags),
    operationsOf(flags).map((operation) => ({ operation })),
  ]
  const isMatch = (acl: AclBinding): boolean =>
    conditions.every((choices) =>
      (choices.length > 0 ? choices : [{}]).some((choice) =>
        matchesAclFilter({ ...ANY_ACL, patternType, ...choice }, acl),
      ),
    )

  return rpk.withKafka(async (admin) => {
    const acls = (await hasAuthorizer(admin)) ? await admin.acls.describe() : []
    const sorted = acls.filter(isMatch).sort((a, b) => (aclKey(a) < aclKey(b) ? -1 : 1))
    rpk.print(table([ACL_HEADER, ...sorted.map(rowOf)]))
  })
}

function resourcesOf(flags: Flags): Pick<AclBinding, 'resourceType' | 'resourceName'>[] {
  const namesByType = [
    [AclResourceType.TOPIC, flags.list('topic')],
    [AclResourceType.GROUP, flags.list('group')],
    [AclResourceType.CLUSTER, flags.has('cluster') ? [CLUSTER_RESOURCE] : []],
    [AclResourceType.TRANSACTIONAL_ID, flags.list('transactional-id')],
  ] as const
  return namesByType.flatMap(([resourceType, names]) =>
    names.map((resourceName) => ({ resourceType, resourceName })),
  )
}

function principalsOf(
  flags: Flags,
): (Pick<AclBinding, 'principal' | 'permissionType'> & Pick<AclFilter, 'host'>)[] {
  return ['allow', 'deny'].flatMap((permission) => {
    const permissionType = codeOf(flags, AclPermissionType, permission)
    const names = flags.list(`${permission}-principal`)
    const hosts = flags.list(`${permission}-host`)
    if (names.length === 0 && hosts.length > 0)
      throw unsupported(`--${permission}-host without a principal`)
    if (names.some((name) => /^(RedpandaRole|Group):/.test(name)))
      throw unsupported('an ACL for a role or a group of users')

    const principals = names.map((name) => name.replace(/^(User:)?/, 'User:'))
    return principals.flatMap((principal) =>
      (hosts.length > 0 ? hosts : [null]).map((host) => ({ principal, host, permissionType })),
    )
  })
}

function operationsOf(flags: Flags): number[] {
  return flags.list('operation').map((name) => codeOf(flags, AclOperation, name))
}

/** rpk ignores case and punctuation in these names. */
function codeOf(flags: Flags, codes: Readonly<Record<string, number>>, text: string): number {
  const normalize = (name: string): string => name.replaceAll(/[\s._-]/g, '').toUpperCase()
  const [, code] = Object.entries(codes).find(([name]) => normalize(name) === normalize(text)) ?? []
  if (!code) throw flags.usageError(`invalid value "${text}"`)
  return code
}

function rowOf(acl: AclBinding): RpkRow {
  return [
    acl.principal,
    acl.host,
    aclCodeName(AclResourceType, acl.resourceType),
    acl.resourceName,
    aclCodeName(AclPatternType, acl.patternType),
    aclCodeName(AclOperation, acl.operation),
    aclCodeName(AclPermissionType, acl.permissionType),
  ]
}
