// The counterpart of SpecBuilder in TopologyRunner.java. Both must take names in the same order.
import {
  JoinWindows,
  Serdes,
  SessionWindows,
  SlidingWindows,
  Stores,
  StreamsBuilder,
  Suppressed,
  TimeWindows,
  type KGroupedStream,
  type KStream,
  type KTable,
  type Processor,
  type Topology,
  type Windowed,
} from '../../../platform/streams/index.ts'
import type {
  Aggregation,
  GroupSpec,
  StreamJoinSpec,
  StreamOperator,
  StreamSpec,
  TableJoinSpec,
  TableSpec,
  TopologySpec,
  WindowedSpec,
} from './topology-spec.ts'

type Text = string | null
type Stream = KStream<Text, Text>
/** `KStream` is invariant, so a stream whose type excludes null is not a `Stream`. */
type NarrowStream = Pick<Stream, 'kind'>
type WindowedTable = KTable<Windowed<string>, string | number>
type Table = KTable<string, string>

const TEXT = Serdes.nullable(Serdes.string())
const SERDES = { keySerde: TEXT, valueSerde: TEXT }
const BURST_SHIFTS = [0, 7, -4, 0]

export const newKey = (value: Text): Text =>
  !value || value.startsWith('x') ? null : value.charAt(0)
const tag = (key: Text): Text => (key === null || key.length < 3 ? key : 'long')
/** Limits the size of an aggregate, whose length must still vary. */
const tail = (sum: string): string => sum.slice(-100 - (sum.length % 7))
const isKept = (_key: Text, value: Text): boolean => value?.startsWith('b') !== true
const isDropped = (_key: Text, value: Text): boolean => value?.startsWith('c') === true
const mapped = (value: Text, key: Text): Text =>
  value === null || value.endsWith('7') ? null : `${value}.${tag(key)}`
const regroupedKey = (value: string): Text =>
  value.startsWith('x') ? null : `g${value.length % 3}`
const joiner = (left: Text, right: Text): string => `${left}&${right}`
const reducer = (left: Text, right: Text): Text => tail(`${left}+${right}`)
const merger = (_key: Text, left: Text, right: Text): string => `${left}|${right}`
const initializer = (): string => '0'
const adder =
  (aggregation: Aggregation) =>
  (key: Text, value: Text, sum: Text): Text =>
    aggregation === 'resettable' && isDropped(key, value) ? null : tail(`${sum}+${value}`)

export function topologyFromSpec(spec: TopologySpec): Topology {
  return new SpecBuilder(spec).build()
}

class SpecBuilder {
  readonly #builder = new StreamsBuilder()
  readonly #streams = new Map<string, Stream>()
  readonly #tables = new Map<string, Table>()
  readonly #spec: TopologySpec
  #ids = 0

  constructor(spec: TopologySpec) {
    this.#spec = spec
  }

  build(): Topology {
    this.#stream(this.#spec.topology).to('out', { ...SERDES, ...this.#named() })
    return this.#builder.build()
  }

