import { createHash } from 'node:crypto'
import type * as Sdk from '@aws-sdk/client-s3'
import { ConnectError, RetriableConnectError } from '../../connect/api/errors.ts'
import type { TaskContext } from '../../connect/api/plugin-types.ts'
import { isError, messageOf } from '../../src/base/errors.ts'
import { clearTimeout, setTimeout } from '../../src/real/system-timers.ts'
import { isSocketFailure } from '../common/driver-errors.ts'
import { loadDriver } from '../common/drivers.ts'
import type { Bucket, Metadata, NewObject } from './bucket.ts'
import type { S3Values } from './s3-settings.ts'

const REQUEST_TIMEOUT_MS = 30_000
/** An upload's timeout grows with its size, at this rate. */
const MIN_BYTES_PER_MS = 100
const MAX_BACKOFF_MS = 20_000
const MAX_PARTS = 10_000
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
  ['PermanentRedirect', 'Check s3.region.'],
  ['AuthorizationHeaderMalformed', 'Check s3.region.'],
])

type Send<Result> = (options: { readonly abortSignal: AbortSignal }) => Promise<Result>
type Encryption = Pick<
  Sdk.PutObjectCommandInput,
  'SSECustomerAlgorithm' | 'SSECustomerKey' | 'SSECustomerKeyMD5'
>

export async function openBucket(values: S3Values, context: TaskContext): Promise<Bucket> {
  const sdk = await loadDriver<typeof Sdk>('The S3 sink', '@aws-sdk/client-s3')
  return new S3Bucket(sdk, values, context)
}

class S3Bucket implements Bucket {
  readonly #client: Sdk.S3
  readonly #values: S3Values
  readonly #context: TaskContext
  readonly #name: string
  readonly #customerKey: Encryption

