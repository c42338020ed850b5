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
   * Passes on the response to the server's challenge, null if the exchange is complete, or an error
   * if the challenge is invalid. `done` may be called synchronously.
   */
  readonly respond: (challenge: Buffer, done: (response: Buffer | Error | null) => void) => void
}

/** A SASL mechanism with its credentials, shared by all connections of a client. */
export interface SaslMechanism {
  readonly name: string
  /** Starts an exchange with the broker on `host`. `done` may be called synchronously. */
  readonly start: (host: string, done: (client: SaslClient | Error) => void) => void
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
  const client: SaslClient = { initialResponse, respond: (_challenge, done) => done(null) }
  return { name: 'PLAIN', start: (_host, done) => done(client) }
}

export function saslFailure(message: string): KafkaError {
  return new KafkaError(ErrorCode.SASL_AUTHENTICATION_FAILED, message)
}
