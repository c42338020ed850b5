import { checkCallback, checkOptions, isNull, type Callback } from '../api/arguments.ts'
import type { Named } from '../api/options.ts'
import { forwardAs, requireNullKeys, type Operator } from '../graph/dsl-graph.ts'
import type {
  JoinType,
  OperatorOptions,
  SerdePair,
  StreamPlan,
  TableLookup,
  TablePlan,
} from '../graph/plans.ts'
import { repartition } from '../graph/repartition.ts'
import { storeLookup } from '../graph/table-output.ts'

export const JOIN_METHODS: Readonly<Record<JoinType, string>> = {
  inner: 'join()',
  left: 'leftJoin()',
  outer: 'outerJoin()',
}

/** The latest repartition of each stream for a join. Joins without a name share it. */
const joinRepartitions = new WeakMap<StreamPlan, StreamPlan>()

export function partitionForJoin(
  stream: StreamPlan,
  name: string | undefined,
  serdes: SerdePair,
): StreamPlan {
  if (!stream.needsRepartition) return stream
  const shared = name === undefined ? joinRepartitions.get(stream) : undefined
  const partitioned = repartition(stream, name ?? stream.node.name, serdes, shared)
  joinRepartitions.set(stream, partitioned)
  return partitioned
}

export function addStreamTableJoin(
  input: StreamPlan,
  table: TablePlan,
  type: JoinType,
  joiner: unknown,
  options: OperatorOptions = {},
): StreamPlan {
  const join = checkCallback(`joiner of ${JOIN_METHODS[type]}`, joiner)
  checkOptions(`${JOIN_METHODS[type]} with a KTable`, options, ['name', 'keySerde', 'valueSerde'])
  const { graph } = input
  const keySerde = options.keySerde ?? input.keySerde ?? table.keySerde
  const stream = partitionForJoin(input, options.name, { keySerde, valueSerde: options.valueSerde })
  const sources = graph.copartition(stream.sources, table.sources)
  const name = graph.nodeName(type === 'left' ? 'KSTREAM-LEFTJOIN' : 'KSTREAM-JOIN', options.name)
  const lookup = table.lookup()
  const operator = joinWithLookup(lookup, type, (key) => key, join)
  const node = graph.addOperator(name, [stream.node], operator, lookup.stores)
  if (type === 'left') requireNullKeys(node)
  return { graph, node, sources, keySerde, needsRepartition: false }
}

export function addGlobalJoin(
  stream: StreamPlan,
  storeName: string,
  type: JoinType,
  keySelector: unknown,
  joiner: unknown,
  options: Named = {},
): StreamPlan {
  const method = `${JOIN_METHODS[type]} with a GlobalKTable`
  const selectKey = checkCallback(`key selector of ${method}`, keySelector)
  const join = checkCallback(`joiner of ${method}`, joiner)
  checkOptions(method, options, ['name'])
  // Java uses this prefix for inner joins too.
  const name = stream.graph.nodeName('KSTREAM-LEFTJOIN', options.name)
  const operator = joinWithLookup(storeLookup(storeName), type, selectKey, join)
  const node = stream.graph.addOperator(name, [stream.node], operator)
  if (type === 'left') requireNullKeys(node)
  return { ...stream, node, valueSerde: undefined }
}

function joinWithLookup(
  lookup: TableLookup,
  type: JoinType,
  selectKey: Callback,
  join: Callback,
): Operator {
  const isInner = type === 'inner'
  return (context) => {
    const rowOf = lookup.open(context)
    return (record) => {
      const { key, value } = record
      if (isNull(value)) return context.dropRecord('its value is null in a join')
      const tableKey = selectKey(key, value)
      if (isInner && isNull(tableKey)) return context.dropRecord('its key is null in an inner join')
      const row = isNull(tableKey) ? null : rowOf(tableKey)
      if (row !== null || !isInner) {
        forwardAs(context, record, key, join(value, row?.value ?? null, key))
      }
    }
  }
}
