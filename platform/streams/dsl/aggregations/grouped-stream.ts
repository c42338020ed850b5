import type { StoreBuilder } from '../../api/store-builder.ts'
import { checkOptions, isNull } from '../api/arguments.ts'
import type { Operator } from '../graph/dsl-graph.ts'
import {
  keyValueStore,
  MATERIALIZED_OPTIONS,
  parseMaterialized,
  planStore,
  type MaterializedOptions,
  type StorePlan,
} from '../graph/materialized.ts'
import {
  inheritSerdes,
  type OperatorOptions,
  type DslPlan,
  type SerdePair,
  type StreamPlan,
  type TableLookup,
  type TablePlan,
} from '../graph/plans.ts'
import { repartition } from '../graph/repartition.ts'
import { OldValues, storeLookup, TableStore } from '../graph/table-output.ts'
import { TABLE_OPTIONS } from '../operators/table-operators.ts'
import type { Aggregation } from './aggregation.ts'

/** The parts of an aggregation that depend on its type of window. */
export interface AggregateNode extends Pick<SerdePair, 'keySerde'> {
  readonly store: StoreBuilder
  readonly operator: Operator
  readonly lookup: TableLookup
  /** How long after its end a window closes. */
  readonly closeDelayMs?: number
}

/** How records are assigned to the rows of an aggregation: by key alone, or also by a window. */
export interface Windowing {
  readonly kind: 'none' | 'time' | 'sliding' | 'session'
  readonly describe: (
    aggregation: Aggregation,
    store: StorePlan,
    oldValues: OldValues,
  ) => AggregateNode
}

export const NO_WINDOWS: Windowing = {
  kind: 'none',
  describe: (aggregation, store, oldValues) => ({
    store: keyValueStore(store),
    keySerde: store.options.keySerde,
    lookup: storeLookup(store.name),
    operator: aggregateByKey(aggregation, store.name, oldValues),
  }),
}

/** A stream after `groupBy` or `groupByKey`, to which any number of aggregations can be added. */
export class GroupedStream {
  readonly stream: StreamPlan
  readonly name: string | undefined
  /** All aggregations of a named group share one repartition topic. */
  #shared: StreamPlan | undefined

  constructor(stream: StreamPlan, options: OperatorOptions) {
    this.stream = { ...stream, ...inheritSerdes(options, stream) }
    this.name = options.name
  }

  aggregate(
    aggregation: Aggregation,
    { kind, describe }: Windowing,
    options: OperatorOptions = {},
  ): TablePlan {
    const { graph, keySerde } = this.stream
    const { operator, valueSerde } = aggregation
    const materialized = parseAggregateOptions(operator, kind, options)
    const prefix = operator === 'reduce()' ? 'KSTREAM-REDUCE' : 'KSTREAM-AGGREGATE'
    const isUnnamed = options.materialized !== undefined && materialized.name === undefined
    // Java skips an index here to keep the names that its old versions generated.
    if (isUnnamed && operator === 'count()' && kind !== 'sliding') graph.storeName(prefix)
    const store = planStore(graph, prefix, materialized, { keySerde, valueSerde })
    const name = graph.nodeName(prefix, options.name)
    const oldValues = new OldValues()
    const parts = describe(aggregation, store, oldValues)
    const input = this.partitioned(store)
    const node = graph.addOperator(name, [input.node], parts.operator, [parts.store])
    return aggregateTable({ graph, node, sources: input.sources }, parts, store, oldValues)
  }

  /** Repartitions the stream if its key may have changed. */
  partitioned(store: StorePlan): StreamPlan {
    const { stream } = this
    if (!stream.needsRepartition) return stream
    const serdes = { keySerde: stream.keySerde ?? store.options.keySerde }
    const partitioned = repartition(stream, this.name ?? store.name, serdes, this.#shared)
    if (this.name !== undefined) this.#shared = partitioned
    stream.graph.add(partitioned.node)
    return partitioned
  }
}

export function parseAggregateOptions(
  operator: string,
  kind: Windowing['kind'],
  options: OperatorOptions,
): MaterializedOptions {
  checkOptions(operator, options, TABLE_OPTIONS)
  const known = kind === 'none' ? undefined : [...MATERIALIZED_OPTIONS, 'retentionMs']
  return parseMaterialized(operator, options.materialized, known)
}

/** The table that the last node of an aggregation forwards. */
export function aggregateTable(
  plan: DslPlan,
  { keySerde, lookup, closeDelayMs }: AggregateNode,
  store: StorePlan,
  oldValues: OldValues,
): TablePlan {
  plan.node.closeDelayMs = closeDelayMs
  return {
    ...plan,
    keySerde,
    valueSerde: store.options.valueSerde,
    queryableStoreName: store.queryableStoreName,
    lookup: () => lookup,
    enableOldValues: oldValues.enable,
  }
}

function aggregateByKey(
  { initial, add }: Aggregation,
  storeName: string,
  oldValues: OldValues,
): Operator {
  return (context) => {
    const store = new TableStore(context, storeName, oldValues)
    return (record) => {
      const { key, value } = record
      if (isNull(key) || isNull(value)) {
        context.dropRecord(`its ${isNull(key) ? 'key' : 'value'} is null in an aggregation`)
        return
      }
      const row = store.row(key)
      // The old value is a separate copy, because an aggregator may modify its argument.
      const oldValue = store.needsOldValue ? (store.value(key) ?? initial()) : null
      const aggregate = add(key, value, row === null ? initial() : row.value)
      store.update(record, aggregate, oldValue, Math.max(record.timestampMs, row?.timestampMs ?? 0))
    }
  }
}
