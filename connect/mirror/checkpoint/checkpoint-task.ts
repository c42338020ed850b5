import type {
  Properties,
  SourceRecord,
  SourceTask,
  SourceTaskContext,
} from '../../api/plugin-types.ts'
import { metricsOf, type Metric } from '../../api/metric.ts'
import { sleep, unlessAborted } from '../../runtime/waiting.ts'
import { present } from '../../../src/base/assert.ts'
import { messageOf } from '../../../src/base/errors.ts'
import { checkpointIntervalMs, groupSyncIntervalMs } from '../flow.ts'
import { forEach } from '../for-each.ts'
import { LatencyStat } from '../latency-stat.ts'
import { encodeCheckpoint, internalRecord, type Checkpoint } from '../records.ts'
import { SessionUser, type MirrorSession } from '../session.ts'
import { checkpointSettings } from '../settings.ts'
import { Checkpointer } from './checkpointer.ts'
import { syncGroupOffsets } from './group-offset-sync.ts'

const GROUP = 'MirrorCheckpointConnector'
/** With exactly-once and an interval boundary, a transaction commits only between polls. */
const MAX_POLL_MS = 1000

interface Started {
  readonly session: MirrorSession
  readonly signal: AbortSignal
  readonly checkpointer: Checkpointer
  readonly intervalMs: number
}

/** The times are those at which the round that read the group's offsets began, or NaN. */
interface GroupProgress {
  readAtMs: number
  checkpointedAtMs: number
  syncedAtMs: number
  unacknowledged: number
  /** By `topic partition`. */
  readonly latencies: Map<string, LatencyStat>
}

/** Writes the checkpoints of its groups, and optionally commits their offsets on the target. */
export class MirrorCheckpointTask extends SessionUser implements SourceTask {
  readonly #groups = new Map<string, GroupProgress>()
  #started: Started | null = null
  #dueMs = 0

  start(properties: Properties, context: SourceTaskContext): void {
    const values = checkpointSettings.read(properties)
    const session = this.openSession(properties, values, context)
    const groups = (properties['task.assigned.groups'] ?? '').split(',').map((each) => each.trim())
    for (const group of groups) {
      const times = { readAtMs: Number.NaN, checkpointedAtMs: Number.NaN, syncedAtMs: Number.NaN }
      this.#groups.set(group, { ...times, unacknowledged: 0, latencies: new Map() })
    }
    const checkpointer = new Checkpointer(session, values, groups)
    this.#started = {
      session,
      checkpointer,
      signal: context.signal,
      intervalMs: checkpointIntervalMs(values) ?? Infinity,
    }
    const syncMs = groupSyncIntervalMs(values)
    session.repeat(syncMs, syncMs, () =>
      forEach([...this.#groups], async ([group, progress]) => {
        const { readAtMs } = progress
        await syncGroupOffsets(session.target, group, checkpointer.latest(group))
        progress.syncedAtMs = readAtMs
      }),
    )
  }

  async poll(): Promise<readonly SourceRecord[] | null> {
    const started = present(this.#started, 'the started task')
    const { session, signal } = started
    const { clock } = session
    const waitMs = this.#dueMs - clock.monoMs()
    if (waitMs > 0)
      return await sleep(clock, Math.min(waitMs, MAX_POLL_MS), signal).then(() => null)
    const records: SourceRecord[] = []
    try {
      await unlessAborted(this.#collect(started, records), signal)
    } catch (error) {
      // The checkpoints of the other groups are still written.
      session.warn(messageOf(error))
    }
    this.#dueMs = clock.monoMs() + started.intervalMs
    return records.length === 0 ? null : records.slice()
  }

  commitRecord({ sourcePartition, timestampMs }: SourceRecord): void {
    const progress = this.#groups.get(String(sourcePartition['group']))
    if (this.#started === null || progress === undefined) return
    const key = `${sourcePartition['topic']} ${sourcePartition['partition']}`
    const latency = progress.latencies.get(key) ?? new LatencyStat()
    const nowMs = this.#started.session.clock.wallMs()
    progress.latencies.set(key, latency)
    latency.record(nowMs - (timestampMs ?? nowMs), nowMs)
    progress.unacknowledged -= 1
    settle(progress)
  }

  metrics(): readonly Metric[] {
    if (this.#started === null) return []
    const { source, target, clock } = this.#started.session
    return [...this.#groups].flatMap(([group, { checkpointedAtMs, syncedAtMs, latencies }]) => {
      const tags = { source: source.alias, target: target.alias, group }
      return [
        ...metricsOf(GROUP, tags, {
          'last-checkpoint-time-ms': checkpointedAtMs,
          'last-group-sync-time-ms': syncedAtMs,
        }),
        ...[...latencies].flatMap(([key, latency]) => {
          const [topic = '', partition = ''] = key.split(' ')
          return metricsOf(
            GROUP,
            { ...tags, topic, partition },
            latency.values('checkpoint-latency-ms', clock.wallMs()),
          )
        }),
      ]
    })
  }

  async #collect({ session, checkpointer }: Started, records: SourceRecord[]): Promise<void> {
    const nowMs = session.clock.wallMs()
    await checkpointer.catchUp()
    await forEach([...this.#groups], async ([group, progress]) => {
      const checkpoints = await checkpointer.advance(group)
      records.push(...checkpoints.map((each) => checkpointRecord(checkpointer.topic, each, nowMs)))
      progress.readAtMs = nowMs
      progress.unacknowledged += checkpoints.length
      settle(progress)
    })
  }
}

function settle(progress: GroupProgress): void {
  if (progress.unacknowledged === 0) progress.checkpointedAtMs = progress.readAtMs
}

export function checkpointRecord(
  checkpointsTopic: string,
  checkpoint: Checkpoint,
  nowMs: number,
): SourceRecord {
  const { group, topic, partition } = checkpoint
  return internalRecord(
    checkpointsTopic,
    { group, topic, partition },
    encodeCheckpoint(checkpoint),
    nowMs,
  )
}
