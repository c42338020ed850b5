import { isDeepStrictEqual } from 'node:util'
import { Reader } from '../../../../src/wire/reader.ts'
import { Writer } from '../../../../src/wire/writer.ts'
import type { TableUpdate } from '../../api/record.ts'
import type { Serde } from '../../api/serde.ts'
import { serdeOption } from '../../serdes/serde-option.ts'
import { checkCallback, checkOptions, checkPair, isNull } from '../api/arguments.ts'
import { forwardAs, type DslNode, type Operator } from '../graph/dsl-graph.ts'
import { keyValueStore, parseMaterialized, planStore } from '../graph/materialized.ts'
import {
  inheritSerdes,
  type OperatorOptions,
  type DslPlan,
  type TablePlan,
} from '../graph/plans.ts'
import { writeInternalTopic } from '../graph/repartition.ts'
import { OldValues, storeLookup, TableStore } from '../graph/table-output.ts'
import { TABLE_OPTIONS } from '../operators/table-operators.ts'
import type { TableAggregation } from './aggregation.ts'

/** The last byte of a serialized `TableUpdate` indicates which values it holds. */
const ONLY_OLD = 0
const ONLY_NEW = 1
const NEW_AND_OLD = 2

/** A table after `groupBy`, to which any number of aggregations can be added. */
export class GroupedTable {
  readonly selected: DslPlan
  readonly #name: string | undefined
  /** All aggregations of a named group share one repartition topic. */
  #shared: DslNode | undefined

  constructor(table: TablePlan, selector: unknown, options: OperatorOptions) {
    const operator = regroup(selector)
    checkOptions('groupBy()', options, ['name', 'keySerde', 'valueSerde'])
    const { graph, sources } = table
    const name = graph.nodeName('KTABLE-SELECT', options.name)
    const node = graph.addOperator(name, [table.node], operator)
    table.enableOldValues(true)
    this.selected = { graph, node, sources, ...inheritSerdes(options, {}) }
    this.#name = options.name
  }

  aggregate(aggregation: TableAggregation, options: OperatorOptions): TablePlan {
    const { graph, keySerde, node: parent } = this.selected
    const { operator, valueSerde } = aggregation
    checkOptions(operator, options, TABLE_OPTIONS)
    const materialized = parseMaterialized(operator, options.materialized)
    const store = planStore(graph, 'KTABLE-AGGREGATE', materialized, { keySerde, valueSerde })
    const internal = {
      topic: `${this.#name ?? store.name}-repartition`,
      sinkName: graph.nodeName('KSTREAM-SINK', options.name, '-sink'),
      sourceName: graph.nodeName('KSTREAM-SOURCE', options.name, '-source'),
      keySerde: keySerde ?? store.options.keySerde,
      valueSerde: changeSerde(serdeOption('valueSerde', this.selected.valueSerde)),
    }
    const source = graph.add(
      this.#shared ?? {
        name: internal.sourceName,
        parents: [parent],
        write: (topology) => writeInternalTopic(topology, [parent.name], internal),
      },
    )
    if (this.#name !== undefined) this.#shared = source
    const oldValues = new OldValues()
    const node = graph.addOperator(
      graph.nodeName(operator === 'reduce()' ? 'KTABLE-REDUCE' : 'KTABLE-AGGREGATE', options.name),
      [source],
      aggregateChanges(aggregation, store.name, oldValues),
      [keyValueStore(store)],
    )
    return {
      graph,
      node,
      sources: [source.name],
      ...inheritSerdes(store.options, {}),
      queryableStoreName: store.queryableStoreName,
      lookup: () => storeLookup(store.name),
      enableOldValues: oldValues.enable,
    }
  }
}

/** An update that stays in its group remains one record, so it has no intermediate result (KIP-904). */
function regroup(selector: unknown): Operator<TableUpdate<unknown>> {
  const role = 'selector of groupBy()'
  const select = checkCallback(role, selector)
  const pairOf = (key: unknown, value: unknown): readonly [unknown, unknown] | null => {
    if (value === null) return null
    const pair = checkPair(role, select(key, value))
    return isNull(pair[0]) || isNull(pair[1]) ? null : pair
  }
  return (context) => (record) => {
    const added = pairOf(record.key, record.value.newValue)
    const removed = pairOf(record.key, record.value.oldValue)
    if (added !== null && removed !== null && isDeepStrictEqual(added[0], removed[0])) {
      forwardAs(context, record, removed[0], { newValue: added[1], oldValue: removed[1] })
      return
    }
    if (removed !== null) {
      forwardAs(context, record, removed[0], { newValue: null, oldValue: removed[1] })
    }
    if (added !== null) forwardAs(context, record, added[0], { newValue: added[1], oldValue: null })
    else if (record.value.newValue !== null) {
      context.dropRecord('groupBy() selected a null key or value for it')
    }
  }
}

function aggregateChanges(
  { initial, add, subtract }: TableAggregation,
  storeName: string,
  oldValues: OldValues,
): Operator<TableUpdate<unknown>> {
  return (context) => {
    const store = new TableStore(context, storeName, oldValues)
    return (record) => {
      const { key, value: change } = record
      const row = store.row(key)
      // The old value is a separate copy, because an aggregator may modify its argument.
      const oldValue = store.needsOldValue ? store.value(key) : null
      let aggregate: unknown = row?.value ?? null
      if (change.oldValue !== null && row !== null) {
        aggregate = subtract(key, change.oldValue, aggregate)
      }
      if (change.newValue !== null) aggregate = add(key, change.newValue, aggregate ?? initial())
      store.update(record, aggregate, oldValue, Math.max(record.timestampMs, row?.timestampMs ?? 0))
    }
  }
}

function changeSerde(inner: Serde<unknown>): Serde<TableUpdate<unknown>> {
  return {
    serialize({ newValue, oldValue }, topic) {
      const writer = new Writer(64)
      if (newValue !== null) {
        const bytes = inner.serialize(newValue, topic)
        if (oldValue !== null) writer.varint(bytes.length)
        writer.bytes(bytes)
      }
      if (oldValue === null) writer.uint8(ONLY_NEW)
      else {
        writer.bytes(inner.serialize(oldValue, topic))
        writer.uint8(newValue === null ? ONLY_OLD : NEW_AND_OLD)
      }
      return writer.toBuffer()
    },
    deserialize(bytes, topic) {
      const layout = bytes.at(-1) ?? -1
      if (layout < ONLY_OLD || layout > NEW_AND_OLD) {
        throw new Error(`expected a table update that ends in 0, 1 or 2, not in ${layout}`)
      }
      const reader = new Reader(bytes, 0, bytes.length - 1)
      const read = (count: number): unknown => inner.deserialize(reader.bytes(count), topic) ?? null
      let newValue: unknown = null
      if (layout !== ONLY_OLD) {
        newValue = read(layout === ONLY_NEW ? reader.remaining : reader.varint())
      }
      return { newValue, oldValue: layout === ONLY_NEW ? null : read(reader.remaining) }
    },
    prepare: async (use) => inner.prepare?.(use),
  }
}
