// The objects behind the interfaces in api/operators.ts. They are untyped and only dispatch. They
// share a file because each returns the others.
import { TopologyError } from '../api/errors.ts'
import { describeValue } from '../serdes/value-checks.ts'
import {
  aggregating,
  counting,
  reducing,
  type Aggregation,
  type SessionAggregation,
} from './aggregations/aggregation.ts'
import { addAggregate, GroupedStream } from './aggregations/grouped-stream.ts'
import { GroupedTable } from './aggregations/grouped-table.ts'
import {
  addSessionAggregate,
  addWindowAggregate,
  type WindowedPlan,
} from './aggregations/windowed-aggregates.ts'
import { checkCallback, checkOptions } from './api/arguments.ts'
import type { Named, Printed, ProcessOptions } from './api/options.ts'
import { SessionWindows, SlidingWindows, TimeWindows } from './api/windows.ts'
import type { DslGraph } from './graph/dsl-graph.ts'
import type { JoinType, OperatorOptions, StreamPlan, TablePlan } from './graph/plans.ts'
import { addForeignKeyJoin } from './joins/foreign-key-join.ts'
import { addStreamStreamJoin } from './joins/stream-stream-join.ts'
import { addGlobalJoin, addStreamTableJoin, JOIN_METHODS } from './joins/stream-table-join.ts'
import { addTableTableJoin } from './joins/table-table-join.ts'
import {
  addMerge,
  addPrint,
  addRepartition,
  addSink,
  addStateless,
  Splitter,
} from './operators/stream-operators.ts'
import {
  addTableFilter,
  addTableMapValues,
  addToStream,
  addToTable,
} from './operators/table-operators.ts'
import { addUserProcessor } from './operators/user-processors.ts'
import { addSuppress } from './suppress/suppress.ts'

const GROUPED_OPTIONS = ['name', 'keySerde', 'valueSerde']

export class Stream {
  readonly kind = 'KStream'
  readonly plan: StreamPlan

  constructor(plan: StreamPlan) {
    this.plan = plan
  }

  filter(predicate: unknown, options?: Named): Stream {
    return new Stream(addStateless(this.plan, 'filter', predicate, options))
  }

  filterNot(predicate: unknown, options?: Named): Stream {
    return new Stream(addStateless(this.plan, 'filterNot', predicate, options))
  }

  map(mapper: unknown, options?: Named): Stream {
    return new Stream(addStateless(this.plan, 'map', mapper, options))
  }

  flatMap(mapper: unknown, options?: Named): Stream {
    return new Stream(addStateless(this.plan, 'flatMap', mapper, options))
  }

  selectKey(selector: unknown, options?: Named): Stream {
    return new Stream(addStateless(this.plan, 'selectKey', selector, options))
  }

  mapValues(mapper: unknown, options?: Named): Stream {
    return new Stream(addStateless(this.plan, 'mapValues', mapper, options))
  }

  flatMapValues(mapper: unknown, options?: Named): Stream {
    return new Stream(addStateless(this.plan, 'flatMapValues', mapper, options))
  }

  peek(action: unknown, options?: Named): Stream {
    return new Stream(addStateless(this.plan, 'peek', action, options))
  }

  foreach(action: unknown, options?: Named): void {
    addStateless(this.plan, 'foreach', action, options)
  }

  print(options: Printed = {}): void {
    addPrint(this.plan, options)
  }

  merge(other: unknown, options: Named = {}): Stream {
    if (!(other instanceof Stream)) throw wrongOperand('merge()', 'a KStream', other)
    checkSameBuilder('merge()', this, other)
    return new Stream(addMerge(this.plan, other.plan, options))
  }

  split(options: Named = {}): BranchedStream {
    return new BranchedStream(new Splitter(this.plan, options))
  }

  repartition(options: OperatorOptions = {}): Stream {
    return new Stream(addRepartition(this.plan, options))
  }

  to(topic: unknown, options: OperatorOptions = {}): void {
    addSink(this.plan, topic, options)
  }

  toTable(options: OperatorOptions = {}): Table {
    return new Table(addToTable(this.plan, options))
  }

  groupByKey(options: OperatorOptions = {}): StreamGroups {
    checkOptions('groupByKey()', options, GROUPED_OPTIONS)
    return new StreamGroups(new GroupedStream(this.plan, options))
  }

  groupBy(selector: unknown, options: OperatorOptions = {}): StreamGroups {
    checkOptions('groupBy()', options, GROUPED_OPTIONS)
    const keyed = addStateless(this.plan, 'selectKey', selector, { name: options.name }, 'groupBy')
    return new StreamGroups(new GroupedStream(keyed, options))
  }

  process(supplier: unknown, options: ProcessOptions<unknown, unknown> = {}): Stream {
    return new Stream(addUserProcessor(this.plan, 'process', supplier, options))
  }

  processValues(supplier: unknown, options: ProcessOptions<unknown, unknown> = {}): Stream {
    return new Stream(addUserProcessor(this.plan, 'processValues', supplier, options))
  }

