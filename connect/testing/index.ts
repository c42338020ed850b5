/**
 * Runs connectors in tests, without a broker.
 *
 * @module kafkette/connect/testing
 */
export {
  startConnector,
  TestConnector,
  type SentRecord,
  type TestConnectorOptions,
  type WrittenRecord,
} from './test-connector.ts'
export type { Plain, TestSettings } from './plain-data.ts'
