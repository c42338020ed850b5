/**
 * Clusters of Kafka brokers in this process, for tests.
 *
 * @module kafkette
 */
export { startCluster } from './fixture/start-cluster.ts'
export { faults, type FaultScope } from './fixture/faults/fault-builders.ts'
export type { Cluster } from './fixture/cluster.ts'
export type { ClusterSnapshot } from './fixture/cluster-snapshot.ts'
export type { Broker, CompactionSummary } from './fixture/brokers/broker-handle.ts'
export type { ConnectOptions } from './fixture/connect/connect-options.ts'
export type {
  ConnectorSettings,
  ConnectorStatus,
  ConnectWorkers,
} from './fixture/connect/connect-workers.ts'
export type { ConnectWorker, Metric } from './fixture/connect/connect-worker.ts'
export type {
  CheckOptions,
  ExactlyOnceOptions,
  NoDuplicatesOptions,
  OrderOptions,
  RecordId,
  RetryCheckOptions,
} from './fixture/check/check-options.ts'
export type { Checks } from './fixture/check/checks.ts'
export type { LeakAction, LeakReport } from './fixture/leaks.ts'
export type { DiskFault, DiskFaultOptions } from './fixture/faults/disk-fault.ts'
export type { ControlOptions, ControlServer } from './fixture/control/server.ts'
export type { Cut, CutEnd, CutOptions } from './fixture/faults/cut.ts'
export type { Fault } from './fixture/faults/fault.ts'
export type { FaultOptions } from './fixture/faults/fault-options.ts'
export type { EventFilter } from './fixture/watch/event-log.ts'
export type {
  ArrivedRequest,
  RequestFilter,
  SeenRequest,
  SeenTopic,
} from './fixture/watch/request-log.ts'
export type { AdvanceOptions, ClockJump, ClusterClock } from './fixture/cluster-clock.ts'
export type {
  ClockKind,
  Isolation,
  StartClusterOptions,
  Storage,
} from './fixture/cluster-options.ts'
export type { LogFormat, LogLevel } from './fixture/logging/log-options.ts'
export type { TimeSpan } from './fixture/time-span.ts'
export type { ClientConfigs, ClientName } from './fixture/client/client-config.ts'
export type { SecurityOptions } from './fixture/security/security-options.ts'
export type { ClusterAdmin } from './fixture/client/lazy-client.ts'
export type { ReadOptions } from './fixture/client/record-reader.ts'
export type {
  ReadRecord,
  RecordsToProduce,
  RecordToProduce,
  RecordValue,
} from './fixture/client/text-record.ts'
export type { TopicOptions, TopicsOption } from './fixture/client/topic-options.ts'
export type { Waits, WaitOptions } from './fixture/waits/waits.ts'
export type { EventField, NodeEvent } from './ports/events.ts'
export {
  ConfigError,
  ConnectionError,
  CorruptionError,
  DiskError,
  KafketteError,
  TimeoutError,
  WireError,
} from './base/errors.ts'
