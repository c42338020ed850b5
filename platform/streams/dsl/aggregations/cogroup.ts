import { present } from '../../../../src/base/assert.ts'
import { TopologyError } from '../../api/errors.ts'
import { passThrough } from '../graph/dsl-graph.ts'
import { planStore } from '../graph/materialized.ts'
import type { OperatorOptions, TablePlan } from '../graph/plans.ts'
import { OldValues } from '../graph/table-output.ts'
import type { Aggregation } from './aggregation.ts'
import {
  aggregateTable,
  parseAggregateOptions,
  type GroupedStream,
  type Windowing,
} from './grouped-stream.ts'

/** Aggregates several streams into one store, with one node for each stream (KIP-150). */
export function addCogroup(
  members: readonly (readonly [GroupedStream, Aggregation])[],
  { kind, describe }: Windowing,
  options: OperatorOptions = {},
): TablePlan {
  const groups = members.map(([grouped]) => grouped)
  if (
    groups.filter(({ name, stream }) => name === undefined && stream.needsRepartition).length > 1
  ) {
    throw new TopologyError(
      'Several streams of a cogroup need a repartition topic; pass a different "name" to each groupBy() or groupByKey()',
    )
  }
  const { graph } = present(groups[0], 'the first stream of a cogroup').stream
  const materialized = parseAggregateOptions('aggregate()', kind, options)
  const keySerde = groups.find(({ stream }) => stream.keySerde !== undefined)?.stream.keySerde
  const store = planStore(graph, 'COGROUPKSTREAM-AGGREGATE', materialized, { keySerde })
  const oldValues = new OldValues()
  const branches = members.map(([grouped, aggregation]) => ({
    parts: describe(aggregation, store, oldValues),
    input: grouped.partitioned(store),
  }))
  const sources = graph.copartition(...branches.map(({ input }) => input.sources))
  const shared = present(branches[0], 'the first branch of a cogroup').parts
  const nodes = branches.map(({ parts, input }, index) => {
    const name = graph.nodeName('COGROUPKSTREAM-AGGREGATE', options.name, `-cogroup-agg-${index}`)
    return graph.addOperator(name, [input.node], parts.operator, [shared.store])
  })
  const mergeName = graph.nodeName('COGROUPKSTREAM-MERGE', options.name, '-cogroup-merge')
  const node = graph.addOperator(mergeName, nodes, passThrough)
  return aggregateTable({ graph, node, sources }, shared, store, oldValues)
}
