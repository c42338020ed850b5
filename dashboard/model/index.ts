// The data that the servers and the pages share.
export {
  RESET_TARGETS,
  type ConnectorCheck,
  type EmptiedTopic,
  type OffsetChange,
  type PluginSetting,
} from './admin.ts'
export type { ApplicationMap, ApplicationFlow, GrowingLag, MappedConnector } from './application.ts'
export { isTaught, type Concept } from './concepts.ts'
export type { Exhibit, SchemasState, SerializedRecord } from './exhibit.ts'
export type { FeedItem } from './feed-item.ts'
export {
  applyPatch,
  diffFrames,
  EMPTY_FRAME,
  reuseUnchanged,
  type FramePatch,
} from './frame-patch.ts'
export {
  hasRecords,
  type FaultState,
  type Frame,
  type LogCell,
  type LogState,
  type LogTail,
  topicOf,
  type NodeState,
  type FramePartition,
  type ProcessState,
  type WorkerState,
} from './frame.ts'
export type { IncidentKind, IncidentState } from './incident.ts'
export type { PathEnd, RecordPath } from './record-path.ts'
export { findEnvelopePayload, findMember, isJsonContainer, membersOf } from './json-outline.ts'
export { CUT_PEERS, MACHINE_ACTIONS, type MachineAction } from './machine-actions.ts'
export type { MirrorRow, MirrorSide, MirrorState, RecordPlace } from './mirror-state.ts'
export {
  NO_RUN,
  PLAYGROUND_PATH,
  WORKER_SCRIPT_ID,
  type Features,
  type PageData,
  type StreamMessage,
} from './page-data.ts'
export { parseCondition, type Condition } from './parse-condition.ts'
export { matchCondition, type PartText } from './match-condition.ts'
export { hasExited } from './process-state.ts'
export { MAX_COUNTED_RECORDS, type GroupCounts, type RecordCounts } from './record-counts.ts'
export { compileSearch, findMatch, MAX_SEARCH_LENGTH } from './record-search.ts'
export type { RecordedOutcome, Recording } from './recording.ts'
export {
  PAGE_RECORDS,
  type FullRecord,
  type Payload,
  type PayloadInput,
  type Preview,
  type RecordMatch,
  type RecordPage,
  type RecordQuery,
  type RecordRow,
} from './records.ts'
export { failuresOf, isPolling, isRoutineError, matchesQuery } from './request-filter.ts'
export type {
  ConfigRow,
  ConnectorRow,
  GroupDetail,
  InstanceRow,
  LagStatusRow,
  MemberRow,
  RequestPage,
  RequestRow,
  SampleClientRow,
  SubjectDetail,
} from './responses.ts'
export { recordAt, type TracedRecord } from './trace.ts'
export type { CountedWindow, WindowRun } from './windows-state.ts'
