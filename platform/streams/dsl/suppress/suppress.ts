import { StreamsError, TopologyError } from '../../api/errors.ts'
import type { TableUpdate, Windowed } from '../../api/record.ts'
import type { StoreBuilder } from '../../api/store-builder.ts'
import { describeValue } from '../../serdes/value-checks.ts'
import { Stores } from '../../state/stores.ts'
import { checkOptions } from '../api/arguments.ts'
import type { Named } from '../api/options.ts'
import { Suppressed } from '../api/suppressed.ts'
import type { DslNode, Operator } from '../graph/dsl-graph.ts'
import type { TableLookup, TablePlan } from '../graph/plans.ts'
import { rowOrNull } from '../graph/table-output.ts'
import { SuppressionBuffer } from './suppression-buffer.ts'

export function addSuppress(table: TablePlan, argument: unknown, options: Named): TablePlan {
  if (!(argument instanceof Suppressed)) {
    throw new TopologyError(
      `suppress() needs Suppressed.untilWindowCloses() or Suppressed.untilTimeLimit(), not ${describeValue(argument)}`,
    )
  }
  checkOptions('suppress()', options, ['name'])
  const suppressed = argument as Suppressed
  const { graph, keySerde, valueSerde } = table
  const delayMs =
    suppressed.kind === 'untilTimeLimit' ? suppressed.timeLimitMs : closeDelayOf(table.node)
  const name = options.name ?? graph.nodeName('KTABLE-SUPPRESS')
  const storeName =
    options.name === undefined ? graph.storeName('KTABLE-SUPPRESS') : `${name}-store`
  // The buffer has the changelog of an in-memory key-value store, but its own layout.
  const { logging } = suppressed
  const base = Stores.keyValue(storeName, { keySerde, valueSerde, logging, storeType: 'inMemory' })
  const store: StoreBuilder = {
    ...base,
    type: 'internal',
    open: (context) => new SuppressionBuffer(context, base),
  }
  table.enableOldValues(true)
  const operator = suppress(name, storeName, suppressed, delayMs)
  return {
    ...table,
    node: graph.addOperator(name, [table.node], operator, [store]),
    queryableStoreName: null,
    lookup: () => suppressedLookup(storeName, table.lookup()),
  }
}

/** The longest time for which any upstream window accepts records after its end. */
function closeDelayOf(node: DslNode): number {
  if (node.closeDelayMs !== undefined) return node.closeDelayMs
  if (node.parents.length > 0) return Math.max(...node.parents.map(closeDelayOf))
  throw new TopologyError(
    `Suppressed.untilWindowCloses() needs a windowed aggregation, but there is none after ${node.name}; use windowedBy() or Suppressed.untilTimeLimit()`,
  )
}

function suppress(
  name: string,
  storeName: string,
  { kind, maxRecords, maxBytes, whenFull }: Suppressed,
  delayMs: number,
): Operator<TableUpdate<unknown>> {
  const isFinal = kind === 'untilWindowCloses'
  return (context) => {
    const buffer = context.getStateStore<SuppressionBuffer>(storeName)
    let streamTimeMs = -1
    const emit = (key: unknown, value: TableUpdate<unknown>): void => {
      // No earlier result of the window was emitted, so a tombstone would delete nothing.
      if (isFinal && value.newValue === null) return
      const { timestampMs, headers } = context.current
      context.forward({ key, value, timestampMs, headers })
    }
    return ({ key, value, timestampMs }) => {
      streamTimeMs = Math.max(streamTimeMs, timestampMs)
      buffer.put(isFinal ? windowEndOf(name, key) : timestampMs, key, value)
      while (buffer.oldestTimeMs <= streamTimeMs - delayMs) buffer.evict(emit)
      while (buffer.recordCount > maxRecords || buffer.sizeBytes > maxBytes) {
        if (whenFull === 'emitEarly') buffer.evict(emit)
        else {
          const [size, limit] =
            buffer.recordCount > maxRecords
              ? [`${buffer.recordCount} records`, `maxRecords is ${maxRecords}`]
              : [`${buffer.sizeBytes} bytes`, `maxBytes is ${maxBytes}`]
          throw new StreamsError(
            'SUPPRESS_BUFFER_FULL',
            `The buffer of ${name} holds ${size}, but ${limit}; raise the limit or shorten the delay`,
          )
        }
      }
    }
  }
}

function windowEndOf(name: string, key: unknown): number {
  const endMs = (key as Partial<Windowed<unknown>>).window?.endMs
  if (endMs !== undefined) return endMs
  throw new TopologyError(
    `${name} waits until a window closes, so it needs windowed keys, not ${describeValue(key)}`,
  )
}

/** A join sees the table as it was last emitted. As in Java, a buffered row has no timestamp. */
function suppressedLookup(storeName: string, parent: TableLookup): TableLookup {
  return {
    stores: [storeName, ...parent.stores],
    open(context) {
      const buffer = context.getStateStore<SuppressionBuffer>(storeName)
      const rowOf = parent.open(context)
      return (key) => {
        const prior = buffer.priorValue(key)
        return prior === undefined ? rowOf(key) : rowOrNull(prior, -1)
      }
    },
  }
}
