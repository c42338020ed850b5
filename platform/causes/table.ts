// The table of causes, with one section for each kind of subject. Within a section, an earlier row
// is preferred. A reader imports only its own section, so that no bundle contains the others.
import { LAGGING_CONSUMER } from './lagging-consumer.ts'
import { STALLED_PARTITION } from './stalled-partition.ts'

export const CAUSES = {
  laggingConsumer: LAGGING_CONSUMER,
  stalledPartition: STALLED_PARTITION,
} as const