  #id(): string {
    return `n${this.#ids++}`
  }

  #named(): { name?: string } {
    return this.#spec.naming === 'generated' ? {} : { name: this.#id() }
  }

  #stored(): { name?: string; materialized?: string } {
    const named = this.#named()
    return this.#spec.naming === 'materialized' ? { ...named, materialized: this.#id() } : named
  }

  #ms(ticks: number): number {
    return ticks * this.#spec.tickMs
  }

  #stream(spec: StreamSpec): Stream {
    return this.#narrowStream(spec) as Stream
  }

  #narrowStream(spec: StreamSpec): NarrowStream {
    switch (spec.op) {
      case 'stream': {
        const stream =
          this.#streams.get(spec.topic) ??
          this.#builder.stream(spec.topic, { ...SERDES, ...this.#named() })
        this.#streams.set(spec.topic, stream)
        return stream
      }
      case 'toStream':
        return this.#table(spec.from).toStream(this.#named())
      case 'windowed':
        return this.#windowed(spec)
      case 'merge':
        return this.#stream(spec.from).merge(this.#stream(spec.other), this.#named())
      case 'streamJoin':
        return this.#streamJoin(spec)
      case 'tableJoin': {
        const [from, other] = [this.#stream(spec.from), this.#table(spec.other)]
        const options = { ...SERDES, ...this.#named() }
        return spec.type === 'inner'
          ? from.join(other, joiner, options)
          : from.leftJoin(other, joiner, options)
      }
      case 'globalJoin': {
        const from = this.#stream(spec.from)
        const other = this.#builder.globalTable(spec.topic, { ...SERDES, ...this.#stored() })
        return spec.type === 'inner'
          ? from.join(other, (_key, value) => newKey(value), joiner, this.#named())
          : from.leftJoin(other, (_key, value) => newKey(value), joiner, this.#named())
      }
      default:
        return this.#operator(spec.op, this.#stream(spec.from))
    }
  }

  #operator(op: StreamOperator, from: Stream): NarrowStream {
    const named = this.#named()
    switch (op) {
      case 'filter':
        return from.filter(isKept, named)
      case 'filterNot':
        return from.filterNot(isDropped, named)
      case 'map':
        return from.map((key, value) => [newKey(value), tag(key)], named)
      case 'mapValues':
        return from.mapValues(mapped, named)
      case 'flatMap':
        return from.flatMap(
          (key, value) => [key, newKey(value)].map((each): [Text, Text] => [each, value]),
          named,
        )
      case 'flatMapValues':
        return from.flatMapValues(
          (value, key) => (value === null ? [] : [value, tag(key), value]),
          named,
        )
      case 'selectKey':
        return from.selectKey((_key, value) => newKey(value), named)
      case 'repartition':
        return from.repartition({ ...SERDES, ...named })
      case 'split': {
        const { first, second, rest } = from
          .split(named)
          .branch('first', isDropped)
          .branch('second', isKept)
          .defaultBranch('rest')
        first.to('first')
        rest.to('rest')
        return second
      }
      case 'burst':
        return from.processValues(() => burst(this.#ms(1)), named)
      case 'punctuate':
        this.#builder.addStateStore(PENDING)
        return from.process(() => punctuating(this.#ms(9)), { ...named, stores: ['pending'] })
    }
  }

  #streamJoin(spec: StreamJoinSpec): NarrowStream {
    const [from, other] = [this.#stream(spec.from), this.#stream(spec.other)]
    const windows = JoinWindows.of({
      timeDifferenceMs: this.#ms(spec.before),
      afterMs: this.#ms(spec.after),
      graceMs: this.#ms(spec.grace),
    })
    const { name, materialized: storeName } = this.#stored()
    const options = { ...SERDES, otherValueSerde: TEXT, name, storeName }
    if (spec.type === 'inner') return from.join(other, joiner, windows, options)
    if (spec.type === 'left') return from.leftJoin(other, joiner, windows, options)
    return from.outerJoin(other, joiner, windows, options)
  }

  #cogroup(spec: GroupSpec, grouped: KGroupedStream<string, Text>) {
    if (spec.other === undefined) return null
    return grouped
      .cogroup(adder(spec.aggregation))
      .cogroup(this.#group(spec, spec.other), (_key, value, sum) => tail(`${sum}*${value}`))
  }

  #group(spec: GroupSpec, input = spec.from): KGroupedStream<string, Text> {
    const from = this.#stream(input)
    const options = { ...SERDES, ...this.#named() }
    return spec.rekey
      ? from.groupBy((_key, value) => newKey(value), options)
      : from.groupByKey(options)
  }

  #windowed(spec: WindowedSpec): NarrowStream {
    let table = this.#windowedTable(spec) as WindowedTable
    if (spec.emit === 'suppressed') {
      table = table.suppress(Suppressed.untilWindowCloses(), this.#named())
    } else if (spec.emit === 'rateLimited') {
      table = table.suppress(Suppressed.untilTimeLimit(this.#ms(5)), this.#named())
    }
    const updates = table.toStream(this.#named())
    // This sink has no serdes of its own, so it shows which ones the stream inherits.
    // After a cogroup, Java's inherits no windowed serde.
    if (spec.other === undefined) updates.to(`windows-${this.#id()}`)
    return updates.map(
      ({ key, window }, value) => [
        key,
        value === null ? null : `${value}@${window.startMs}-${window.endMs}`,
      ],
      this.#named(),
    )
  }

  #windowedTable(spec: WindowedSpec): Pick<WindowedTable, 'kind'> {
    const { window, aggregation } = spec
    const grouped = this.#group(spec)
    const cogrouped = this.#cogroup(spec, grouped)
    const [sizeMs, graceMs] = [this.#ms(window.size), this.#ms(window.grace)]
    const strategy = spec.emit === 'onClose' ? 'onWindowClose' : 'onWindowUpdate'
    const options = this.#stored()
    if (window.type === 'session') {
      const windows = SessionWindows.of({ inactivityGapMs: sizeMs, graceMs })
      if (cogrouped !== null)
        return cogrouped.windowedBy(windows).aggregate(initializer, merger, options)
      const sessions = grouped.windowedBy(windows).emitStrategy(strategy)
      if (aggregation === 'count') return sessions.count(options)
      if (aggregation === 'reduce') return sessions.reduce(reducer, options)
      return sessions.aggregate((): Text => initializer(), adder(aggregation), merger, options)
    }
    const windows =
      window.type === 'time'
        ? TimeWindows.of({ sizeMs, advanceMs: this.#ms(window.advance), graceMs })
        : SlidingWindows.of({ timeDifferenceMs: sizeMs, graceMs })
    if (cogrouped !== null) return cogrouped.windowedBy(windows).aggregate(initializer, options)
    const windowed = grouped.windowedBy(windows).emitStrategy(strategy)
    if (aggregation === 'count') return windowed.count(options)
    if (aggregation === 'reduce') return windowed.reduce(reducer, options)
    return windowed.aggregate(initializer, adder(aggregation), options)
  }

  #table(spec: TableSpec): Table {
    switch (spec.op) {
      case 'table': {
        const table =
          this.#tables.get(spec.topic) ??
          this.#builder.table(spec.topic, { ...SERDES, ...this.#stored() })
        this.#tables.set(spec.topic, table)
        return table
      }
      case 'toTable':
        return this.#stream(spec.from).toTable(this.#stored())
      case 'grouped': {
        const grouped = this.#group(spec)
        const cogrouped = this.#cogroup(spec, grouped)
        if (cogrouped !== null) return cogrouped.aggregate(initializer, this.#stored())
        if (spec.aggregation === 'count') return this.#asText(grouped.count(this.#stored()))
        if (spec.aggregation === 'reduce') return grouped.reduce(reducer, this.#stored())
        return grouped.aggregate(initializer, adder(spec.aggregation), this.#stored())
      }
      case 'filter':
        return this.#table(spec.from).filter(isKept, this.#stored())
      case 'filterNot':
        return this.#table(spec.from).filterNot(isDropped, this.#stored())
      case 'mapValues':
        return this.#table(spec.from).mapValues(mapped, this.#stored())
      case 'regrouped':
        return this.#regrouped(this.#table(spec.from), spec.aggregation)
      case 'suppress': {
        const { limit, maxRecords } = spec
        const buffer =
          maxRecords === undefined ? {} : ({ maxRecords, whenFull: 'emitEarly' } as const)
        const suppressed = Suppressed.untilTimeLimit(this.#ms(limit), buffer)
        return this.#table(spec.from).suppress(suppressed, this.#named())
      }
      default:
        return this.#tableJoin(spec)
    }
  }

  #regrouped(from: Table, aggregation: Aggregation): Table {
    const grouping = { ...SERDES, ...this.#named() }
    const grouped = from.groupBy((_key, value) => [regroupedKey(value), value], grouping)
    const options = this.#stored()
    const subtract = (sum: Text, value: Text): Text => `${sum}-${value}`
    if (aggregation === 'count') return this.#asText(grouped.count(options))
    if (aggregation === 'reduce') return grouped.reduce(reducer, subtract, options)
    return grouped.aggregate(
      initializer,
      adder(aggregation),
      (_key, value, sum) => subtract(sum, value),
      options,
    )
  }

  #asText(counts: KTable<string, number>): Table {
    return counts.mapValues((count) => `#${count}`, this.#named())
  }

  #tableJoin(spec: TableJoinSpec): Table {
    const [from, other] = [this.#table(spec.from), this.#table(spec.other)]
    const options = this.#stored()
    if (spec.type === 'outer') return from.outerJoin(other, joiner, options)
    if (spec.op === 'join') {
      return spec.type === 'inner'
        ? from.join(other, joiner, options)
        : from.leftJoin(other, joiner, options)
    }
    return spec.type === 'inner'
      ? from.join(other, newKey, joiner, options)
      : from.leftJoin(other, newKey, joiner, options)
  }
}

function burst(tickMs: number): Processor<Text, Text, Text, Text> {
  return {
    process(record, context) {
      for (const shift of BURST_SHIFTS) {
        context.forward({
          ...record,
          timestampMs: Math.max(0, record.timestampMs + shift * tickMs),
        })
      }
    },
  }
}

const PENDING = Stores.keyValue('pending')

function punctuating(intervalMs: number): Processor<Text, Text, Text, Text> {
  return {
    init(context) {
      const pending = context.getStateStore(PENDING)
      const flush = (timestampMs: number): void => {
        for (const entry of pending.all()) {
          const value = `${entry.value}@${context.currentStreamTimeMs()}`
          context.forward({ key: entry.key, value, timestampMs, headers: [] })
          pending.delete(entry.key)
        }
      }
      context.schedule(intervalMs, 'streamTime', flush)
      context.schedule(1000, 'wallClockTime', flush)
    },
    process({ key, value }, context) {
      if (key !== null) context.getStateStore(PENDING).put(key, value)
    },
  }
}
