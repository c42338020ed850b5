import { ConfigError } from '../../base/errors.ts'
import type { JaasEntry } from '../../base/jaas-config.ts'
import { ErrorCode } from '../../wire/error-codes.ts'
import type { ClientPorts } from '../client-ports.ts'
import { KafkaError } from '../kafka-error.ts'

export type LoginPorts = Omit<ClientPorts, 'events'>

/** The client's side of one SASL exchange. */
export interface SaslClient {
  readonly initialResponse: Buffer
  /**
   * Returns the response to the server's challenge, or null if the exchange is complete. Throws
   * `KafkaError` if the challenge is invalid.
   */
  readonly respond: (challenge: Buffer) => Buffer | null
}

/** A SASL mechanism with its credentials, shared by all connections of a client. */
export interface SaslMechanism {
  readonly name: string
  /** Starts an exchange. `done` may be called synchronously. */
  readonly start: (done: (client: SaslClient | Error) => void) => void
}

export interface Credentials {
  readonly username: string
  readonly password: string
}

/** Reads the options of PlainLoginModule and ScramLoginModule. Throws `ConfigError`. */
export function credentialsOf(setting: string, { options }: JaasEntry): Credentials {
  const username = options.get('username') ?? ''
  const password = options.get('password') ?? ''
  if (username !== '' && password !== '') return { username, password }
  throw new ConfigError(`${setting} must have the options username="..." and password="..."`)
}

/** PLAIN (RFC 4616), without an authorization ID. */
export function plainMechanism({ username, password }: Credentials): SaslMechanism {
  const initialResponse = Buffer.from(`\0${username}\0${password}`)
  return { name: 'PLAIN', start: (done) => done({ initialResponse, respond: () => null }) }
}

export function saslFailure(message: string): KafkaError {
  return new KafkaError(ErrorCode.SASL_AUTHENTICATION_FAILED, message)
}
