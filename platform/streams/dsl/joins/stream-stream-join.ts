import { TopologyError } from '../../api/errors.ts'
import type { Serde } from '../../api/serde.ts'
import type { StoreBuilder } from '../../api/store-builder.ts'
import type { WindowStore } from '../../api/stores.ts'
import { serdeOption } from '../../serdes/serde-option.ts'
import { describeValue } from '../../serdes/value-checks.ts'
import { Stores } from '../../state/stores.ts'
import { checkCallback, checkOptions, isNull, type Callback } from '../api/arguments.ts'
import type { StorageOptions } from '../api/options.ts'
import { JoinWindows } from '../api/windows.ts'
import {
  forwardAs,
  passThrough,
  requireNullKeys,
  type DslGraph,
  type Operator,
} from '../graph/dsl-graph.ts'
import { withChangelogHeaders } from '../graph/materialized.ts'
import type { JoinType, OperatorOptions, StreamPlan } from '../graph/plans.ts'
import { JOIN_METHODS, partitionForJoin } from './stream-table-join.ts'
import { UnmatchedRecords, unmatchedStore, type JoinSerdes } from './unmatched-records.ts'

const OPTIONS = [
  'name',
  'storeName',
  'keySerde',
  'valueSerde',
  'otherValueSerde',
  'storeType',
  'logging',
]

export interface StreamJoinOptions extends OperatorOptions, StorageOptions {
  readonly storeName?: string
  readonly otherValueSerde?: Serde<unknown>
}

interface Join {
  readonly type: JoinType
  readonly windows: JoinWindows
  readonly join: Callback
  readonly leftStore: StoreBuilder
  readonly rightStore: StoreBuilder
  /** Null for an inner join. */
  readonly unmatched: StoreBuilder | null
}

export function addStreamStreamJoin(
  inputs: readonly [StreamPlan, StreamPlan],
  type: JoinType,
  joiner: unknown,
  windows: unknown,
  options: StreamJoinOptions = {},
): StreamPlan {
  const method = `${JOIN_METHODS[type]} with a KStream`
  const join = checkCallback(`joiner of ${method}`, joiner)
  if (!(windows instanceof JoinWindows)) {
    throw new TopologyError(
      `The third argument of ${method} must be JoinWindows.of({ timeDifferenceMs }), not ${describeValue(windows)}`,
    )
  }
  checkOptions(method, options, OPTIONS)
  const { graph } = inputs[0]
  const keySerde = options.keySerde ?? inputs[0].keySerde ?? inputs[1].keySerde
  const serdes: JoinSerdes = {
    key: serdeOption('keySerde', keySerde),
    left: serdeOption('valueSerde', options.valueSerde ?? inputs[0].valueSerde),
    right: serdeOption('otherValueSerde', options.otherValueSerde ?? inputs[1].valueSerde),
  }
  const partition = (stream: StreamPlan, side: 'left' | 'right'): StreamPlan =>
    partitionForJoin(stream, options.name === undefined ? undefined : `${options.name}-${side}`, {
      keySerde,
      valueSerde: serdes[side],
    })
  const left = partition(inputs[0], 'left')
  const right = partition(inputs[1], 'right')
  const sources = graph.copartition(left.sources, right.sources)
  const names = joinNames(graph, type, options)
  const leftStore = windowStore(names.leftStore, windows, serdes.key, serdes.left, options)
  const rightStore = windowStore(names.rightStore, windows, serdes.key, serdes.right, options)
  const unmatched = type === 'inner' ? null : unmatchedStore(names.unmatchedStore, serdes, options)
  const shared = unmatched === null ? [] : [unmatched]
  const whole = { type, windows, join, leftStore, rightStore, unmatched }
  const lefts = graph.addOperator(names.leftWindow, [left.node], keep(leftStore), [leftStore])
  const rights = graph.addOperator(names.rightWindow, [right.node], keep(rightStore), [rightStore])
  const sides = [
    graph.addOperator(names.leftJoin, [lefts], joinSide(whole, true), [rightStore, ...shared]),
    graph.addOperator(names.rightJoin, [rights], joinSide(whole, false), [leftStore, ...shared]),
  ]
  const node = graph.addOperator(names.merge, sides, passThrough)
  if (type !== 'inner') requireNullKeys(node)
  return { graph, node, sources, keySerde, needsRepartition: false }
}

