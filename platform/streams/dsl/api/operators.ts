// The typed interfaces of the DSL. Every method throws `TopologyError` for a wrong argument and
// `ConfigError` for a wrong option. Only the methods that end in `Async` await their callbacks.
import type {
  AsyncCallContext,
  ProcessorSupplier,
  TopicNameExtractor,
} from '../../api/processor.ts'
import type { Windowed } from '../../api/record.ts'
import type {
  AggregateOptions,
  AsyncOptions,
  EmitStrategy,
  Grouped,
  Named,
  Printed,
  ProcessOptions,
  ProcessValuesOptions,
  Repartitioned,
  Retention,
  SinkOptions,
  StreamJoined,
  TableJoined,
  TableOptions,
} from './options.ts'
import type { Suppressed } from './suppressed.ts'
import type { JoinWindows, SessionWindows, SlidingWindows, TimeWindows } from './windows.ts'

declare const TYPES: unique symbol

/** A stream or table as the argument of an operator. Its key type may be wider or narrower than `K`. */
export interface Operand<Kind extends string, K, V> {
  readonly kind: Kind
  /** Exists only for type inference. */
  readonly [TYPES]?: { key(key: K): void; readonly value: V }
}

/** `null` if `T` includes null or undefined, and `never` otherwise. */
export type NullIn<T> = T extends null | undefined ? null : never

/**
 * A type that a callback returns, as used in the options. The compiler checks the options once while
 * the type is still unknown, and that check must accept every serde.
 */
export type Inferred<T> = NoInfer<unknown extends T ? never : T>

/** The callback of an asynchronous operator. */
export type AsyncCallback<A, B, R> = (
  first: A,
  second: B,
  context: AsyncCallContext,
) => PromiseLike<R> | R

/** A sequence of independent records. */
export interface KStream<K, V> extends Operand<'KStream', K, V> {
  /** A type guard narrows the type of the value or of the key. */
  filter<VOut extends V>(
    predicate: (key: K, value: V) => value is VOut,
    options?: Named,
  ): KStream<K, VOut>
  filter<KOut extends K>(
    predicate: (key: K, value: V) => key is KOut,
    options?: Named,
  ): KStream<KOut, V>
  filter(predicate: (key: K, value: V) => boolean, options?: Named): KStream<K, V>
  filterNot<VOut extends V>(
    predicate: (key: K, value: V) => value is VOut,
    options?: Named,
  ): KStream<K, Exclude<V, VOut>>
  filterNot(predicate: (key: K, value: V) => boolean, options?: Named): KStream<K, V>

  /** Changes the key, so a following aggregation or join repartitions. */
  map<KOut, VOut>(
    mapper: (key: K, value: V) => readonly [KOut, VOut],
    options?: Named,
  ): KStream<KOut, VOut>
  /** Changes the key, so a following aggregation or join repartitions. */
  flatMap<KOut, VOut>(
    mapper: (key: K, value: V) => Iterable<readonly [KOut, VOut]>,
    options?: Named,
  ): KStream<KOut, VOut>
  /** Changes the key, so a following aggregation or join repartitions. */
  selectKey<KOut>(selector: (key: K, value: V) => KOut, options?: Named): KStream<KOut, V>
  mapValues<VOut>(mapper: (value: V, key: K) => VOut, options?: Named): KStream<K, VOut>
  flatMapValues<VOut>(
    mapper: (value: V, key: K) => Iterable<VOut> & object,
    options?: Named,
  ): KStream<K, VOut>

  peek(action: (key: K, value: V) => void, options?: Named): KStream<K, V>
  foreach(action: (key: K, value: V) => void, options?: Named): void
  /** Writes `[label]: key, value` to the standard output for each record. */
  print(options?: Printed): void

