// Splits a client's stream to an outside server into requests.
import { METHODS } from 'node:http'
import { ConfigError } from '../../../../src/base/errors.ts'
import { HttpRequests, HttpResponses } from './http.ts'
import {
  REAL_TIME_ADVICE,
  unsupported,
  type ClientMessage,
  type RequestReader,
  type ResponseReader,
} from './messages.ts'
import { MysqlRequests } from './mysql-requests.ts'
import { MysqlResponses } from './mysql-responses.ts'
import { isPostgresStartup, PostgresRequests, PostgresResponses } from './postgres.ts'
import { RedisRequests, RedisResponses } from './redis.ts'
import { NotSimulatedError } from '../../../../src/base/not-simulated-error.ts'

export type { ClientMessage } from './messages.ts'
export type Protocol = 'postgres' | 'mysql' | 'redis' | 'http'

const READERS = {
  postgres: { Requests: PostgresRequests, Responses: PostgresResponses },
  mysql: { Requests: MysqlRequests, Responses: MysqlResponses },
  redis: { Requests: RedisRequests, Responses: RedisResponses },
  http: { Requests: HttpRequests, Responses: HttpResponses },
} as const
const SCHEMES = new Map<string, Protocol>([
  ['postgres', 'postgres'],
  ['postgresql', 'postgres'],
  ['mysql', 'mysql'],
  ['mariadb', 'mysql'],
  ['redis', 'redis'],
  ['http', 'http'],
])
const TLS_PARAMETER =
  /[?&](?:ssl-?mode=(?:require|verify|no-verify)|ssl=(?:true|1|require|\{|%7B))/i
/** The first message of every supported protocol is at least this long. */
const SIGNATURE_BYTES = 8

export const UNKNOWN_PROTOCOL = `expected the PostgreSQL, MySQL, Redis or HTTP/1 protocol; for any other, ${REAL_TIME_ADVICE}`

/** Null for HOST:PORT. The `ConfigError` does not quote the address, which may contain a password. */
export function protocolOf(address: string): Protocol | null {
  const scheme = /^(?:jdbc:)?([\w+.-]+):(?!\d)/i.exec(address)?.[1]?.toLowerCase()
  if (scheme === undefined) return null

  const protocol = SCHEMES.get(scheme)
  if (
    scheme === 'https' ||
    scheme === 'rediss' ||
    (protocol !== 'http' && TLS_PARAMETER.test(address))
  ) {
    throw new ConfigError(unsupported('TLS').message)
  }
  if (protocol === undefined) {
    throw new ConfigError(
      `a simulation can reach postgres, mysql, redis and http URLs, but not "${scheme}"; ${REAL_TIME_ADVICE}`,
    )
  }
  return protocol
}

export class ProtocolSplitter {
  /** Null until it is recognised. */
  protocol: Protocol | null
  /** Why the stream cannot be decoded. Its bytes then pass through without requests. */
  error: Error | null = null
  #reader: RequestReader | null = null
  #unread: Buffer = Buffer.alloc(0)

  constructor(protocol: Protocol | null) {
    this.protocol = protocol
  }

  /** Keeps an incomplete message for the next call. Never throws, because it runs in the service's write. */
  push(bytes: Buffer): readonly ClientMessage[] {
    this.#unread = Buffer.concat([this.#unread, bytes])

    const messages: ClientMessage[] = []
    while (this.#unread.length > 0) {
      const message = this.#read(this.#unread)
      if (message === null) break
      messages.push(message)
      this.#unread = this.#unread.subarray(message.bytes.length)
    }
    return messages
  }

  #read(bytes: Buffer): ClientMessage | null {
    if (this.error !== null) return { bytes, request: null }

    if (this.#reader === null) {
      if (bytes.length < SIGNATURE_BYTES) return null
      const found = recognise(bytes)
      if (found === null) return this.#reject(bytes, new NotSimulatedError(UNKNOWN_PROTOCOL))
      if (found === 'tls') return this.#reject(bytes, unsupported('TLS'))

      this.protocol ??= found
      if (found !== this.protocol) {
        return this.#reject(
          bytes,
          new Error(
            `expected the ${this.protocol} protocol, but the service uses ${found}; check the URL`,
          ),
        )
      }
      this.#reader = new READERS[found].Requests()
    }

    try {
      return this.#reader.read(bytes)
    } catch (cause) {
      return this.#reject(
        bytes,
        Object.assign(
          new NotSimulatedError(
            `cannot decode the service's ${this.protocol} request; ${REAL_TIME_ADVICE}`,
          ),
          { cause },
        ),
      )
    }
  }

  #reject(bytes: Buffer, error: Error): ClientMessage {
    this.error = error
    return { bytes, request: null }
  }
}

/** For one connection. Without a protocol, it is recognised from the first bytes. */
export function createSplitter(protocol: Protocol | null): ProtocolSplitter {
  return new ProtocolSplitter(protocol)
}

export function createResponseReader(protocol: Protocol): ResponseReader {
  return new READERS[protocol].Responses()
}

function recognise(bytes: Buffer): Protocol | 'tls' | null {
  if (isPostgresStartup(bytes)) return 'postgres'
  // A short packet with the sequence number 1 is the response to MySQL's greeting.
  if (bytes[2] === 0 && bytes[3] === 1) return 'mysql'
  if (bytes[0] === 0x16 && bytes[1] === 3) return 'tls'

  const text = bytes.toString('latin1', 0, SIGNATURE_BYTES)
  if (/^\*\d+\r/.test(text)) return 'redis'
  return METHODS.some((method) => text.startsWith(`${method} `.slice(0, SIGNATURE_BYTES)))
    ? 'http'
    : null
}