function joinNames(graph: DslGraph, type: JoinType, { name, storeName }: StreamJoinOptions) {
  const leftWindow = graph.nodeName('KSTREAM-WINDOWED', name, '-this-windowed')
  const rightWindow = graph.nodeName('KSTREAM-WINDOWED', name, '-other-windowed')
  const left = graph.nodeName(type === 'outer' ? 'KSTREAM-OUTERTHIS' : 'KSTREAM-JOINTHIS')
  const right = graph.nodeName(type === 'inner' ? 'KSTREAM-JOINOTHER' : 'KSTREAM-OUTEROTHER')
  const leftName = (prefix: string | undefined): string =>
    prefix === undefined ? left : `${prefix}${type === 'outer' ? '-outer' : ''}-this-join`
  const rightName = (prefix: string | undefined): string =>
    prefix === undefined ? right : `${prefix}${type === 'inner' ? '' : '-outer'}-other-join`
  return {
    leftWindow,
    rightWindow,
    leftJoin: leftName(name),
    rightJoin: rightName(name),
    merge: graph.nodeName('KSTREAM-MERGE', name, '-merge'),
    leftStore: `${leftName(storeName)}-store`,
    rightStore: `${rightName(storeName)}-store`,
    unmatchedStore:
      storeName === undefined
        ? `KSTREAM-OUTERSHARED-${left.slice(-10)}-store`
        : `${storeName}-${type}-shared-join-store`,
  }
}

function windowStore(
  name: string,
  { beforeMs, afterMs, graceMs }: JoinWindows,
  keySerde: Serde<unknown>,
  valueSerde: Serde<unknown>,
  { storeType, logging }: StorageOptions,
): StoreBuilder {
  const windowSizeMs = beforeMs + afterMs
  const store = Stores.window(name, {
    windowSizeMs,
    retentionMs: windowSizeMs + graceMs,
    retainDuplicates: true,
    keySerde,
    valueSerde,
    storeType,
    logging,
  })
  // Every changelog key is unique, so compaction would gain nothing.
  const changelog = store.changelog && {
    ...store.changelog,
    config: { ...store.changelog.config, 'cleanup.policy': 'delete' },
  }
  return withChangelogHeaders({ ...store, changelog })
}

/** Stores a record after it is joined, so that a self-join matches it with itself only once. */
function keep({ name }: StoreBuilder): Operator {
  return (context) => {
    const store = context.getStateStore<WindowStore<unknown, unknown>>(name)
    return (record) => {
      context.forward(record)
      if (!isNull(record.key)) store.put(record.key, record.value ?? null, record.timestampMs)
    }
  }
}

function joinSide(whole: Join, isLeft: boolean): Operator {
  const { type, windows, join } = whole
  const keepsUnmatched = type === 'outer' || (type === 'left' && isLeft)
  const backMs = isLeft ? windows.beforeMs : windows.afterMs
  const aheadMs = isLeft ? windows.afterMs : windows.beforeMs
  const joinAs = (own: unknown, other: unknown, key: unknown): unknown =>
    isLeft ? join(own, other, key) : join(other, own, key)
  return (context) => {
    const { name } = isLeft ? whole.rightStore : whole.leftStore
    const others = context.getStateStore<WindowStore<unknown, unknown>>(name)
    const storeName = whole.unmatched?.name
    const unmatched =
      storeName === undefined
        ? null
        : context.shared(whole, () => new UnmatchedRecords(context, storeName, windows, join))
    return (record) => {
      const { key, value, timestampMs } = record
      if (unmatched !== null) unmatched.streamTimeMs = Math.max(unmatched.streamTimeMs, timestampMs)
      if (isNull(value)) return context.dropRecord('its value is null in a join')
      if (isNull(key)) {
        if (keepsUnmatched) forwardAs(context, record, null, joinAs(value, null, null))
        else context.dropRecord('its key is null in a join')
        return
      }
      if (timestampMs === unmatched?.streamTimeMs) unmatched.emitClosed(context, record, aheadMs)
      const toMs = Math.max(0, timestampMs + aheadMs)
      let hasMatch = false
      for (const match of others.fetch(key, Math.max(0, timestampMs - backMs), toMs)) {
        const matchMs = match.key.window.startMs
        hasMatch = true
        unmatched?.remove(key, matchMs, !isLeft)
        const result = joinAs(value, match.value, key)
        forwardAs(context, record, key, result, Math.max(timestampMs, matchMs))
      }
      if (hasMatch || !keepsUnmatched || unmatched === null) return
      // As in Java, this test ignores the grace period.
      if (toMs < unmatched.streamTimeMs) forwardAs(context, record, key, joinAs(value, null, key))
      else unmatched.add(record, isLeft)
    }
  }
}
