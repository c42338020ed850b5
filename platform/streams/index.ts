/**
 * Kafka Streams: the DSL, the Processor API, state stores and the test driver.
 *
 * @module kafkette/streams
 */
export type { KafketteErrorCode } from '../../src/base/code-table.ts'
export { RecordError, StreamsError, TopologyError } from './api/errors.ts'
export type {
  DeadLetterRecord,
  ExceptionHandler,
  ExceptionHandlerResponse,
  ExceptionHandlerResult,
  ExceptionHandlers,
  FailedRecord,
  RecordErrorCode,
  SkippedRecord,
} from './api/errors.ts'
export type {
  AsyncCallContext,
  Cancellable,
  Processor,
  ProcessorContext,
  ProcessorSupplier,
  PunctuationType,
  Punctuator,
  StreamPartitioner,
  TimestampExtractor,
  TopicNameExtractor,
} from './api/processor.ts'
export type {
  Header,
  KeyValue,
  RecordMetadata,
  StreamsRecord,
  Window,
  Windowed,
} from './api/record.ts'
export { SerdeNotReady, type Serde, type SerdeUse } from './api/serde.ts'
export type { StoreBuilder } from './api/store-builder.ts'
export type {
  KeyValueStore,
  ReadOnlyKeyValueStore,
  ReadOnlySessionStore,
  ReadOnlyWindowStore,
  ScanOptions,
  SessionStore,
  TimestampedKeyValueStore,
  TimestampedWindowStore,
  ValueAndTimestamp,
  WindowStore,
} from './api/stores.ts'
export { Topology } from './topology/topology.ts'
export type { Consumed, GlobalStoreOptions, Produced } from './topology/topology.ts'
export type { OffsetReset } from './topology/topology-graph.ts'
export { Serdes } from './serdes/serdes.ts'
export type { StructuredSerdeOptions } from './serdes/structured-serdes.ts'
export { WindowedSerdes } from './serdes/windowed-serdes.ts'
export type {
  NodeDescription,
  SubtopologyDescription,
  TopologyDescription,
} from './topology/topology-description.ts'
export type {
  TestInputTopic,
  TestInputTopicOptions,
  TestOutputTopic,
  TestRecord,
  TestTopicOptions,
} from './testing/test-topics.ts'
export {
  TopologyTestDriver,
  type TopologyTestDriverOptions,
} from './testing/topology-test-driver.ts'
export {
  KafkaStreams,
  QueryableStoreTypes,
  type QueryableStoreType,
} from './runtime/kafka-streams.ts'
export type {
  CommitEvent,
  LocalTask,
  RestoredEvent,
  StreamsEvents,
  StreamsMetrics,
  StreamsState,
} from './runtime/streams-events.ts'
export type {
  KafkaStreamsOptions,
  ProcessingGuarantee,
  StreamsLogger,
} from './runtime/streams-options.ts'
export type {
  HostInfo,
  KeyQueryMetadata,
  KeyQueryOptions,
  StreamsMetadata,
} from './runtime/store-locator.ts'
export {
  Stores,
  type SessionStoreOptions,
  type StoreOptions,
  type StoreType,
  type WindowStoreOptions,
} from './state/stores.ts'
export type {
  AsyncCallback,
  BranchedKStream,
  CogroupedKStream,
  GlobalKTable,
  Inferred,
  KGroupedStream,
  KGroupedTable,
  KStream,
  KTable,
  NullIn,
  Operand,
  SessionWindowedCogroupedKStream,
  SessionWindowedKStream,
  TimeWindowedCogroupedKStream,
  TimeWindowedKStream,
  WindowedKStream,
} from './dsl/api/operators.ts'
export type * from './dsl/api/options.ts'
export * from './dsl/api/suppressed.ts'
export * from './dsl/api/windows.ts'
export { StreamsBuilder } from './dsl/streams-builder.ts'
