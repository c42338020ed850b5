import type { Serde } from '../../api/serde.ts'
import { Serdes } from '../../serdes/serdes.ts'
import { checkCallback } from '../api/arguments.ts'

type Step = (key: unknown, value: unknown, aggregate: unknown) => unknown

/** A count, reduction or aggregation, in the one form that all operators use. */
export interface Aggregation {
  readonly operator: 'count()' | 'reduce()' | 'aggregate()'
  /** The serde of the aggregate, if it is known without the `materialized` option. */
  readonly valueSerde: Serde<unknown> | undefined
  /** Returns null for a reduction, whose first aggregate is the first value. */
  readonly initial: () => unknown
  readonly add: Step
  /** Combines two sessions. It is missing if the aggregation cannot have session windows. */
  readonly merge?: (key: unknown, one: unknown, other: unknown) => unknown
}

export interface TableAggregation extends Aggregation {
  readonly subtract: Step
}

export function counting(): TableAggregation {
  return {
    operator: 'count()',
    valueSerde: Serdes.long(),
    initial: () => 0,
    add: (_key, _value, count) => (count as number) + 1,
    subtract: (_key, _value, count) => (count as number) - 1,
    merge: (_key, one, other) => (one as number) + (other as number),
  }
}

export function reducing(
  reducer: unknown,
  valueSerde: Serde<unknown> | undefined,
  argument = 'reducer',
): Aggregation {
  const reduce = checkCallback(`${argument} of reduce()`, reducer)
  const add: Step = (_key, value, aggregate) =>
    aggregate === null ? value : reduce(aggregate, value)
  return {
    operator: 'reduce()',
    valueSerde,
    initial: () => null,
    add,
    merge: (key, one, other) => add(key, other, one),
  }
}

export function aggregating(
  initializer: unknown,
  aggregator: unknown,
  argument = 'aggregator',
): Aggregation {
  return {
    operator: 'aggregate()',
    valueSerde: undefined,
    initial: checkCallback('initializer of aggregate()', initializer),
    add: checkCallback(`${argument} of aggregate()`, aggregator),
  }
}
