import type { MongoClient, MongoClientOptions } from 'mongodb'
import { ConnectError } from '../../connect/api/index.ts'
import { setTimeout } from '../../src/real/system-timers.ts'
import { keyStoreOptions, trustStoreOptions } from '../databases/key-store-options.ts'
import { createMongoClient, type MongoConnection } from '../databases/mongodb.ts'
import type { ConnectionValues } from './shared-settings.ts'

/** Closing sends commands, which wait for the server selection timeout during an outage. */
const CLOSE_TIMEOUT_MS = 1000

/** Owns a task's client, which a stop or a kill may close at any time. */
export class TaskConnection {
  #client: MongoClient | null = null
  #closing: Promise<void> | null = null

  get isClosed(): boolean {
    return this.#closing !== null
  }

  /** `user` names the connector in the error for a missing driver. */
  async open(user: string, values: ConnectionValues): Promise<MongoConnection> {
    const connection = await createMongoClient(user, values['connection.uri'], optionsOf(values))
    if (this.isClosed) throw new ConnectError('The task was stopped while it started')
    this.#client = connection.client
    return connection
  }

  /** Interrupts the commands that are running. */
  close(): Promise<void> {
    return (this.#closing ??= Promise.race([
      this.#client?.close().catch(() => undefined),
      new Promise<void>((resolve) => void setTimeout(resolve, CLOSE_TIMEOUT_MS).unref()),
    ]))
  }

  closeAfter(delayMs: number): void {
    setTimeout(() => void this.close(), delayMs).unref()
  }
}

function optionsOf(values: ConnectionValues): MongoClientOptions {
  const serverApi = {
    version: '1',
    strict: values['server.api.strict'],
    deprecationErrors: values['server.api.deprecation.errors'],
  } as const
  const [keys, trusted] = ['connection.ssl.keystore', 'connection.ssl.truststore'] as const
  return {
    ...(values['server.api.version'] === '' ? {} : { serverApi }),
    ...keyStoreOptions(keys, values[keys], values[`${keys}Password`]),
    ...trustStoreOptions(trusted, values[trusted], values[`${trusted}Password`]),
  }
}
