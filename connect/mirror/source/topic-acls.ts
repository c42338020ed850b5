import {
  aclKey,
  AclOperation,
  AclPatternType,
  AclPermissionType,
  AclResourceType,
  type AclBinding,
} from '../../../src/base/acl.ts'
import { hasErrorCode } from '../../../src/base/errors.ts'
import { ANY_ACL } from '../../../src/client/index.ts'
import type { NameFilter } from '../flow.ts'
import type { MirrorSession } from '../session.ts'

const TOPIC_ACLS = {
  ...ANY_ACL,
  resourceType: AclResourceType.TOPIC,
  patternType: AclPatternType.LITERAL,
}

/** Copies the literal ACLs of replicated topics. As in Kafka, a deleted ACL stays on the target. */
export async function syncTopicAcls(
  { source, target }: MirrorSession,
  isReplicated: NameFilter,
  remoteTopicOf: (topic: string) => string,
): Promise<void> {
  const acls = await source.call('describe the ACLs', (admin) =>
    admin.acls.describe(TOPIC_ACLS).catch((error: unknown) => {
      if (hasErrorCode(error, 'SECURITY_DISABLED')) return []
      throw error
    }),
  )
  const wanted = acls
    .filter(({ resourceName }) => isReplicated(resourceName))
    .flatMap((acl) => readOnly({ ...acl, resourceName: remoteTopicOf(acl.resourceName) }))
  if (wanted.length === 0) return
  await target.call('create the ACLs of remote topics', async (admin) => {
    const existing = new Set((await admin.acls.describe(TOPIC_ACLS)).map(aclKey))
    const missing = wanted.filter((acl) => !existing.has(aclKey(acl)))
    if (missing.length > 0) await admin.acls.create(missing)
  })
}

/** Only MirrorMaker may write to a remote topic. */
function readOnly(acl: AclBinding): readonly AclBinding[] {
  if (acl.permissionType !== AclPermissionType.ALLOW) return [acl]
  if (acl.operation === AclOperation.WRITE) return []
  return [acl.operation === AclOperation.ALL ? { ...acl, operation: AclOperation.READ } : acl]
}