  join(other: unknown, ...rest: readonly unknown[]): Stream {
    return new Stream(this.#join('inner', other, rest))
  }

  leftJoin(other: unknown, ...rest: readonly unknown[]): Stream {
    return new Stream(this.#join('left', other, rest))
  }

  outerJoin(other: unknown, ...rest: readonly unknown[]): Stream {
    if (!(other instanceof Stream)) throw wrongOperand('outerJoin()', 'a KStream', other)
    return new Stream(this.#join('outer', other, rest))
  }

  #join(type: JoinType, other: unknown, [first, second, third]: readonly unknown[]): StreamPlan {
    const method = JOIN_METHODS[type]
    if (!(other instanceof Stream || other instanceof Table || other instanceof GlobalTable)) {
      throw wrongOperand(method, 'a KStream, KTable or GlobalKTable', other)
    }
    checkSameBuilder(method, this, other)
    const { plan } = this
    if (other instanceof Table) {
      return addStreamTableJoin(plan, other.plan, type, first, second as OperatorOptions)
    }
    return other instanceof Stream
      ? addStreamStreamJoin([plan, other.plan], type, first, second, third as OperatorOptions)
      : addGlobalJoin(plan, other.queryableStoreName, type, first, second, third as Named)
  }
}

class BranchedStream {
  readonly #splitter: Splitter

  constructor(splitter: Splitter) {
    this.#splitter = splitter
  }

  branch(name: string, predicate: unknown): this {
    if (typeof name !== 'string') throw wrongOperand('branch()', 'the name of the branch', name)
    this.#splitter.add(name, checkCallback('predicate of branch()', predicate))
    return this
  }

  defaultBranch(name: string): Record<string, Stream> {
    this.#splitter.add(name, () => true)
    return this.noDefaultBranch()
  }

  noDefaultBranch(): Record<string, Stream> {
    this.#splitter.complete()
    const { branches } = this.#splitter
    return Object.fromEntries(Array.from(branches, ([name, plan]) => [name, new Stream(plan)]))
  }
}

class StreamGroups {
  readonly #grouped: GroupedStream

  constructor(grouped: GroupedStream) {
    this.#grouped = grouped
  }

  count(options?: OperatorOptions): Table {
    return this.#add(counting(), options)
  }

  reduce(reducer: unknown, options?: OperatorOptions): Table {
    return this.#add(reducing(reducer, this.#grouped.stream.valueSerde), options)
  }

  aggregate(initializer: unknown, aggregator: unknown, options?: OperatorOptions): Table {
    return this.#add(aggregating(initializer, aggregator), options)
  }

  windowedBy(windows: unknown): WindowGroups | SessionGroups {
    const base = { grouped: this.#grouped, emitsOnClose: false }
    if (windows instanceof SessionWindows) return new SessionGroups({ ...base, windows })
    if (windows instanceof TimeWindows || windows instanceof SlidingWindows) {
      return new WindowGroups({ ...base, windows })
    }
    const expected = 'the result of TimeWindows.of(), SlidingWindows.of() or SessionWindows.of()'
    throw wrongOperand('windowedBy()', expected, windows)
  }

  #add(aggregation: Aggregation, options: OperatorOptions = {}): Table {
    return new Table(addAggregate(this.#grouped, aggregation, options))
  }
}

/** The methods that are the same for all types of window. */
abstract class WindowedGroups<Windows> {
  protected readonly plan: WindowedPlan<Windows>

  constructor(plan: WindowedPlan<Windows>) {
    this.plan = plan
  }

  count(options: OperatorOptions = {}): Table {
    return new Table(this.add(counting(), options))
  }

  reduce(reducer: unknown, options: OperatorOptions = {}): Table {
    return new Table(this.add(reducing(reducer, this.plan.grouped.stream.valueSerde), options))
  }

  protected withStrategy(strategy: unknown): WindowedPlan<Windows> {
    if (strategy !== 'onWindowClose' && strategy !== 'onWindowUpdate') {
      throw wrongOperand('emitStrategy()', '"onWindowClose" or "onWindowUpdate"', strategy)
    }
    return { ...this.plan, emitsOnClose: strategy === 'onWindowClose' }
  }

  protected abstract add(aggregation: SessionAggregation, options: OperatorOptions): TablePlan
}

class WindowGroups extends WindowedGroups<TimeWindows | SlidingWindows> {
  aggregate(initializer: unknown, aggregator: unknown, options: OperatorOptions = {}): Table {
    return new Table(this.add(aggregating(initializer, aggregator), options))
  }

  emitStrategy(strategy: unknown): WindowGroups {
    return new WindowGroups(this.withStrategy(strategy))
  }

  protected add(aggregation: Aggregation, options: OperatorOptions): TablePlan {
    return addWindowAggregate(this.plan, aggregation, options)
  }
}

class SessionGroups extends WindowedGroups<SessionWindows> {
  aggregate(
    initializer: unknown,
    aggregator: unknown,
    merger: unknown,
    options: OperatorOptions = {},
  ): Table {
    const aggregation = aggregating(initializer, aggregator)
    const merge = checkCallback('session merger of aggregate()', merger)
    return new Table(this.add({ ...aggregation, merge }, options))
  }

  emitStrategy(strategy: unknown): SessionGroups {
    return new SessionGroups(this.withStrategy(strategy))
  }

  protected add(aggregation: SessionAggregation, options: OperatorOptions): TablePlan {
    return addSessionAggregate(this.plan, aggregation, options)
  }
}

export class Table {
  readonly kind = 'KTable'
  readonly queryableStoreName: string | null
  readonly plan: TablePlan

  constructor(plan: TablePlan) {
    this.plan = plan
    this.queryableStoreName = plan.queryableStoreName
  }

  filter(predicate: unknown, options: OperatorOptions = {}): Table {
    return new Table(addTableFilter(this.plan, 'filter', predicate, options))
  }

  filterNot(predicate: unknown, options: OperatorOptions = {}): Table {
    return new Table(addTableFilter(this.plan, 'filterNot', predicate, options))
  }

  mapValues(mapper: unknown, options: OperatorOptions = {}): Table {
    return new Table(addTableMapValues(this.plan, mapper, options))
  }

  toStream(first?: unknown, options: Named = {}): Stream {
    if (typeof first !== 'function') return new Stream(addToStream(this.plan, first ?? options))
    const stream = addToStream(this.plan, options)
    return new Stream(addStateless(stream, 'selectKey', first, {}, 'toStream'))
  }

  suppress(suppressed: unknown, options: Named = {}): Table {
    return new Table(addSuppress(this.plan, suppressed, options))
  }

  groupBy(selector: unknown, options: OperatorOptions = {}): TableGroups {
    return new TableGroups(new GroupedTable(this.plan, selector, options))
  }

  join(other: unknown, ...rest: readonly unknown[]): Table {
    return new Table(this.#join('inner', other, rest))
  }

  leftJoin(other: unknown, ...rest: readonly unknown[]): Table {
    return new Table(this.#join('left', other, rest))
  }

  outerJoin(other: unknown, ...rest: readonly unknown[]): Table {
    return new Table(this.#join('outer', other, rest))
  }

  #join(type: JoinType, other: unknown, [first, second, third]: readonly unknown[]): TablePlan {
    const method = JOIN_METHODS[type]
    if (!(other instanceof Table)) throw wrongOperand(`${method} of a KTable`, 'a KTable', other)
    checkSameBuilder(method, this, other)
    if (typeof second !== 'function') {
      return addTableTableJoin(this.plan, other.plan, type, first, second as OperatorOptions)
    }
    if (type === 'outer') {
      throw new TopologyError(
        'A foreign-key join cannot be an outer join; use join() or leftJoin()',
      )
    }
    return addForeignKeyJoin([this.plan, other.plan], type, first, second, third as OperatorOptions)
  }
}

class TableGroups {
  readonly #grouped: GroupedTable

  constructor(grouped: GroupedTable) {
    this.#grouped = grouped
  }

  count(options: OperatorOptions = {}): Table {
    return new Table(this.#grouped.aggregate(counting(), options))
  }

  reduce(adder: unknown, subtractor: unknown, options: OperatorOptions = {}): Table {
    const aggregation = reducing(adder, this.#grouped.selected.valueSerde, 'adder')
    const subtract = reducing(subtractor, undefined, 'subtractor').add
    return new Table(this.#grouped.aggregate({ ...aggregation, subtract }, options))
  }

  aggregate(
    initializer: unknown,
    adder: unknown,
    subtractor: unknown,
    options: OperatorOptions = {},
  ): Table {
    const aggregation = aggregating(initializer, adder, 'adder')
    const subtract = checkCallback('subtractor of aggregate()', subtractor)
    return new Table(this.#grouped.aggregate({ ...aggregation, subtract }, options))
  }
}

export class GlobalTable {
  readonly kind = 'GlobalKTable'
  readonly queryableStoreName: string
  readonly plan: { readonly graph: DslGraph }

  constructor(graph: DslGraph, storeName: string) {
    this.plan = { graph }
    this.queryableStoreName = storeName
  }
}

function wrongOperand(method: string, expected: string, found: unknown): TopologyError {
  const isOperand =
    found instanceof Stream || found instanceof Table || found instanceof GlobalTable
  const description = isOperand ? `a ${found.kind}` : describeValue(found)
  return new TopologyError(
    `The first argument of ${method} must be ${expected}, not ${description}`,
  )
}

function checkSameBuilder(
  method: string,
  one: Stream | Table,
  other: Stream | Table | GlobalTable,
): void {
  if (one.plan.graph === other.plan.graph) return
  throw new TopologyError(`Both sides of ${method} must come from the same StreamsBuilder`)
}
