import type { TableUpdate } from '../../api/record.ts'
import { checkCallback, checkOptions } from '../api/arguments.ts'
import { forwardAs, passThrough, type Operator } from '../graph/dsl-graph.ts'
import { keyValueStore, parseMaterialized, planStore } from '../graph/materialized.ts'
import {
  inheritSerdes,
  type JoinType,
  type OperatorOptions,
  type TableLookup,
  type TablePlan,
} from '../graph/plans.ts'
import { OldValues, rowOrNull, storeLookup, TableStore } from '../graph/table-output.ts'
import { TABLE_OPTIONS } from '../operators/table-operators.ts'
import { JOIN_METHODS } from './stream-table-join.ts'

/** Returns null if the join has no row for these values. */
type RowJoiner = (own: unknown, other: unknown, key: unknown) => unknown

export function addTableTableJoin(
  left: TablePlan,
  right: TablePlan,
  type: JoinType,
  joiner: unknown,
  options: OperatorOptions = {},
): TablePlan {
  const method = JOIN_METHODS[type]
  const join = rowJoiner(type, joiner)
  checkOptions(method, options, TABLE_OPTIONS)
  const { graph } = left
  const inherited = { keySerde: left.keySerde }
  const store =
    options.materialized === undefined
      ? null
      : planStore(graph, 'KTABLE-MERGE', parseMaterialized(method, options.materialized), inherited)
  const mergeName = graph.nodeName('KTABLE-MERGE', options.name)
  const sources = graph.copartition(left.sources, right.sources)
  if (type !== 'inner') left.enableOldValues(true)
  if (type === 'outer') right.enableOldValues(true)
  const lefts = left.lookup()
  const rights = right.lookup()
  const oldValues = new OldValues()
  const sides = [
    graph.addOperator(
      graph.nodeName('KTABLE-JOINTHIS', options.name, '-join-this'),
      [left.node],
      joinSide(rights, type === 'inner', join, oldValues),
      rights.stores,
    ),
    graph.addOperator(
      graph.nodeName('KTABLE-JOINOTHER', options.name, '-join-other'),
      [right.node],
      joinSide(lefts, type !== 'outer', (own, other, key) => join(other, own, key), oldValues),
      lefts.stores,
    ),
  ]
  const node =
    store === null
      ? graph.addOperator(mergeName, sides, passThrough)
      : graph.addOperator(mergeName, sides, storeChanges(store.name, oldValues), [
          keyValueStore(store),
        ])
  return {
    graph,
    node,
    sources,
    ...inheritSerdes(store?.options ?? {}, inherited),
    queryableStoreName: store?.queryableStoreName ?? null,
    lookup: () => (store === null ? joinLookup(lefts, rights, join) : storeLookup(store.name)),
    enableOldValues() {
      // Each side would see cached rows that the other has not forwarded yet, and so compute old
      // values that were never emitted. A cached result takes them from its store.
      if (store?.options.caching !== true)
        graph.flushImmediately([...lefts.stores, ...rights.stores])
      return left.enableOldValues(true) && right.enableOldValues(true) && oldValues.enable()
    },
  }
}

function rowJoiner(type: JoinType, joiner: unknown): RowJoiner {
  const join = checkCallback(`joiner of ${JOIN_METHODS[type]}`, joiner)
  return (left, right, key) => {
    if (left === null && (type !== 'outer' || right === null)) return null
    return right === null && type === 'inner' ? null : join(left, right, key)
  }
}

function joinSide(
  others: TableLookup,
  needsMatch: boolean,
  join: RowJoiner,
  oldValues: OldValues,
): Operator<TableUpdate<unknown>> {
  return (context) => {
    const rowOf = others.open(context)
    return (record) => {
      const { key, value: change } = record
      const row = rowOf(key)
      if (row === null && (needsMatch || (change.newValue ?? change.oldValue) === null)) return
      const other = row?.value ?? null
      const newValue = join(change.newValue, other, key)
      const oldValue = oldValues.isEnabled ? join(change.oldValue, other, key) : null
      const timestampMs = Math.max(record.timestampMs, row?.timestampMs ?? 0)
      forwardAs(context, record, key, { newValue, oldValue }, timestampMs)
    }
  }
}

function storeChanges(storeName: string, oldValues: OldValues): Operator<TableUpdate<unknown>> {
  return (context) => {
    const store = new TableStore(context, storeName, oldValues)
    return (record) =>
      store.update(record, record.value.newValue, record.value.oldValue, record.timestampMs)
  }
}

function joinLookup(lefts: TableLookup, rights: TableLookup, join: RowJoiner): TableLookup {
  return {
    stores: [...lefts.stores, ...rights.stores],
    open(context) {
      const leftOf = lefts.open(context)
      const rightOf = rights.open(context)
      return (key) => {
        const left = leftOf(key)
        const right = rightOf(key)
        const timestampMs = Math.max(left?.timestampMs ?? -1, right?.timestampMs ?? -1)
        return rowOrNull(join(left?.value ?? null, right?.value ?? null, key), timestampMs)
      }
    },
  }
}
