// `connectors/testing.ts` publishes these, with the bundled plugins added.
export {
  TestConnector,
  type SentRecord,
  type TestConnectorOptions,
  type WrittenRecord,
} from './test-connector.ts'
export type { Plain, TestSettings } from './plain-data.ts'
