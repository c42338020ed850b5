import { createHash } from 'node:crypto'
import { exponentialBackoffMs } from '../../src/base/backoff.ts'
import type * as Sdk from '@aws-sdk/client-s3'
import { ConnectError, RetriableConnectError, type TaskContext } from '../../connect/api/index.ts'
import { clearTimeout, setTimeout } from '../../src/real/system-timers.ts'
import { loadDriver } from '../common/drivers.ts'
import { isUnknownHost } from '../common/driver-errors.ts'
import type { Bucket, ObjectMetadata, NewObject } from './bucket.ts'
import { accessOf } from './s3-access.ts'
import { explain, isRetriable, nameOf, statusOf } from './s3-errors.ts'
import type { S3Values } from './s3-settings.ts'

const REQUEST_TIMEOUT_MS = 30_000
/** An upload's timeout grows with its size, at this rate. */
const MIN_BYTES_PER_MS = 100
const MAX_BACKOFF_MS = 20_000
const MAX_PARTS = 10_000
const NO_CONDITIONAL_WRITES =
  'If the server does not support If-None-Match, set enable.conditional.writes=false.'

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
    this.#client = new sdk.S3({
      region: values['s3.region'],
      ...accessOf(values, context, process.env),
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
      if (nameOf(error) === 'AccessDenied') return
      const failure = this.#describe('access', error)
      throw isUnknownHost(error) ? new ConnectError(failure.message) : failure
    }
  }

  async readMetadata(key: string, signal: AbortSignal): Promise<ObjectMetadata | null> {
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
      const mayLackConditions = object.keepsExisting && nameOf(error) === 'NotImplemented'
      const advice = mayLackConditions ? NO_CONDITIONAL_WRITES : ''
      const failure = this.#describe(`write ${object.key} to`, error, advice)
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
      await this.#context.sleep(exponentialBackoffMs(attempt, backoffMs, MAX_BACKOFF_MS))
    }
  }

  /** The result has no `cause`, because the SDK's errors can include the signed request. */
  #describe(action: string, error: unknown, advice = ''): ConnectError {
    const message = `Cannot ${action} S3 bucket "${this.#name}": ${explain(error)} ${advice}`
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

function md5(data: Buffer): string {
  return createHash('md5').update(data).digest('base64')
}
