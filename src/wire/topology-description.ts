/** The type of a node in the description of a streams group's topology (KIP-1331). */
export const NodeType = { SOURCE: 1, PROCESSOR: 2, SINK: 3 } as const

/** The values of `topologyDescriptionStatus` in a StreamsGroupDescribe response. */
export const DescriptionStatus = {
  NOT_REQUESTED: 0,
  NOT_STORED: 1,
  ERROR: 2,
  AVAILABLE: 3,
} as const
