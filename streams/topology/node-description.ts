/** A node of a topology. `predecessors` and `successors` are node names. */
export type NodeDescription = {
  readonly name: string
  readonly predecessors: readonly string[]
  readonly successors: readonly string[]
} & (
  | { readonly kind: 'source'; readonly topics: readonly string[]; readonly pattern: string | null }
  | { readonly kind: 'processor'; readonly stores: readonly string[] }
  /** The topic is null if a `TopicNameExtractor` chooses it. */
  | { readonly kind: 'sink'; readonly topic: string | null }
)

export interface SubtopologyDescription {
  /** The first part of the IDs of its tasks. */
  readonly id: number
  /** A global store's sub-topology runs on every instance and has no tasks. */
  readonly isGlobal: boolean
  readonly nodes: readonly NodeDescription[]
}
