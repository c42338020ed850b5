// A topology as data. TopologyRunner.java and topology-from-spec.ts build it with the same DSL
// calls in the same order, and define what each operator's callback does. Keys and values are
// strings. Durations are in ticks of `tickMs`.

export type JoinType = 'inner' | 'left' | 'outer'
/** `resettable` is an aggregator that returns null for some values. */
export type Aggregation = 'count' | 'reduce' | 'aggregate' | 'resettable'
export type Emit = 'onUpdate' | 'onClose' | 'suppressed' | 'rateLimited'

export type WindowSpec = { readonly grace: number } & (
  | { readonly type: 'time'; readonly size: number; readonly advance: number }
  | { readonly type: 'sliding' | 'session'; readonly size: number }
)

export interface GroupSpec {
  readonly from: StreamSpec
  /** `groupBy` instead of `groupByKey`. */
  readonly rekey: boolean
  readonly aggregation: Aggregation
  /** Cogroups `from` with this stream. */
  readonly other?: StreamSpec
}

export type StreamOperator =
  | 'filter'
  | 'filterNot'
  | 'map'
  | 'mapValues'
  | 'flatMap'
  | 'flatMapValues'
  | 'selectKey'
  | 'repartition'
  | 'split'
  /** Forwards each record several times with other timestamps, so that a cache has work to do. */
  | 'burst'
  /** A processor with a store, a stream-time punctuator and a wall-clock punctuator. */
  | 'punctuate'

export interface WindowedSpec extends GroupSpec {
  readonly op: 'windowed'
  readonly window: WindowSpec
  readonly emit: Emit
}

export interface StreamJoinSpec {
  readonly op: 'streamJoin'
  readonly type: JoinType
  readonly from: StreamSpec
  readonly other: StreamSpec
  readonly before: number
  readonly after: number
  readonly grace: number
}

export type StreamSpec =
  | { readonly op: 'stream'; readonly topic: string }
  | { readonly op: StreamOperator; readonly from: StreamSpec }
  | { readonly op: 'merge'; readonly from: StreamSpec; readonly other: StreamSpec }
  | { readonly op: 'toStream'; readonly from: TableSpec }
  | WindowedSpec
  | StreamJoinSpec
  | {
      readonly op: 'tableJoin'
      readonly type: 'inner' | 'left'
      readonly from: StreamSpec
      readonly other: TableSpec
    }
  | {
      readonly op: 'globalJoin'
      readonly type: 'inner' | 'left'
      readonly from: StreamSpec
      readonly topic: string
    }

export interface TableJoinSpec {
  readonly op: 'join' | 'foreignKeyJoin'
  readonly type: JoinType
  readonly from: TableSpec
  readonly other: TableSpec
}

export type TableSpec =
  | { readonly op: 'table'; readonly topic: string }
  | { readonly op: 'toTable'; readonly from: StreamSpec }
  | ({ readonly op: 'grouped' } & GroupSpec)
  | { readonly op: 'filter' | 'filterNot' | 'mapValues'; readonly from: TableSpec }
  | { readonly op: 'regrouped'; readonly from: TableSpec; readonly aggregation: Aggregation }
  | {
      readonly op: 'suppress'
      readonly from: TableSpec
      readonly limit: number
      readonly maxRecords?: number
    }
  | TableJoinSpec

/** `named` names the operators, and `materialized` also gives every table a named store. */
export const NAMINGS = ['generated', 'named', 'materialized'] as const

/** Bytes are Latin-1 text, which is lossless. */
type HeaderText = readonly [key: string, value: string | null]

export interface InputRecord {
  readonly topic: string
  readonly key: string | null
  readonly value: string | null
  readonly timestampMs: number
  readonly headers: readonly HeaderText[]
}

export type Step = InputRecord | { readonly advanceWallClockMs: number }

export interface TopologySpec {
  /** Written to the topic `out`. */
  readonly topology: StreamSpec
  readonly naming: (typeof NAMINGS)[number]
  readonly tickMs: number
}

export interface Run extends TopologySpec {
  readonly cacheMaxBytes: number
  readonly emitIntervalMs: number
  readonly steps: readonly Step[]
}

/** `step` is the index of the step that caused the record. */
export type ProducedRecord = readonly [
  step: number,
  key: string | null,
  value: string | null,
  timestampMs: number | null,
  headers: readonly HeaderText[],
]

/** Every topic that was written, including repartition and changelog topics. */
export type ProducedTopics = Readonly<Record<string, readonly ProducedRecord[]>>