  /**
   * Awaits `mapper(value, key, context)` for several records at a time. As in every asynchronous
   * operator, the calls for one key do not overlap, the results keep the order of the input, and an
   * offset is committed only after its calls have finished.
   */
  mapValuesAsync<VOut>(mapper: AsyncCallback<V, K, VOut>, options?: AsyncOptions): KStream<K, VOut>
  flatMapValuesAsync<VOut>(
    mapper: AsyncCallback<V, K, Iterable<VOut> & object>,
    options?: AsyncOptions,
  ): KStream<K, VOut>
  /** Changes the key, so a following aggregation or join repartitions. */
  mapAsync<KOut, VOut>(
    mapper: AsyncCallback<K, V, readonly [KOut, VOut]>,
    options?: AsyncOptions,
  ): KStream<KOut, VOut>
  /** Changes the key, so a following aggregation or join repartitions. */
  flatMapAsync<KOut, VOut>(
    mapper: AsyncCallback<K, V, Iterable<readonly [KOut, VOut]>>,
    options?: AsyncOptions,
  ): KStream<KOut, VOut>
  filterAsync(predicate: AsyncCallback<K, V, boolean>, options?: AsyncOptions): KStream<K, V>
  peekAsync(action: AsyncCallback<K, V, unknown>, options?: AsyncOptions): KStream<K, V>
  /** After a crash, `action` runs again for the uncommitted records, even with `exactly_once_v2`. */
  foreachAsync(action: AsyncCallback<K, V, unknown>, options?: AsyncOptions): void

  merge<KOther, VOther>(
    other: KStream<KOther, VOther>,
    options?: Named,
  ): KStream<K | KOther, V | VOther>
  /** Each record goes to the first branch whose predicate accepts it. */
  split(options?: Named): BranchedKStream<K, V, unknown>

  /** Writes the stream to an internal topic, and reads it back. */
  repartition(options?: Repartitioned<K, V>): KStream<K, V>
  to(topic: string | TopicNameExtractor<K, V>, options?: SinkOptions<K, V>): void
  /** Treats each record as an update of its key, and a null value as a deletion. */
  toTable(options?: TableOptions<K, V>): KTable<NonNullable<K>, NonNullable<V>>

  groupByKey(options?: Grouped<K, V>): KGroupedStream<NonNullable<K>, V>
  /** Always repartitions. Records with a null new key are dropped. */
  groupBy<KOut>(
    selector: (key: K, value: V) => KOut,
    options?: Grouped<Inferred<KOut>, V>,
  ): KGroupedStream<NonNullable<KOut>, V>

  /**
   * Runs a processor, which may change the key. The output types come from the serde options or
   * the processor's declared type, and default to the input types.
   */
  process<KOut = K, VOut = V>(
    supplier: ProcessorSupplier<K, V, KOut, VOut>,
    options?: ProcessOptions<KOut, VOut>,
  ): KStream<KOut, VOut>
  /** Runs a processor that must forward the key of its input record, so nothing is repartitioned. */
  processValues<VOut = V>(
    supplier: ProcessorSupplier<K, V, K, VOut>,
    options?: ProcessValuesOptions<VOut>,
  ): KStream<K, VOut>

  /** Joins records with equal keys whose timestamps lie within `windows`. */
  join<VOther, VOut>(
    other: Operand<'KStream', K, VOther>,
    joiner: (left: NonNullable<V>, right: NonNullable<VOther>, key: NonNullable<K>) => VOut,
    windows: JoinWindows,
    options?: StreamJoined<K, V, NoInfer<VOther>>,
  ): KStream<NonNullable<K>, VOut>
  /** Joins each record with the table's current value for its key. */
  join<VOther, VOut>(
    table: Operand<'KTable', K, VOther>,
    joiner: (left: NonNullable<V>, right: VOther, key: NonNullable<K>) => VOut,
    options?: Grouped<K, V>,
  ): KStream<NonNullable<K>, VOut>
  /** Joins each record with the table's current value for the selected key. Never repartitions. */
  join<KOther, VOther, VOut>(
    table: Operand<'GlobalKTable', KOther, VOther>,
    keySelector: (key: K, value: NonNullable<V>) => NoInfer<KOther> | null | undefined,
    joiner: (left: NonNullable<V>, right: VOther, key: K) => VOut,
    options?: Named,
  ): KStream<K, VOut>

