import { userInfo } from 'node:os'
import { tryParseJson } from '../../src/base/lenient-json.ts'
import { ConnectError, RetriableConnectError } from '../../connect/api/index.ts'
import { messageOf, TimeoutError } from '../../src/base/errors.ts'
import { exchange } from '../../src/real/http-exchange.ts'
import { isSocketFailure, isUnknownHost } from '../common/driver-errors.ts'
import type { SpooledFile } from '../storage/spool.ts'
import type { DirectoryEntry, FileSystem } from './file-system.ts'
import type { HdfsAddress } from './hdfs-address.ts'

const REQUEST_TIMEOUT_MS = 60_000
/** A larger file is completed by APPEND requests. */
const PART_BYTES = 16 * 1024 * 1024
const NOT_FOUND = 'FileNotFoundException'
/** Confluent's sink retries every HDFS error. These are the ones that waiting does not fix. */
const FATAL_EXCEPTIONS = new Set([
  'AccessControlException',
  'AuthorizationException',
  'SecurityException',
  'FileAlreadyExistsException',
  'IllegalArgumentException',
  'InvalidPathException',
  'ParentNotDirectoryException',
  'PathComponentTooLongException',
  'UnsupportedOperationException',
])

type Response = Awaited<ReturnType<typeof exchange>>

interface Operation {
  readonly method: string
  readonly op: string
  readonly path: string
  readonly query?: Readonly<Record<string, string>>
  /** Whether a missing file is a result rather than an error. */
  readonly mayBeMissing?: boolean
}

interface ResponseBody {
  readonly boolean?: boolean
  readonly FileStatus?: { readonly length?: number }
  readonly FileStatuses?: { readonly FileStatus?: readonly { pathSuffix: string; type: string }[] }
  readonly RemoteException?: { readonly exception?: string; readonly message?: string }
}

/** A client of the WebHDFS REST API, with simple authentication. */
export class WebHdfs implements FileSystem {
  readonly #address: HdfsAddress
  readonly #nameNode: URL
  readonly #signal: AbortSignal
  readonly #user = findUserName()

  constructor(address: HdfsAddress, signal: AbortSignal) {
    this.#address = address
    this.#nameNode = new URL(address.origin)
    this.#signal = signal
  }

  async check(): Promise<void> {
    try {
      await this.#call({ method: 'GET', op: 'GETFILESTATUS', path: '', mayBeMissing: true })
    } catch (error) {
      if (!isUnknownHost(error)) throw error
      throw new ConnectError(
        `${messageOf(error)}. The URL must name a NameNode, not a nameservice.`,
      )
    }
  }

  async list(path: string): Promise<readonly DirectoryEntry[]> {
    const operation = { method: 'GET', op: 'LISTSTATUS', path, mayBeMissing: true }
    const response = await this.#call(operation)
    if (response === null) return []
    const entries = parseBody(response).FileStatuses?.FileStatus
    if (entries === undefined) throw this.#describe(operation, response)
    return entries.map(({ pathSuffix, type }) => ({
      name: pathSuffix,
      isDirectory: type === 'DIRECTORY',
    }))
  }

  async makeDirectory(path: string): Promise<void> {
    await this.#call({ method: 'PUT', op: 'MKDIRS', path })
  }

  async write(path: string, data: SpooledFile): Promise<void> {
    let operation: Operation = { method: 'PUT', op: 'CREATE', path, query: { overwrite: 'true' } }
    for await (const part of data.parts(PART_BYTES)) {
      await this.#upload(operation, part)
      operation = { method: 'POST', op: 'APPEND', path }
    }
    // The HTTP client may repeat a request, which would append a part twice.
    if (data.bytes > PART_BYTES) await this.#checkLength(path, data.bytes)
  }

