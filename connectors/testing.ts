/**
 * Runs connectors in tests, without a broker.
 *
 * @module kafkette/connect/testing
 */
import {
  TestConnector as BareConnector,
  type TestConnectorOptions,
} from '../connect/testing/index.ts'
import { bundledPlugins } from './index.ts'

export type {
  Plain,
  SentRecord,
  TestConnectorOptions,
  TestSettings,
  WrittenRecord,
} from '../connect/testing/index.ts'

/**
 * Runs a connector and its tasks on a real worker, with an in-memory Kafka and a virtual clock.
 * Methods that wait advance the clock. They reject with `ConnectError` if the connector or a task
 * fails, or after 60 seconds of virtual time. While a call into a plugin is pending, that time
 * passes at the real rate, unless the task is in `context.sleep`.
 */
export class TestConnector extends BareConnector {
  /** Prefer `startConnector`. Throws `ConfigError` if the settings are invalid. */
  constructor(options: TestConnectorOptions) {
    super({ ...options, plugins: [...bundledPlugins, ...(options.plugins ?? [])] })
  }
}

/**
 * Starts a connector for a test and resolves when all its tasks are running. Rejects with
 * `ConfigError` if the settings are invalid, or with `ConnectError` if it fails to start.
 */
export async function startConnector(options: TestConnectorOptions): Promise<TestConnector> {
  const connector = new TestConnector(options)
  try {
    await connector.start()
    return connector
  } catch (error) {
    connector.kill()
    throw error
  }
}