  /** A left record without a match is joined with null once its window has closed. */
  leftJoin<VOther, VOut>(
    other: Operand<'KStream', K, VOther>,
    joiner: (left: NonNullable<V>, right: NonNullable<VOther> | null, key: K) => VOut,
    windows: JoinWindows,
    options?: StreamJoined<K, V, NoInfer<VOther>>,
  ): KStream<K, VOut>
  leftJoin<VOther, VOut>(
    table: Operand<'KTable', K, VOther>,
    joiner: (left: NonNullable<V>, right: VOther | null, key: K) => VOut,
    options?: Grouped<K, V>,
  ): KStream<K, VOut>
  leftJoin<KOther, VOther, VOut>(
    table: Operand<'GlobalKTable', KOther, VOther>,
    keySelector: (key: K, value: NonNullable<V>) => NoInfer<KOther> | null | undefined,
    joiner: (left: NonNullable<V>, right: VOther | null, key: K) => VOut,
    options?: Named,
  ): KStream<K, VOut>

  /** A record of either side without a match is joined with null once its window has closed. */
  outerJoin<VOther, VOut>(
    other: Operand<'KStream', K, VOther>,
    joiner: (left: NonNullable<V> | null, right: NonNullable<VOther> | null, key: K) => VOut,
    windows: JoinWindows,
    options?: StreamJoined<K, V, NoInfer<VOther>>,
  ): KStream<K, VOut>
}

/** `Branches` has one stream for each branch so far. */
export interface BranchedKStream<K, V, Branches> {
  branch<Name extends string, VOut extends V>(
    name: Name,
    predicate: (key: K, value: V) => value is VOut,
  ): BranchedKStream<K, V, Branches & Record<Name, KStream<K, VOut>>>
  branch<Name extends string>(
    name: Name,
    predicate: (key: K, value: V) => boolean,
  ): BranchedKStream<K, V, Branches & Record<Name, KStream<K, V>>>
  /** Adds a branch for the records that no predicate accepts, and returns all branches by name. */
  defaultBranch<Name extends string>(name: Name): Branches & Record<Name, KStream<K, V>>
  /** Discards the records that no predicate accepts, and returns all branches by name. */
  noDefaultBranch(): Branches
}

/** An aggregation that returns null deletes the key. Records with a null value are dropped. */
export interface KGroupedStream<K, V> {
  count(options?: TableOptions<K, number>): KTable<K, number, never>
  reduce<Result extends V | null | undefined>(
    reducer: (aggregate: NonNullable<V>, value: NonNullable<V>) => Result,
    options?: TableOptions<K, V>,
  ): KTable<K, NonNullable<V>, NullIn<Result>>
  aggregate<A, Result extends A | null | undefined>(
    initializer: () => A,
    aggregator: (key: K, value: NonNullable<V>, aggregate: A) => Result,
    options?: AggregateOptions<K, A>,
  ): KTable<K, NonNullable<A>, NullIn<Result>>

  windowedBy(windows: TimeWindows): TimeWindowedKStream<K, V>
  windowedBy(windows: SlidingWindows): TimeWindowedKStream<K, NonNullable<V>>
  windowedBy(windows: SessionWindows): SessionWindowedKStream<K, V>
  windowedBy(windows: TimeWindows | SlidingWindows): TimeWindowedKStream<K, V>

  /** Starts an aggregation of several streams. Declare the type of the aggregator's last parameter. */
  cogroup<A>(aggregator: (key: K, value: V, aggregate: A) => NoInfer<A>): CogroupedKStream<K, A>
}

