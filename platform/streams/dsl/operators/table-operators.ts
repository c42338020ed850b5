// The operators that create a table from a stream, derive a table from a table, or end one.
import { ConfigError } from '../../../../src/base/errors.ts'
import type { TableUpdate } from '../../api/record.ts'
import { checkCallback, checkOptions, isNull } from '../api/arguments.ts'
import type { Named } from '../api/options.ts'
import { forwardAs, type Operator } from '../graph/dsl-graph.ts'
import {
  keyValueStore,
  parseMaterialized,
  planStore,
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
import { OldValues, rowOrNull, storeLookup, TableStore } from '../graph/table-output.ts'

export const TABLE_OPTIONS: readonly string[] = ['name', 'materialized']

/** Applies each record as an update. A null store name only forwards the updates. */
export function tableSource(storeName: string | null, oldValues: OldValues): Operator {
  return (context) => {
    const store = storeName === null ? null : new TableStore(context, storeName, oldValues)
    return (record) => {
      const { key, timestampMs } = record
      const newValue = record.value ?? null
      if (isNull(key)) context.dropRecord('its key is null, and a table needs a key')
      else if (store === null) forwardAs(context, record, key, { newValue, oldValue: null })
      else
        store.update(record, newValue, store.needsOldValue ? store.value(key) : null, timestampMs)
    }
  }
}

/** As in Java, the table has a store only if the store is named or another operator needs it. */
export function addTableSource(input: DslPlan, name: string, plan: StorePlan): TablePlan {
  const { graph, sources } = input
  const { queryableStoreName } = plan
  const store = keyValueStore(plan)
  const oldValues = new OldValues()
  let isMaterialized = queryableStoreName !== null
  const node = graph.addOperator(
    name,
    [input.node],
    (context) => tableSource(isMaterialized ? store.name : null, oldValues)(context),
    () => (isMaterialized ? [store] : []),
  )
  return {
    graph,
    node,
    sources,
    ...inheritSerdes(plan.options, {}),
    queryableStoreName,
    lookup() {
      isMaterialized = true
      return storeLookup(store.name)
    },
    enableOldValues(mayMaterialize) {
      isMaterialized ||= mayMaterialize
      return isMaterialized && oldValues.enable()
    },
  }
}

export function addToTable(stream: StreamPlan, options: OperatorOptions): TablePlan {
  checkOptions('toTable()', options, TABLE_OPTIONS)
  const materialized = parseMaterialized('toTable()', options.materialized)
  const name = stream.graph.nodeName('KSTREAM-TOTABLE', options.name)
  const store = planStore(stream.graph, 'KSTREAM-TOTABLE', materialized, stream)
  const input = stream.needsRepartition ? repartition(stream, name, store.options) : stream
  return addTableSource(input, name, store)
}

export function addToStream(table: TablePlan, options: Named): StreamPlan {
  checkOptions('toStream()', options, ['name'])
  const { graph, sources, keySerde, valueSerde } = table
  const node = graph.addOperator<TableUpdate<unknown>>(
    graph.nodeName('KTABLE-TOSTREAM', options.name),
    [table.node],
    (context) => (record) => forwardAs(context, record, record.key, record.value.newValue),
  )
  return { graph, node, sources, keySerde, valueSerde, needsRepartition: false }
}

/** Computes a row's value from the value in the parent table. Null deletes the row. */
interface Derivation {
  readonly operator: string
  readonly prefix: string
  readonly inherited: SerdePair
  readonly isFilter: boolean
  readonly derive: (value: unknown, key: unknown) => unknown
}

export function addTableFilter(
  table: TablePlan,
  kind: 'filter' | 'filterNot',
  predicate: unknown,
  options: OperatorOptions,
): TablePlan {
  const test = checkCallback(`predicate of ${kind}()`, predicate)
  const wanted = kind === 'filter'
  return addDerivedTable(table, options, {
    operator: `${kind}()`,
    prefix: 'KTABLE-FILTER',
    inherited: table,
    isFilter: true,
    derive: (value, key) => (Boolean(test(key, value)) === wanted ? value : null),
  })
}

export function addTableMapValues(
  table: TablePlan,
  mapper: unknown,
  options: OperatorOptions,
): TablePlan {
  return addDerivedTable(table, options, {
    operator: 'mapValues()',
    prefix: 'KTABLE-MAPVALUES',
    inherited: { keySerde: table.keySerde },
    isFilter: false,
    derive: checkCallback('mapper of mapValues()', mapper),
  })
}

function addDerivedTable(
  parent: TablePlan,
  options: OperatorOptions,
  derivation: Derivation,
): TablePlan {
  const { graph, sources } = parent
  const plan = planDerivedStore(parent, options, derivation)
  const storeName = plan?.queryableStoreName ?? null
  const oldValues = new OldValues()
  // With old values, a filter can omit the tombstone of a row that it never let through.
  if (derivation.isFilter && parent.enableOldValues(false)) oldValues.enable()
  const node = graph.addOperator(
    graph.nodeName(derivation.prefix, options.name),
    [parent.node],
    deriveUpdates(derivation, storeName, oldValues),
    plan === null || storeName === null ? [] : [keyValueStore(plan)],
  )
  return {
    graph,
    node,
    sources,
    ...inheritSerdes(plan?.options ?? {}, derivation.inherited),
    queryableStoreName: storeName,
    lookup: () =>
      storeName === null ? deriveLookup(parent.lookup(), derivation) : storeLookup(storeName),
    enableOldValues: (mayMaterialize) =>
      (storeName !== null || parent.enableOldValues(mayMaterialize)) && oldValues.enable(),
  }
}

/** Without a store name, `materialized` only sets the table's serdes. */
function planDerivedStore(
  { graph }: TablePlan,
  options: OperatorOptions,
  { operator, prefix, inherited }: Derivation,
): StorePlan | null {
  checkOptions(operator, options, TABLE_OPTIONS)
  if (options.materialized === undefined) return null
  const materialized = parseMaterialized(operator, options.materialized)
  const { name, storeType, caching, logging } = materialized
  if (name === undefined && (storeType ?? caching ?? logging) !== undefined) {
    throw new ConfigError(
      `${operator} has a store only if the store is named; add "name" to "materialized", or remove storeType, caching and logging`,
    )
  }
  return planStore(graph, prefix, materialized, inherited)
}

function deriveUpdates(
  { derive, isFilter }: Derivation,
  storeName: string | null,
  oldValues: OldValues,
): Operator<TableUpdate<unknown>> {
  const apply = (value: unknown, key: unknown): unknown =>
    value === null ? null : derive(value, key)
  return (context) => {
    const store = storeName === null ? null : new TableStore(context, storeName, oldValues)
    const { isEnabled } = oldValues
    return (record) => {
      const { key, value: change } = record
      const newValue = apply(change.newValue, key)
      let oldValue: unknown = null
      if (isEnabled) oldValue = store === null ? apply(change.oldValue, key) : store.value(key)
      if (isFilter && isEnabled && newValue === null && oldValue === null) return
      if (store === null) forwardAs(context, record, key, { newValue, oldValue })
      else store.update(record, newValue, oldValue, record.timestampMs)
    }
  }
}

function deriveLookup(parent: TableLookup, { derive }: Derivation): TableLookup {
  return {
    stores: parent.stores,
    open(context) {
      const rowOf = parent.open(context)
      return (key) => {
        const row = rowOf(key)
        return row === null ? null : rowOrNull(derive(row.value, key), row.timestampMs)
      }
    },
  }
}