  async rename(path: string, target: string): Promise<boolean> {
    // With options, a failed rename reports its reason instead of returning false.
    const query = { destination: this.#absolute(target), renameoptions: 'OVERWRITE' }
    const operation = { method: 'PUT', op: 'RENAME', path, query, mayBeMissing: true }
    const response = await this.#call(operation)
    return response !== null && parseBody(response).boolean !== false
  }

  async remove(path: string): Promise<void> {
    await this.#call({ method: 'DELETE', op: 'DELETE', path, query: { recursive: 'true' } })
  }

  /** The NameNode redirects to a DataNode, which receives the data. */
  async #upload(operation: Operation, body: Buffer): Promise<void> {
    const redirect = await this.#send(this.#nameNode, operation.method, this.#urlPathOf(operation))
    const location = redirect.status === 307 ? URL.parse(redirect.headers.location ?? '') : null
    if (location === null) throw this.#describe(operation, redirect)
    if (location.protocol !== 'https:' && location.protocol !== this.#nameNode.protocol) {
      throw new ConnectError(`HDFS redirected an upload to the insecure address ${location.origin}`)
    }
    // Hadoop does not escape every character of the path in the redirect.
    const path = this.#urlPathOf(operation).replace(/\?.*/, () => location.search)
    const response = await this.#send(new URL(location.origin), operation.method, path, body)
    if (response.status >= 300) throw this.#describe(operation, response)
  }

  async #checkLength(path: string, expected: number): Promise<void> {
    const response = await this.#call({ method: 'GET', op: 'GETFILESTATUS', path })
    if (response !== null && parseBody(response).FileStatus?.length === expected) return
    throw new RetriableConnectError(`${this.#absolute(path)} does not have the expected length`)
  }

  async #call(operation: Operation): Promise<Response | null> {
    const response = await this.#send(this.#nameNode, operation.method, this.#urlPathOf(operation))
    if (response.status === 200) return response
    const isMissing = parseBody(response).RemoteException?.exception === NOT_FOUND
    if (isMissing && operation.mayBeMissing === true) return null
    throw this.#describe(operation, response)
  }

  async #send(server: URL, method: string, path: string, body?: Buffer): Promise<Response> {
    try {
      return await exchange(
        server,
        { method, path, headers: { accept: '*/*' }, body },
        {
          server: 'WebHDFS',
          mediaType: 'application/octet-stream',
          timeoutMs: REQUEST_TIMEOUT_MS,
          signal: this.#signal,
        },
      )
    } catch (cause) {
      const isOutage =
        cause instanceof TimeoutError || isSocketFailure(cause) || isUnknownHost(cause)
      throw new (isOutage ? RetriableConnectError : ConnectError)(messageOf(cause), { cause })
    }
  }

  #absolute(path: string): string {
    return `/${`${this.#address.root}/${path}`.split('/').filter(Boolean).join('/')}`
  }

  #urlPathOf({ op, path, query }: Operation): string {
    const parameters = Object.entries({ op, 'user.name': this.#user, ...query })
    const encodedPath = this.#absolute(path).split('/').map(encodeURIComponent).join('/')
    const encoded = parameters.map(([name, value]) => `${name}=${encodeURIComponent(value)}`)
    return `/webhdfs/v1${encodedPath}?${encoded.join('&')}`
  }

  #describe({ op, path }: Operation, response: Response): ConnectError {
    const { status } = response
    const { exception, message } = parseBody(response).RemoteException ?? {}
    const failure = `WebHDFS at ${this.#nameNode.origin} rejected ${op} of ${this.#absolute(path)}`
    if (exception !== undefined) {
      const text = `${failure}: ${exception}: ${String(message).split('\n', 1)[0]}`
      return new (FATAL_EXCEPTIONS.has(exception) ? ConnectError : RetriableConnectError)(text)
    }
    if (status >= 500) return new RetriableConnectError(`${failure} with status ${status}`)
    const advice =
      status === 401
        ? 'The server requires authentication, and Kerberos is not supported.'
        : "Use webhdfs://HOST:PORT with the NameNode's HTTP port."
    return new ConnectError(`${failure} with status ${status}. ${advice}`)
  }
}

function parseBody({ text }: Response): ResponseBody {
  return tryParseJson<ResponseBody>(text) ?? {}
}

/** As in Hadoop's client. A container's user may have no name. */
export function findUserName(): string {
  try {
    return process.env['HADOOP_USER_NAME'] ?? userInfo().username
  } catch {
    return 'kafkette'
  }
}
