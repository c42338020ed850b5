import type { Frame, LogState, FramePartition } from '../../model/frame.ts'

export type PartitionCondition = 'healthy' | 'under-replicated' | 'under-min-isr' | 'offline'

export interface Totals {
  readonly partitions: number
  /** Includes the partitions below min.insync.replicas. */
  readonly underReplicated: number
  readonly offline: number
  /** The sum of high watermark minus log start offset, which also counts control records. */
  readonly offsets: number
  /** The size of one replica of each partition. */
  readonly sizeBytes: number
}

export interface TopicTotals extends Totals {
  readonly name: string
  readonly replicationFactor: number
}

/** Also counts the failures that the controller has not acted on, since there may be no controller. */
export function healthOf({
  leader,
  isr,
  replicas,
  minInsyncReplicas,
}: FramePartition): PartitionCondition {
  const live = replicas.filter(({ broker, down }) => down === undefined && isr.includes(broker))
  if (!live.some(({ broker }) => broker === leader)) return 'offline'
  if (isr.length < Math.min(minInsyncReplicas, replicas.length)) return 'under-min-isr'
  return live.length < replicas.length ? 'under-replicated' : 'healthy'
}

/** The leader's log, or else the first known one. */
export function leaderLogOf({ leader, replicas }: FramePartition): LogState | null {
  const known = replicas.filter(({ log }) => log !== null)
  return (known.find(({ broker }) => broker === leader) ?? known[0])?.log ?? null
}

export function totalsOf(partitions: readonly FramePartition[]): Totals {
  const totals = { underReplicated: 0, offline: 0, offsets: 0, sizeBytes: 0 }
  for (const partition of partitions) {
    const [health, log] = [healthOf(partition), leaderLogOf(partition)]
    if (health === 'offline') totals.offline += 1
    else if (health !== 'healthy') totals.underReplicated += 1
    totals.offsets += log === null ? 0 : Math.max(0, log.highWatermark - log.start)
    totals.sizeBytes += log?.sizeBytes ?? 0
  }
  return { ...totals, partitions: partitions.length }
}

export function totalsByTopic(partitions: readonly FramePartition[]): readonly TopicTotals[] {
  return [...Map.groupBy(partitions, ({ topic }) => topic)].map(([name, all]) => ({
    name,
    replicationFactor: all[0]?.replicas.length ?? 0,
    ...totalsOf(all),
  }))
}

export function isUserTopicOf({ topics }: Frame): (topic: string) => boolean {
  const internal = new Set(topics.flatMap(({ id, isInternal }) => (isInternal ? [id] : [])))
  return (topic) => !internal.has(topic)
}
