import { hasErrorCode, messageOf } from '../../../src/base/errors.ts'
import type { KafkaTopicLog } from '../../../src/client/topic-log/topic-log.ts'
import { offsetSyncsLocation, policyOf } from '../flow.ts'
import { decodeOffsetSync, type Checkpoint } from '../records.ts'
import type { ReplicationPolicy } from '../replication-policy.ts'
import type { MirrorSession } from '../session.ts'
import type { CheckpointValues } from '../settings.ts'
import { CheckpointStore, readCheckpoints } from './checkpoint-store.ts'
import { openInternalLog } from './internal-log.ts'
import { OffsetSyncStore } from './offset-sync-store.ts'
import { SourceGroups } from './source-groups.ts'

/** Turns the committed offsets of some groups into checkpoints. */
export class Checkpointer {
  readonly topic: string
  readonly #session: MirrorSession
  readonly #values: CheckpointValues
  readonly #groups: readonly string[]
  readonly #policy: ReplicationPolicy
  readonly #sourceGroups: SourceGroups
  #checkpoints: CheckpointStore | null = null
  #syncs = new OffsetSyncStore()
  #syncLog: KafkaTopicLog | null = null

  constructor(session: MirrorSession, values: CheckpointValues, groups: readonly string[]) {
    this.#session = session
    this.#values = values
    this.#groups = groups
    this.#policy = policyOf(values)
    this.#sourceGroups = new SourceGroups(session.source, values)
    this.topic = this.#policy.checkpointsTopic(session.source.alias)
  }

  /** Reads the earlier checkpoints once, and the offset syncs to their current end. */
  async catchUp(): Promise<void> {
    this.#checkpoints ??= await this.#readCheckpoints()
    if (this.#syncLog === null) this.#syncLog = await this.#followSyncs()
    else await this.#syncLog.readToEnd()
  }

  /** Returns the checkpoints that have changed since the last call. */
  async advance(group: string): Promise<readonly Checkpoint[]> {
    const { alias } = this.#session.source
    return (await this.#sourceGroups.offsets(group)).flatMap((committed) => {
      const { partition, offset: upstreamOffset } = committed
      const topic = this.#policy.remoteTopic(alias, committed.topic)
      const offset = { group, topic, partition, upstreamOffset, metadata: committed.metadata ?? '' }
      return this.#checkpoints?.advance(offset, committed, this.#syncs) ?? []
    })
  }

  latest(group: string): readonly Checkpoint[] {
    return this.#checkpoints?.of(group) ?? []
  }

  async #readCheckpoints(): Promise<CheckpointStore> {
    const session = this.#session
    try {
      return await readCheckpoints(session.target, this.topic, new Set(this.#groups))
    } catch (error) {
      if (!hasErrorCode((error as Error).cause, 'TOPIC_AUTHORIZATION_FAILED')) throw error
      session.warn(
        `${messageOf(error)}. Until that is allowed, checkpoints can move back after a restart`,
      )
      return new CheckpointStore()
    }
  }

  async #followSyncs(): Promise<KafkaTopicLog> {
    const session = this.#session
    const { side, topic } = offsetSyncsLocation(this.#values)
    const syncs = new OffsetSyncStore()
    const log = await openInternalLog(session[side], topic, (record) =>
      syncs.add(decodeOffsetSync(record)),
    )
    this.#syncs = syncs
    return log
  }
}
