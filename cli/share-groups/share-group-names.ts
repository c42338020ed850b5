import type { Admin, GroupListing } from '../../src/client/index.ts'
import { findGroups } from '../groups/find-groups.ts'
import { typeName } from '../groups/group-names.ts'
import type { ParsedOptions } from '../options/option-parser.ts'

export function findShareGroups(admin: Admin): Promise<readonly GroupListing[]> {
  return findGroups(admin, ({ type }) => typeName(type) === 'Share')
}

/** The groups named by `--group`, or all share groups with `--all-groups`. */
export async function shareGroupIds(
  admin: Admin,
  options: ParsedOptions,
): Promise<readonly string[]> {
  if (!options.has('all-groups')) return [...new Set(options.values('group'))]
  return (await findShareGroups(admin)).map(({ groupId }) => groupId)
}
