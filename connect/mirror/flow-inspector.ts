import type { Properties } from '../api/plugin-types.ts'
import { topicPartitionKey, type TopicPartition } from '../../src/base/topic-partition.ts'
import { OffsetSpec, type Admin, type IsolationLevel } from '../../src/client/index.ts'
import { readCheckpoints } from './checkpoint/checkpoint-store.ts'
import { SourceGroups } from './checkpoint/source-groups.ts'
import { checkpointIntervalMs, groupSyncIntervalMs, policyOf, replicatedTopics } from './flow.ts'
import type { Checkpoint } from './records.ts'
import { MirrorSession } from './session.ts'
import {
  checkpointSettings,
  readsCommitted,
  sourceSettings,
  type CheckpointValues,
  type MirrorSourceValues,
} from './settings.ts'

/** The range of offsets that a flow can read from a source partition. */
export interface SourceRange extends TopicPartition {
  readonly topicId: string
  readonly remoteTopic: string
  readonly start: number
  readonly end: number
}

/** Looks at the two clusters of a flow with its own clients. The caller must close it. */
export class FlowInspector {
  readonly #values: MirrorSourceValues
  /** Null if the flow writes no checkpoints. */
  readonly #checkpoints: CheckpointValues | null
  readonly #isolation: IsolationLevel
  readonly #session: MirrorSession

  /** `properties` is the config of the flow's connectors. */
  constructor(properties: Properties, timeoutMs: number) {
    this.#values = { ...sourceSettings.read(properties), 'admin.timeout.ms': timeoutMs }
    const values =
      checkpointSettings.problems(properties).length === 0
        ? checkpointSettings.read(properties)
        : null
    this.#checkpoints = values !== null && checkpointIntervalMs(values) !== null ? values : null
    this.#isolation = readsCommitted(properties) ? 'read_committed' : 'read_uncommitted'
    this.#session = new MirrorSession({ ...properties, name: 'inspector' }, this.#values, {
      warn: () => undefined,
    })
  }

  get syncsGroupOffsets(): boolean {
    return this.#checkpoints !== null && groupSyncIntervalMs(this.#checkpoints) !== null
  }

  /** The replicated partitions, without heartbeats. */
  sourceRanges(): Promise<readonly SourceRange[]> {
    const policy = policyOf(this.#values)
    const isReplicated = replicatedTopics(this.#values)
    const { source } = this.#session
    return source.call('list the offsets', async (admin) => {
      const partitions = (await admin.describeAllTopics())
        .filter(({ name }) => isReplicated(name) && !policy.isHeartbeats(name))
        .flatMap(({ name, id, partitions: all }) =>
          all.map(({ partition }) => ({ topic: name, topicId: id, partition })),
        )
      const starts = await offsetsOf(admin, partitions, OffsetSpec.EARLIEST, this.#isolation)
      const ends = await offsetsOf(admin, partitions, OffsetSpec.LATEST, this.#isolation)
      return partitions.map((each, index) => ({
        ...each,
        remoteTopic: policy.remoteTopic(source.alias, each.topic),
        start: starts[index] ?? 0,
        end: ends[index] ?? 0,
      }))
    })
  }

  /** The end offsets of the remote partitions, as a consumer with this isolation level sees them. */
  remoteEnds(
    ranges: readonly SourceRange[],
    isolation: IsolationLevel,
  ): Promise<readonly number[]> {
    const partitions = ranges.map(({ remoteTopic, partition }) => ({
      topic: remoteTopic,
      partition,
    }))
    return this.#session.target.call('list the offsets', (admin) =>
      offsetsOf(admin, partitions, OffsetSpec.LATEST, isolation),
    )
  }

  /** The source's groups that get checkpoints. */
  async groups(): Promise<readonly string[]> {
    if (this.#checkpoints === null) return []
    return await new SourceGroups(this.#session.source, this.#checkpoints).find()
  }

  /** Reads only the target cluster, like Java's `RemoteClusterUtils.translateOffsets`. */
  async checkpoints(group: string): Promise<readonly Checkpoint[]> {
    if (this.#checkpoints === null) return []
    const { source, target } = this.#session
    const topic = policyOf(this.#values).checkpointsTopic(source.alias)
    return (await readCheckpoints(target, topic, new Set([group]))).of(group)
  }

  commit(
    group: string,
    offsets: readonly (TopicPartition & { readonly offset: number })[],
  ): Promise<void> {
    return this.#session.target.call(`commit the offsets of group "${group}"`, (admin) =>
      admin.groups.alterOffsets(group, offsets),
    )
  }

  close(): Promise<void> {
    return this.#session.close()
  }
}

async function offsetsOf(
  admin: Admin,
  partitions: readonly TopicPartition[],
  timestampMs: number,
  isolation: IsolationLevel,
): Promise<readonly number[]> {
  if (partitions.length === 0) return []
  const found = await admin.listOffsets(
    partitions.map((each) => ({ ...each, timestampMs })),
    { isolation },
  )
  return partitions.map(
    ({ topic, partition }) => found.get(topicPartitionKey(topic, partition))?.offset ?? 0,
  )
}
