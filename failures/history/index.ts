// The facts, their interpreter and the logs of a cluster. Every cluster loads this file, so it must
// not export a value from journal/ or messages/.
export {
  withoutBytes,
  type Fact,
  type InterpretedRequest,
  type NodeFact,
  type Rejected,
  type RequestFact,
  type ResponseFact,
  type RequestSender,
  type Sent,
  type SentBatch,
} from './facts.ts'
export { interpretAppend, interpretEvent } from './interpreter/nodes.ts'
export { canName, idsOf, type RequestSubject } from './interpreter/request-subjects.ts'
export { interpretRequest } from './interpreter/requests.ts'
export { interpretResponse } from './interpreter/responses.ts'
export type { LoggedRead } from './logs/consumer-log.ts'
export type { Outage } from './logs/outage-log.ts'
export { connectionKey, type KnownAssignment, type Position } from './logs/position-log.ts'
export {
  BATCHES_WITH_CONTENT,
  MAX_BATCHES,
  MAX_RECORDS,
  transactionOf,
  type Attempt,
  type BatchResult,
  type ProduceProgress,
  type RecordedProduce,
} from './logs/produce-log.ts'
export {
  isClient,
  KEPT_PER_API,
  mismatch,
  OWN_CLIENT_ID,
  type ArrivedRequest,
  type RecordedRequest,
  type RecordedTopic,
  type RequestFilter,
} from './logs/request-log.ts'
export {
  decompressBatch,
  isIntact,
  readBatches,
  readSegmentBackwards,
  recordsOf,
  type ParsedBatch,
  type BatchRecord,
  type ReadSegment,
} from './records/batches.ts'
export { measureFetched } from './records/fetched-span.ts'
export { decodeSent, digestSent, readSentBatch } from './records/sent-batch.ts'
export {
  TrafficHistory,
  type RegistryRequest,
  type ResetOffsets,
  type TrafficNote,
  type WriteRun,
} from './traffic-history.ts'
