import {
  MAX_SCRAM_ITERATIONS,
  MIN_SCRAM_ITERATIONS,
  SCRAM_MECHANISMS,
  scramKeysOf,
  type ScramMechanism,
} from '../../src/base/scram.ts'
import { ErrorCode } from '../../src/wire/error-codes.ts'
import type {
  AlterUserScramCredentialsRequest,
  AlterUserScramCredentialsResponse,
} from '../../src/wire/messages/51-alter-user-scram-credentials.ts'
import { metadataRecord } from '../../src/wire/metadata-record.ts'
import type { MetadataRecord } from '../../src/wire/records/metadata.ts'
import type { Input } from '../../src/wire/schema.ts'
import { releaseOf } from '../release/release.ts'
import type { ControlContext } from './control-context.ts'
import { apiError, NO_ERROR, type ApiError, type ControllerResult } from './controller-result.ts'
import { hasMetadataLevel, MetadataLevel } from '../metadata/metadata-level.ts'

type Deletion = AlterUserScramCredentialsRequest['deletions'][number]
type Upsertion = AlterUserScramCredentialsRequest['upsertions'][number]

type Change = MetadataRecord | ApiError

const ALTERED_TWICE = apiError(
  ErrorCode.DUPLICATE_RESOURCE,
  'A user credential cannot be altered twice in the same request',
)

/**
 * Handles AlterUserScramCredentials (KIP-554). A request may change each user only once, or with
 * ZooKeeper once for each mechanism. Only the keys derived from the salted password are stored.
 */
export function alterUserScramCredentials(
  context: ControlContext,
  request: AlterUserScramCredentialsRequest,
): ControllerResult<AlterUserScramCredentialsResponse> {
  const entries = [...request.deletions, ...request.upsertions]
  const records: MetadataRecord[] = []
  const results = [...Map.groupBy(entries, ({ name }) => name)].map(([user, own]) => {
    const changed = changeUser(context, own)
    if ('errorCode' in changed) return { user, ...changed }

    records.push(...changed)
    return { user, ...NO_ERROR }
  })

  return { records, response: { results } }
}

/** Either all changes to a user succeed or none does. */
function changeUser(
  context: ControlContext,
  entries: readonly (Deletion | Upsertion)[],
): readonly MetadataRecord[] | ApiError {
  if (!hasMetadataLevel(context.image, MetadataLevel.SCRAM)) {
    return apiError(
      ErrorCode.UNSUPPORTED_VERSION,
      'The current metadata.version does not support SCRAM',
    )
  }

  const { usesKRaft } = releaseOf(context.config).rules
  const byMechanism = new Map<number, MetadataRecord>()
  for (const entry of entries) {
    if (usesKRaft && byMechanism.size > 0) return ALTERED_TWICE

    const change = 'salt' in entry ? credential(entry) : removal(context, entry)
    if ('errorCode' in change) return change
    if (byMechanism.has(entry.mechanism)) return ALTERED_TWICE
    byMechanism.set(entry.mechanism, change)
  }

  return [...byMechanism.values()]
}

export function alterScramErrorResponse(
  { deletions, upsertions }: AlterUserScramCredentialsRequest,
  error: { readonly errorCode: number; readonly errorMessage: string | null },
): Input<AlterUserScramCredentialsResponse> {
  const users = new Set([...deletions, ...upsertions].map(({ name }) => name))
  return { results: [...users].map((user) => ({ user, ...error })) }
}

function removal({ image }: ControlContext, { name, mechanism }: Deletion): Change {
  const known = mechanismFor(name, mechanism)
  if ('errorCode' in known) return known
  if (!image.scram.of(name).has(mechanism)) {
    const message = 'Attempt to delete a user credential that does not exist'
    return apiError(ErrorCode.RESOURCE_NOT_FOUND, message)
  }
  return metadataRecord('RemoveUserScramCredentialRecord', { name, mechanism })
}

function credential({ name, mechanism, iterations, salt, saltedPassword }: Upsertion): Change {
  const known = mechanismFor(name, mechanism)
  if ('errorCode' in known) return known
  const unacceptable = (message: string): ApiError =>
    apiError(ErrorCode.UNACCEPTABLE_CREDENTIAL, message)
  if (iterations < MIN_SCRAM_ITERATIONS) return unacceptable('Too few iterations')
  if (iterations > MAX_SCRAM_ITERATIONS) return unacceptable('Too many iterations')
  if (saltedPassword.length === 0) return unacceptable('Salted password must not be empty')
  const keys = scramKeysOf(known, saltedPassword)
  return metadataRecord('UserScramCredentialRecord', { name, mechanism, iterations, salt, ...keys })
}

function mechanismFor(user: string, code: number): ScramMechanism | ApiError {
  if (user === '') return apiError(ErrorCode.UNACCEPTABLE_CREDENTIAL, 'Username must not be empty')
  const found = SCRAM_MECHANISMS.find((mechanism) => mechanism.code === code)
  return found ?? apiError(ErrorCode.UNSUPPORTED_SASL_MECHANISM, 'Unknown SCRAM mechanism')
}
