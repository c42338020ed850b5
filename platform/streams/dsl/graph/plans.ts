// What the DSL knows about a stream or table while the topology is being built.
import type { OperatorContext } from '../../api/processor.ts'
import type { Serde } from '../../api/serde.ts'
import type { ValueAndTimestamp } from '../../api/stores.ts'
import type { DslGraph, DslNode } from './dsl-graph.ts'

/** An undefined serde is unknown, and defaults to `Serdes.string()` where one is needed. */
export interface SerdePair {
  readonly keySerde?: Serde<unknown>
  readonly valueSerde?: Serde<unknown>
}

/** The options of an operator after their names and serdes have been checked. */
export interface OperatorOptions extends SerdePair {
  readonly name?: string
  readonly materialized?: unknown
}

export interface DslPlan extends SerdePair {
  readonly graph: DslGraph
  readonly node: DslNode
  /** The names of the source nodes whose partitioning the records have. */
  readonly sources: readonly string[]
}

export interface StreamPlan extends DslPlan {
  /** Whether the key may have changed since the records were partitioned. */
  readonly needsRepartition: boolean
}

export type TableRow = ValueAndTimestamp<unknown>

/** Reads the current rows of a table, from its own store or by computing them from upstream. */
export interface TableLookup {
  /** The stores that a processor must be connected to before it calls `open`. */
  readonly stores: readonly string[]
  open(context: OperatorContext): (key: unknown) => TableRow | null
}

/** The node of a table forwards `Change` values. */
export interface TablePlan extends DslPlan {
  readonly queryableStoreName: string | null
  /** Materializes a source table if it is not materialized yet. */
  lookup(): TableLookup
  /**
   * Asks the table to forward old values, and returns whether it will. It declines only if that
   * would need a new store and `mayMaterialize` is false.
   */
  enableOldValues(mayMaterialize: boolean): boolean
}

export type JoinType = 'inner' | 'left' | 'outer'

export function inheritSerdes(given: SerdePair, inherited: SerdePair): SerdePair {
  return {
    keySerde: given.keySerde ?? inherited.keySerde,
    valueSerde: given.valueSerde ?? inherited.valueSerde,
  }
}