  constructor(sdk: typeof Sdk, values: S3Values, context: TaskContext) {
    const accessKeyId = values['aws.access.key.id']
    const secretAccessKey = values['aws.secret.access.key'] ?? ''
    const endpoint = values['store.url'] ?? ''
    this.#client = new sdk.S3({
      region: values['s3.region'],
      ...(endpoint === '' ? {} : { endpoint }),
      ...(accessKeyId === '' ? {} : { credentials: { accessKeyId, secretAccessKey } }),
      forcePathStyle: values['s3.path.style.access.enabled'],
      useAccelerateEndpoint: values['s3.wan.mode'],
      // The mode "auto" would query the instance metadata service.
      defaultsMode: 'legacy',
      // The SDK's backoff cannot be aborted, and it would use a test's fake timers.
      maxAttempts: 1,
      expectContinueHeader: false,
      // Many S3-compatible servers reject the newer checksum headers.
      requestChecksumCalculation: 'WHEN_REQUIRED',
      responseChecksumValidation: 'WHEN_REQUIRED',
    })
    this.#values = values
    this.#context = context
    this.#name = values['s3.bucket.name']
    const key = values['s3.sse.customer.key'] ?? ''
    const digest = md5(Buffer.from(key, 'base64'))
    this.#customerKey =
      key === ''
        ? {}
        : { SSECustomerAlgorithm: 'AES256', SSECustomerKey: key, SSECustomerKeyMD5: digest }
  }

  /** Lists objects because, unlike a HEAD request, that has a response body with an error code. */
  async check(signal: AbortSignal): Promise<void> {
    const request = { Bucket: this.#name, MaxKeys: 1 }
    try {
      await this.#send(signal, 0, (options) => this.#client.listObjectsV2(request, options))
    } catch (error) {
      // The credentials are valid, and may still be allowed to write.
      if (nameOf(error) !== 'AccessDenied') throw this.#describe('access', error)
    }
  }

  async readMetadata(key: string, signal: AbortSignal): Promise<Metadata | null> {
    const request = { Bucket: this.#name, Key: key, ...this.#customerKey }
    try {
      const head = await this.#send(signal, 0, (options) =>
        this.#client.headObject(request, options),
      )
      return head.Metadata ?? {}
    } catch (error) {
      if (statusOf(error) === 404 || statusOf(error) === 403) return null
      throw this.#describe(`read ${key} in`, error)
    }
  }

  async put(object: NewObject, signal: AbortSignal): Promise<boolean> {
    try {
      await this.#upload(object, signal)
      return true
    } catch (error) {
      if (object.keepsExisting && nameOf(error) === 'PreconditionFailed') return false
      const failure = this.#describe(`write ${object.key} to`, error)
      const mayDropTags =
        object.tags !== undefined &&
        this.#values['s3.object.behavior.on.tagging.error'].toLowerCase() === 'ignore'
      if (!mayDropTags || failure instanceof RetriableConnectError || signal.aborted) throw failure
      const isStored = await this.put({ ...object, tags: undefined }, signal)
      this.#context.warn(`Stored an object without its tags. ${failure.message}`)
      return isStored
    }
  }

  close(): void {
    this.#client.destroy()
  }

  async #upload(object: NewObject, signal: AbortSignal): Promise<void> {
    const { data, keepsExisting } = object
    const partBytes = Math.max(this.#values['s3.part.size'], Math.ceil(data.bytes / MAX_PARTS))
    const attributes = this.#attributesOf(object)
    const condition = keepsExisting ? { IfNoneMatch: '*' } : {}
    if (data.bytes <= partBytes) {
      for await (const body of data.parts(partBytes)) {
        const request = { ...attributes, ...condition, ...this.#bodyOf(body) }
        await this.#send(signal, body.length, (options) => this.#client.putObject(request, options))
      }
      return
    }
    const { UploadId } = await this.#send(signal, 0, (options) =>
      this.#client.createMultipartUpload(attributes, options),
    )
    const upload = { Bucket: this.#name, Key: object.key, UploadId, ...this.#customerKey }
    try {
      const Parts: Sdk.CompletedPart[] = []
      for await (const body of data.parts(partBytes)) {
        const PartNumber = Parts.length + 1
        const request = { ...upload, PartNumber, ...this.#bodyOf(body) }
        const { ETag } = await this.#send(signal, body.length, (options) =>
          this.#client.uploadPart(request, options),
        )
        Parts.push({ PartNumber, ETag })
      }
      const request = { ...upload, ...condition, MultipartUpload: { Parts } }
      await this.#send(signal, partBytes, (options) =>
        this.#client.completeMultipartUpload(request, options),
      )
    } catch (error) {
      const abort: Send<unknown> = (options) => this.#client.abortMultipartUpload(upload, options)
      await sendOnce(signal, 0, abort).catch(() => undefined)
      throw error
    }
  }

  #attributesOf({ key, metadata, tags }: NewObject): Sdk.CreateMultipartUploadCommandInput {
    const { 's3.ssea.name': algorithm, 's3.sse.kms.key.id': kmsKey } = this.#values
    const usesServerKey = algorithm !== '' && this.#customerKey.SSECustomerKey === undefined
    return {
      Bucket: this.#name,
      Key: key,
      Metadata: metadata,
      Tagging: tags && [...tags].map((tag) => tag.map(encodeURIComponent).join('=')).join('&'),
      ACL: (this.#values['s3.acl.canned'] ?? undefined) as Sdk.ObjectCannedACL | undefined,
      ServerSideEncryption: usesServerKey ? (algorithm as Sdk.ServerSideEncryption) : undefined,
      SSEKMSKeyId: kmsKey === '' ? undefined : kmsKey,
      ...this.#customerKey,
    }
  }

  #bodyOf(body: Buffer): { readonly Body: Buffer; readonly ContentMD5: string | undefined } {
    return { Body: body, ContentMD5: this.#values['s3.send.digest'] ? md5(body) : undefined }
  }

  async #send<Result>(signal: AbortSignal, bytes: number, send: Send<Result>): Promise<Result> {
    const { 's3.part.retries': retries, 's3.retry.backoff.ms': backoffMs } = this.#values
    for (let attempt = 0; ; attempt++) {
      try {
        return await sendOnce(signal, bytes, send)
      } catch (error) {
        const isStopping = signal.aborted || this.#context.signal.aborted
        if (attempt >= retries || isStopping || !isRetriable(error)) throw error
      }
      await this.#context.sleep(Math.min(backoffMs * 2 ** Math.min(attempt, 20), MAX_BACKOFF_MS))
    }
  }

  /** Has no `cause`, because the SDK's errors can include the signed request. */
  #describe(action: string, error: unknown): ConnectError {
    const name = nameOf(error)
    const reason = `${name === 'Error' ? '' : `${name}: `}${messageOf(error).replace(/\.$/, '')}`
    const message = `Cannot ${action} S3 bucket "${this.#name}": ${reason}. ${ADVICE.get(name) ?? ''}`
    return new (isRetriable(error) ? RetriableConnectError : ConnectError)(message.trim())
  }
}

async function sendOnce<Result>(
  signal: AbortSignal,
  bytes: number,
  send: Send<Result>,
): Promise<Result> {
  signal.throwIfAborted()
  const timeoutMs = REQUEST_TIMEOUT_MS + Math.ceil(bytes / MIN_BYTES_PER_MS)
  const request = new AbortController()
  const abort = (): void => request.abort()
  const timer = setTimeout(abort, timeoutMs).unref()
  signal.addEventListener('abort', abort)
  try {
    return await send({ abortSignal: request.signal })
  } catch (error) {
    if (signal.aborted || !request.signal.aborted) throw error
    throw Object.assign(new Error(`No response in ${timeoutMs} ms`), { name: 'TimeoutError' })
  } finally {
    clearTimeout(timer)
    signal.removeEventListener('abort', abort)
  }
}

function isRetriable(error: unknown): boolean {
  const status = statusOf(error)
  if (status === 429 || (status >= 500 && status !== 501)) return true
  return RETRIABLE_NAMES.has(nameOf(error)) || isSocketFailure(error)
}

function nameOf(error: unknown): string {
  return isError(error) ? error.name : 'Error'
}

/** Returns 0 if there was no response. */
function statusOf(error: unknown): number {
  return (error as Partial<Sdk.S3ServiceException> | null)?.$metadata?.httpStatusCode ?? 0
}

function md5(data: Buffer): string {
  return createHash('md5').update(data).digest('base64')
}
