import { hasErrorCode, messageOf } from '../../../../src/base/errors.ts'
import { topicPartitionKey, type TopicPartition } from '../../../../src/base/topic-partition.ts'
import { OffsetSpec, type Admin } from '../../../../src/client/index.ts'
import { ConnectError } from '../../../api/errors.ts'
import type { SourceMap } from '../../../api/plugin-types.ts'
import type { OffsetStore, SourceOffset } from '../../../index.ts'

type Position = TopicPartition & { readonly offset: number }

/**
 * Keeps the offsets of a MirrorSourceConnector in a consumer group on the source cluster, as
 * MirrorMaker 1 did. The connector stores the offset of the last record, and a group the next one.
 */
export class GroupOffsetStore implements OffsetStore {
  readonly #admin: Admin
  readonly #groupId: string
  /** By `topic-partition`. */
  #committed: ReadonlyMap<string, { readonly offset: number }> = new Map()
  /** The IDs that offsets of recreated topics carry, for which a group has no room. */
  readonly #topicIds = new Map<string, SourceMap[string]>()

  constructor(admin: Admin, groupId: string) {
    this.#admin = admin
    this.#groupId = groupId
  }

  /** Rejects if the group has members, because the coordinator would then reject every commit. */
  async open(): Promise<void> {
    const { members } = await this.#inGroup(() => this.#admin.groups.describe(this.#groupId))
    if (members.length > 0) {
      throw new ConnectError(
        `Group "${this.#groupId}" has active members on the source cluster. Stop them, or set another group.id in --consumer.config.`,
      )
    }
  }

  async refresh(): Promise<void> {
    this.#committed = await this.#inGroup(() => this.#admin.groups.offsets(this.#groupId))
  }

  /** Commits the end offset of each partition that has no offset, so that a restart skips nothing. */
  async commitEndOffsets(
    isMirrored: (topic: string) => boolean,
    isolation: 'read_committed' | 'read_uncommitted',
  ): Promise<void> {
    await this.refresh()
    const names = (await this.#admin.listTopics()).map(({ name }) => name).filter(isMirrored)
    const missing = (await this.#admin.describeTopics(names))
      .flatMap(({ name: topic, partitions }) =>
        partitions.map((_, partition) => ({ topic, partition, timestampMs: OffsetSpec.LATEST })),
      )
      .filter(({ topic, partition }) => !this.#committed.has(topicPartitionKey(topic, partition)))
    if (missing.length === 0) return
    const ends = await this.#admin.listOffsets(missing, { isolation })
    await this.#commit([...ends.values()])
  }

  read(_connector: string, { topic, partition }: SourceMap): SourceMap | null {
    const key = topicPartitionKey(String(topic), Number(partition))
    const found = this.#committed.get(key)
    if (found === undefined) return null
    return { offset: found.offset - 1, topicId: this.#topicIds.get(key) ?? null }
  }

  /** Only the REST API lists partitions, and this worker has none. */
  partitions(): readonly SourceMap[] {
    return []
  }

  async write(offsets: readonly SourceOffset[]): Promise<void> {
    const positions = offsets.flatMap(({ partition: { topic, partition }, offset }) =>
      offset === null
        ? []
        : [
            {
              topic: String(topic),
              partition: Number(partition),
              offset: Number(offset.offset) + 1,
            },
          ],
    )
    if (positions.length > 0) await this.#commit(positions)
    for (const {
      partition: { topic, partition },
      offset,
    } of offsets) {
      this.#topicIds.set(
        topicPartitionKey(String(topic), Number(partition)),
        offset?.topicId ?? null,
      )
    }
  }

  close(): Promise<void> {
    return this.#admin.close()
  }

  async #commit(positions: readonly Position[]): Promise<void> {
    await this.#inGroup(() => this.#admin.groups.alterOffsets(this.#groupId, positions))
  }

  async #inGroup<T>(request: () => Promise<T>): Promise<T> {
    try {
      return await request()
    } catch (error) {
      const reason = hasErrorCode(error, 'UNKNOWN_MEMBER_ID')
        ? 'it has active members'
        : messageOf(error)
      const text = `Cannot use group "${this.#groupId}" on the source cluster: ${reason}`
      throw new ConnectError(text, { cause: error })
    }
  }
}
