import type * as Sdk from '@aws-sdk/client-s3'
import { isError, messageOf } from '../../src/base/errors.ts'
import { hasDriverCode, isSocketFailure, isUnknownHost } from '../common/driver-errors.ts'

const RETRIABLE_NAMES = new Set([
  'ConditionalRequestConflict',
  'InternalError',
  'NoSuchUpload',
  'RequestTimeout',
  'RequestTimeTooSkewed',
  'SlowDown',
  'TimeoutError',
])
const CREDENTIALS = 'Check aws.access.key.id and aws.secret.access.key.'
const ADVICE = new Map([
  ['NoSuchBucket', 'Create it, or change s3.bucket.name.'],
  ['InvalidAccessKeyId', CREDENTIALS],
  ['SignatureDoesNotMatch', CREDENTIALS],
  ['CredentialsProviderError', CREDENTIALS],
  ['NoSuchKey', 'Remove the bucket name from store.url.'],
  ['PermanentRedirect', 'Check s3.region.'],
  ['AuthorizationHeaderMalformed', 'Check s3.region.'],
])

/** The reason for a failed request in one sentence, followed by any advice. */
export function explain(error: unknown): string {
  if (hasDriverCode(error, 'EPROTO')) return 'The TLS handshake failed. Check store.url.'
  const name = nameOf(error)
  const status = statusOf(error)
  if (status > 0 && name === 'Error' && !isSocketFailure(error)) {
    const advice = isRetriable(error) ? '' : ' Check store.url.'
    return `The response has status ${status} and is not from the S3 API.${advice}`
  }
  const reason = `${name === 'Error' ? '' : `${name}: `}${messageOf(error).replace(/\.$/, '')}`
  return `${reason}. ${ADVICE.get(name) ?? ''}`.trim()
}

export function isRetriable(error: unknown): boolean {
  const status = statusOf(error)
  if (status === 429 || (status >= 500 && status !== 501)) return true
  return RETRIABLE_NAMES.has(nameOf(error)) || isSocketFailure(error) || isUnknownHost(error)
}

export function nameOf(error: unknown): string {
  return isError(error) ? error.name : 'Error'
}

/** Returns 0 if there was no response. */
export function statusOf(error: unknown): number {
  return (error as Partial<Sdk.S3ServiceException> | null)?.$metadata?.httpStatusCode ?? 0
}
