// The objects behind the interfaces in api/operators.ts. They are untyped and only dispatch. They
// share a file because each returns the others.
import { TopologyError } from '../api/errors.ts'
import { describeValue } from '../serdes/value-checks.ts'
import { aggregating, counting, reducing, type Aggregation } from './aggregations/aggregation.ts'
import { addCogroup } from './aggregations/cogroup.ts'
import { GroupedStream, NO_WINDOWS, type Windowing } from './aggregations/grouped-stream.ts'
import { GroupedTable } from './aggregations/grouped-table.ts'
import { sessionWindowing, timeWindowing } from './aggregations/windowed-aggregates.ts'
import { checkCallback, checkOptions } from './api/arguments.ts'
import type { AsyncOptions, Named, Printed, ProcessOptions } from './api/options.ts'
import { SessionWindows, SlidingWindows, TimeWindows } from './api/windows.ts'
import type { DslGraph } from './graph/dsl-graph.ts'
import type { JoinType, OperatorOptions, DslPlan, StreamPlan, TablePlan } from './graph/plans.ts'
import { addForeignKeyJoin } from './joins/foreign-key-join.ts'
import { addStreamStreamJoin } from './joins/stream-stream-join.ts'
import { addGlobalJoin, addStreamTableJoin, JOIN_METHODS } from './joins/stream-table-join.ts'
import { addTableTableJoin } from './joins/table-table-join.ts'
import {
  addAsync,
  addMerge,
  addPrint,
  addRepartition,
  addSink,
  addStateless,
  BranchSplitter,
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

  filterAsync(predicate: unknown, options?: AsyncOptions): Stream {
    return new Stream(addAsync(this.plan, 'filter', predicate, options))
  }

  mapAsync(mapper: unknown, options?: AsyncOptions): Stream {
    return new Stream(addAsync(this.plan, 'map', mapper, options))
  }

  flatMapAsync(mapper: unknown, options?: AsyncOptions): Stream {
    return new Stream(addAsync(this.plan, 'flatMap', mapper, options))
  }

  mapValuesAsync(mapper: unknown, options?: AsyncOptions): Stream {
    return new Stream(addAsync(this.plan, 'mapValues', mapper, options))
  }

  flatMapValuesAsync(mapper: unknown, options?: AsyncOptions): Stream {
    return new Stream(addAsync(this.plan, 'flatMapValues', mapper, options))
  }

  peekAsync(action: unknown, options?: AsyncOptions): Stream {
    return new Stream(addAsync(this.plan, 'peek', action, options))
  }

  foreachAsync(action: unknown, options?: AsyncOptions): void {
    addAsync(this.plan, 'foreach', action, options)
  }

  print(options: Printed = {}): void {
    addPrint(this.plan, options)
  }

  merge(other: unknown, options: Named = {}): Stream {
    if (!(other instanceof Stream)) throw wrongOperand('merge()', 'a KStream', other)
    checkSameBuilder('merge()', this.plan, other.plan)
    return new Stream(addMerge(this.plan, other.plan, options))
  }

  split(options: Named = {}): BranchedStream {
    return new BranchedStream(new BranchSplitter(this.plan, options))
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
    checkSameBuilder(method, this.plan, other.plan)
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
  readonly #splitter: BranchSplitter

  constructor(splitter: BranchSplitter) {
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

/** The aggregations that a grouped stream has with and without windows. */
class Aggregations {
  readonly grouped: GroupedStream
  readonly #windowing: Windowing

  constructor(grouped: GroupedStream, windowing: Windowing) {
    this.grouped = grouped
    this.#windowing = windowing
  }

  count(options?: OperatorOptions): Table {
    return this.#add(counting(), options)
  }

  reduce(reducer: unknown, options?: OperatorOptions): Table {
    return this.#add(reducing(reducer, this.grouped.stream.valueSerde), options)
  }

  aggregate(initializer: unknown, aggregator: unknown, ...rest: readonly unknown[]): Table {
    const aggregation = aggregating(initializer, aggregator)
    const { merge, options } = takeMerger(this.#windowing, rest)
    return this.#add({ ...aggregation, merge }, options)
  }

  #add(aggregation: Aggregation, options?: OperatorOptions): Table {
    return new Table(this.grouped.aggregate(aggregation, this.#windowing, options))
  }
}

class StreamGroups extends Aggregations {
  constructor(grouped: GroupedStream) {
    super(grouped, NO_WINDOWS)
  }

  windowedBy(windows: unknown): WindowedGroups {
    return new WindowedGroups(this.grouped, windows, false)
  }

  cogroup(aggregator: unknown): Cogroups {
    return new Cogroups([], NO_WINDOWS).cogroup(this, aggregator)
  }
}

class WindowedGroups extends Aggregations {
  readonly #windows: unknown

  constructor(grouped: GroupedStream, windows: unknown, emitsOnClose: boolean) {
    super(grouped, windowingOf(windows, emitsOnClose))
    this.#windows = windows
  }

  emitStrategy(strategy: unknown): WindowedGroups {
    if (strategy !== 'onWindowClose' && strategy !== 'onWindowUpdate') {
      throw wrongOperand('emitStrategy()', '"onWindowClose" or "onWindowUpdate"', strategy)
    }
    return new WindowedGroups(this.grouped, this.#windows, strategy === 'onWindowClose')
  }
}

type CogroupMember = readonly [grouped: GroupedStream, aggregator: unknown]

class Cogroups {
  readonly #members: readonly CogroupMember[]
  readonly #windowing: Windowing

  constructor(members: readonly CogroupMember[], windowing: Windowing) {
    this.#members = members
    this.#windowing = windowing
  }

  cogroup(other: unknown, aggregator: unknown): Cogroups {
    if (!(other instanceof StreamGroups)) throw wrongOperand('cogroup()', 'a KGroupedStream', other)
    checkCallback('aggregator of cogroup()', aggregator)
    for (const [{ stream }] of this.#members) {
      checkSameBuilder('cogroup()', stream, other.grouped.stream)
    }
    return new Cogroups([...this.#members, [other.grouped, aggregator]], this.#windowing)
  }

  windowedBy(windows: unknown): Cogroups {
    return new Cogroups(this.#members, windowingOf(windows, false))
  }

  aggregate(initializer: unknown, ...rest: readonly unknown[]): Table {
    const { merge, options } = takeMerger(this.#windowing, rest)
    const members = this.#members.map(
      ([grouped, add]) => [grouped, { ...aggregating(initializer, add), merge }] as const,
    )
    return new Table(addCogroup(members, this.#windowing, options))
  }
}

function windowingOf(windows: unknown, emitsOnClose: boolean): Windowing {
  if (windows instanceof SessionWindows) return sessionWindowing(windows, emitsOnClose)
  if (windows instanceof TimeWindows || windows instanceof SlidingWindows) {
    return timeWindowing(windows, emitsOnClose)
  }
  const expected = 'the result of TimeWindows.of(), SlidingWindows.of() or SessionWindows.of()'
  throw wrongOperand('windowedBy()', expected, windows)
}

/** Splits the last arguments of `aggregate`, which start with a merger only for sessions. */
function takeMerger(
  { kind }: Windowing,
  [first, second]: readonly unknown[],
): Pick<Aggregation, 'merge'> & { readonly options?: OperatorOptions } {
  if (kind !== 'session') return { options: first as OperatorOptions }
  const merge = checkCallback('session merger of aggregate()', first)
  return { merge, options: second as OperatorOptions }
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
    checkSameBuilder(method, this.plan, other.plan)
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
  one: Pick<DslPlan, 'graph'>,
  other: Pick<DslPlan, 'graph'>,
): void {
  if (one.graph === other.graph) return
  throw new TopologyError(`Both sides of ${method} must come from the same StreamsBuilder`)
}
