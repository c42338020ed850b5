// The groups and transactional IDs that a request names, and the subjects that an API can name.
import { apiByKey, apiNames } from '../../../src/wire/messages/lookup.ts'
import type { ApiName, RequestOf } from '../../../src/wire/request.ts'
import { canNameTopics } from '../../../src/wire/requested-topics.ts'
import type { ArrivedRequest } from '../logs/request-log.ts'

export type RequestSubject = 'topic' | 'partition' | 'group' | 'transactionalId'

/** The request fields that hold an ID, a list of IDs, or a list of structs with the first field. */
const ID_FIELDS = {
  group: ['groupId', 'groupIds', 'groups', 'groupsNames'],
  transactionalId: [
    'transactionalId',
    'transactionalIds',
    'transactions',
    'v3AndBelowTransactionalId',
  ],
} as const

/** The meaning of a FindCoordinator request's keys, by its key type. */
const KEY_TYPES = ['groups', 'transactionalIds'] as const

type RequestIds = Pick<ArrivedRequest, (typeof KEY_TYPES)[number]>

export function idsOf(api: ApiName, request: unknown): RequestIds {
  if (api === 'FindCoordinator') {
    const { keyType, key, coordinatorKeys } = request as RequestOf<'FindCoordinator'>
    const name = KEY_TYPES[keyType]
    return name === undefined ? {} : { [name]: key ? [key] : coordinatorKeys }
  }

  const groups = readIds(request as object, ID_FIELDS.group)
  const transactionalIds = readIds(request as object, ID_FIELDS.transactionalId)
  return {
    ...(groups.length > 0 && { groups }),
    ...(transactionalIds.length > 0 && { transactionalIds }),
  }
}

/** A field that the request's version lacks is empty or null. */
function readIds(request: object, fields: readonly [string, ...string[]]): readonly string[] {
  return fields
    .flatMap((name) => (Reflect.get(request, name) || []) as string | (string | object)[])
    .map((item) => (typeof item === 'string' ? item : (Reflect.get(item, fields[0]) as string)))
}

export function canName(api: ApiName, subject: RequestSubject): boolean {
  // The names are in the order of their keys, which have gaps.
  let key = apiNames.indexOf(api)
  while (apiByKey(key)?.name !== api) key += 1
  const fields = apiByKey(key)?.request.fields ?? []

  if (subject === 'topic' || subject === 'partition') return canNameTopics({ fields })
  const names: readonly string[] = ID_FIELDS[subject]
  return api === 'FindCoordinator' || fields.some(({ name }) => names.includes(name))
}
