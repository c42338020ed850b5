// `connect/bundled/testing.ts` publishes these, with the bundled plugins added.
export {
  startConnector,
  startOrKill,
  TestConnector,
  type SentRecord,
  type TestConnectorOptions,
  type WrittenRecord,
} from './test-connector.ts'
export type { Plain, TestSettings } from './plain-data.ts'