/** Co-partitioned streams that update one aggregate per key, each with its own aggregator. */
export interface CogroupedKStream<K, A> {
  cogroup<V>(
    other: KGroupedStream<K, V>,
    aggregator: (key: K, value: V, aggregate: A) => A,
  ): CogroupedKStream<K, A>
  aggregate(
    initializer: () => A,
    options?: AggregateOptions<K, A>,
  ): KTable<K, NonNullable<A>, NullIn<A>>
  windowedBy(windows: TimeWindows | SlidingWindows): TimeWindowedCogroupedKStream<K, A>
  windowedBy(windows: SessionWindows): SessionWindowedCogroupedKStream<K, A>
}

export interface TimeWindowedCogroupedKStream<K, A> {
  aggregate(
    initializer: () => A,
    options?: AggregateOptions<K, A, Retention>,
  ): KTable<Windowed<K>, NonNullable<A>, NullIn<A>>
}

export interface SessionWindowedCogroupedKStream<K, A> {
  aggregate(
    initializer: () => A,
    merger: (key: K, one: A, other: A) => A,
    options?: AggregateOptions<K, A, Retention>,
  ): KTable<Windowed<K>, NonNullable<A>>
}

/** The counts and reductions of all window types. */
export interface WindowedKStream<K, V, Tombstone extends null> {
  count(options?: AggregateOptions<K, number, Retention>): KTable<Windowed<K>, number, Tombstone>
  reduce<Result extends V | null | undefined>(
    reducer: (aggregate: NonNullable<V>, value: V) => Result,
    options?: AggregateOptions<K, V, Retention>,
  ): KTable<Windowed<K>, NonNullable<V>, Tombstone | NullIn<V | Result>>
}

/** As in Java, tumbling and hopping windows also aggregate null values. */
export interface TimeWindowedKStream<K, V> extends WindowedKStream<K, V, never> {
  aggregate<A, Result extends A | null | undefined>(
    initializer: () => A,
    aggregator: (key: K, value: V, aggregate: A) => Result,
    options?: AggregateOptions<K, A, Retention>,
  ): KTable<Windowed<K>, NonNullable<A>, NullIn<Result>>
  /** Default: `onWindowUpdate`. */
  emitStrategy(strategy: EmitStrategy): TimeWindowedKStream<K, V>
}

/** A session that grows or merges is deleted with a tombstone, and replaced by a new session. */
export interface SessionWindowedKStream<
  K,
  V,
  Tombstone extends null = null,
> extends WindowedKStream<K, V, Tombstone> {
  aggregate<A>(
    initializer: () => A,
    aggregator: (key: K, value: V, aggregate: A) => NoInfer<A> | null | undefined,
    merger: (key: K, one: A, other: A) => NoInfer<A>,
    options?: AggregateOptions<K, A, Retention>,
  ): KTable<Windowed<K>, NonNullable<A>, Tombstone>
  /** Default: `onWindowUpdate`. */
  emitStrategy(strategy: 'onWindowClose'): SessionWindowedKStream<K, V, never>
  emitStrategy(strategy: EmitStrategy): SessionWindowedKStream<K, V>
}

/** The latest value of each key. `Tombstone` is `never` for a table that never deletes a key. */
export interface KTable<K, V, Tombstone extends null = null> extends Operand<'KTable', K, V> {
  /** The name of the table's store, if the `materialized` option named it. */
  readonly queryableStoreName: string | null

  /** An update that the predicate rejects deletes the key from the result. */
  filter<VOut extends V>(
    predicate: (key: K, value: V) => value is VOut,
    options?: TableOptions<K, Inferred<VOut>>,
  ): KTable<K, VOut>
  filter(predicate: (key: K, value: V) => boolean, options?: TableOptions<K, V>): KTable<K, V>
  filterNot(predicate: (key: K, value: V) => boolean, options?: TableOptions<K, V>): KTable<K, V>
  /** The mapper never sees a tombstone. It may be called more than once for the same value. */
  mapValues<VOut>(
    mapper: (value: V, key: K) => VOut,
    options?: TableOptions<K, Inferred<VOut>>,
  ): KTable<K, NonNullable<VOut>, Tombstone | NullIn<VOut>>

