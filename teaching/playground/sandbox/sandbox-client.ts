import type { ClientRole } from '../../model/sandbox.ts'
import type { ClientState } from '../../../failures/history/traffic.ts'
import {
  CLIENT_PORT,
  clientProperties,
  type Actor,
  type SimBackend,
} from '../../../scenarios/simulator/index.ts'
import { ConfigError } from '../../../src/base/errors.ts'
import type { Properties } from '../../../src/client/client-config.ts'
import { KafkaError } from '../../../src/client/kafka-error.ts'
import type { SandboxCounter } from './sandbox-counter.ts'

const REQUEST_TIMEOUT_MS = 5000

export interface ClientContext {
  readonly name: string
  readonly backend: SimBackend
  readonly counter: SandboxCounter
}

/** An application on its own machine. `stop` closes it, and the backend then removes the machine. */
export interface ClientApplication extends Actor {
  readonly role: ClientRole
  readonly error: string | null
  /** Its topic and its records, for the picture. */
  describe(): Omit<ClientState, 'process'>
  /** Throws `ConfigError` for a setting or a value that the client does not have. */
  set(name: string, value: string): void
}

export function commonProperties({ name, backend }: ClientContext): Properties {
  const brokers = backend.cluster.nodes.filter(({ isBroker }) => isBroker)
  return {
    ...clientProperties({
      clientId: name,
      bootstrap: brokers.map((broker) => ({ host: broker.name, port: CLIENT_PORT })),
      requestTimeoutMs: REQUEST_TIMEOUT_MS,
    }),
    'retry.backoff.ms': '200',
    'retry.backoff.max.ms': '1000',
  }
}

/** Ends the process in a separate event, because the caller still runs inside it. */
export function exit({ name, backend }: ClientContext): void {
  backend.world.scheduler.after(0, 'sandbox.exit', () => backend.removeClient(name))
}

/** Throws `ConfigError` unless the table has the setting and the value. */
export function assertSetting(
  table: Readonly<Record<string, readonly string[]>>,
  owner: string,
  name: string,
  value: string,
): void {
  const values = Object.hasOwn(table, name) ? table[name] : undefined
  if (values === undefined) throw new ConfigError(`${owner} has no setting "${name}"`)
  if (values.includes(value)) return
  const choices = values.map((each) => `"${each}"`).join(', ')
  throw new ConfigError(`${name} must be one of ${choices}, not "${value}"`)
}

/** The error's sentence, with Kafka's name for it. */
export function describeError(error: Error): string {
  const text = error.message.replace(/\.$/, '')
  return error instanceof KafkaError && text !== error.code ? `${text} (${error.code})` : text
}
