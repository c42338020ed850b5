// The causes of a failed test. Only a failure loads them.
export {
  eventsOf,
  type Activity,
  type ClusterView,
  type ConnectorView,
  type EarlierTests,
  type FixtureCall,
  type KnownRecord,
  type Period,
  type Write,
} from './activity.ts'
export { chooseCause, findCauses } from './choose-cause.ts'
export { findConsumers } from './consumers.ts'
export { clip } from './phrases.ts'
export {
  describeNothing,
  isIdle,
  listObservations,
  summarize,
  type SummarySection,
} from './summary.ts'
export { findOlderRecords, findWrites, isAborted } from './writes.ts'