  toStream<KOut>(
    keyMapper: (key: K, value: V | Tombstone) => KOut,
    options?: Named,
  ): KStream<KOut, V | Tombstone>
  toStream(options?: Named): KStream<K, V | Tombstone>

  /** Emits only the final result of each window. */
  suppress(
    this: Operand<'KTable', Windowed<unknown>, unknown>,
    suppressed: Suppressed<'untilWindowCloses'>,
    options?: Named,
  ): KTable<K, V, never>
  /** Limits the rate of updates of each key. */
  suppress(suppressed: Suppressed<'untilTimeLimit'>, options?: Named): KTable<K, V, Tombstone>

  /** Always repartitions. A pair with a null key or value is dropped. */
  groupBy<KOut, VOut>(
    selector: (key: K, value: V) => readonly [KOut, VOut],
    options?: Grouped<Inferred<KOut>, Inferred<VOut>>,
  ): KGroupedTable<NonNullable<KOut>, NonNullable<VOut>>

  /** Joins each row with the row of `other` whose key it refers to. The result keeps this key. */
  join<KOther, VOther, VOut>(
    other: Operand<'KTable', KOther, VOther>,
    foreignKeyExtractor: (value: V, key: K) => NoInfer<KOther> | null | undefined,
    joiner: (left: V, right: VOther, key: K) => VOut,
    options?: TableJoined<K, NoInfer<KOther>, Inferred<VOut>>,
  ): KTable<K, NonNullable<VOut>>
  /** Joins the rows with equal keys. */
  join<VOther, VOut>(
    other: Operand<'KTable', K, VOther>,
    joiner: (left: V, right: VOther, key: K) => VOut,
    options?: TableOptions<K, Inferred<VOut>>,
  ): KTable<K, NonNullable<VOut>>

  leftJoin<KOther, VOther, VOut>(
    other: Operand<'KTable', KOther, VOther>,
    foreignKeyExtractor: (value: V, key: K) => NoInfer<KOther> | null | undefined,
    joiner: (left: V, right: VOther | null, key: K) => VOut,
    options?: TableJoined<K, NoInfer<KOther>, Inferred<VOut>>,
  ): KTable<K, NonNullable<VOut>>
  leftJoin<VOther, VOut>(
    other: Operand<'KTable', K, VOther>,
    joiner: (left: V, right: VOther | null, key: K) => VOut,
    options?: TableOptions<K, Inferred<VOut>>,
  ): KTable<K, NonNullable<VOut>>

  outerJoin<VOther, VOut>(
    other: Operand<'KTable', K, VOther>,
    joiner: (left: V | null, right: VOther | null, key: K) => VOut,
    options?: TableOptions<K, Inferred<VOut>>,
  ): KTable<K, NonNullable<VOut>>
}

/** An update first subtracts the row's old value from its group, and then adds the new value. */
export interface KGroupedTable<K, V> {
  /** The count of a group that has lost all its rows stays 0. */
  count(options?: TableOptions<K, number>): KTable<K, number, never>
  reduce<Added extends V | null | undefined, Subtracted extends V | null | undefined>(
    adder: (aggregate: V, value: V) => Added,
    subtractor: (aggregate: V, value: V) => Subtracted,
    options?: TableOptions<K, V>,
  ): KTable<K, V, NullIn<Added | Subtracted>>
  aggregate<A, Added extends A | null | undefined, Subtracted extends A | null | undefined>(
    initializer: () => A,
    adder: (key: K, value: V, aggregate: A) => Added,
    subtractor: (key: K, value: V, aggregate: A) => Subtracted,
    options?: AggregateOptions<K, A>,
  ): KTable<K, NonNullable<A>, NullIn<Added | Subtracted>>
}

/** A table of which every instance holds all partitions. Streams can join it by any key. */
export interface GlobalKTable<K, V> extends Operand<'GlobalKTable', K, V> {
  readonly queryableStoreName: string
}
