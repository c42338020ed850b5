import type { BrokerId } from '../../base/ids.ts'
import type { TopicPartition } from '../../base/topic-partition.ts'
import { ErrorCode } from '../../wire/error-codes.ts'
import { alterReplicaLogDirsApi } from '../../wire/messages/34-alter-replica-log-dirs.ts'
import { describeLogDirsApi } from '../../wire/messages/35-describe-log-dirs.ts'
import { AdminOperations } from './admin-channel.ts'
import { partitionsByTopic, requestTopics } from '../by-topic.ts'
import { errorsByPartition, KafkaError } from '../kafka-error.ts'

export interface LogDirReplica extends TopicPartition {
  readonly sizeBytes: number
  /** The lag behind the high watermark or, for a future replica, behind the current replica. */
  readonly offsetLag: number
  /** Whether this is a copy that AlterReplicaLogDirs is still creating. */
  readonly isFuture: boolean
}

export interface LogDirDescription {
  readonly path: string
  /** Null if the directory is online. */
  readonly error: KafkaError | null
  readonly replicas: readonly LogDirReplica[]
}

/** A replica and its target log directory. */
export interface ReplicaPlacement extends TopicPartition {
  readonly broker: BrokerId
  readonly path: string
}

/** Describes log directories and moves replicas between the directories of one broker. */
export class AdminLogDirs extends AdminOperations {
  /** Describes one broker's log directories. By default, all its partitions are included. */
  async describe(
    broker: BrokerId,
    partitions: readonly TopicPartition[] | null = null,
  ): Promise<readonly LogDirDescription[]> {
    const { body, version } = await this.channel.request({
      what: `describe the log directories of broker ${broker}`,
      to: broker,
      api: describeLogDirsApi,
      body: () => ({
        topics: partitions === null ? null : partitionsByTopic(partitions),
      }),
    })
    // Before v3 there is no top-level error code, and an empty response means that authorization
    // failed (KAFKA-10900).
    const isUnauthorized = version < 3 && body.results.length === 0
    const code = isUnauthorized ? ErrorCode.CLUSTER_AUTHORIZATION_FAILED : body.errorCode
    if (code !== ErrorCode.NONE) throw new KafkaError(code)
    return body.results.map(({ logDir, errorCode, topics }) => ({
      path: logDir,
      error: errorCode === ErrorCode.NONE ? null : new KafkaError(errorCode),
      replicas: topics.flatMap(({ name, partitions: replicas }) =>
        replicas.map((each) => ({
          topic: name,
          partition: each.partitionIndex,
          sizeBytes: each.partitionSize,
          offsetLag: each.offsetLag,
          isFuture: each.isFutureKey,
        })),
      ),
    }))
  }

  /** Starts moves within a broker. Returns an error or null for each `topic-partition`. */
  async alter(
    broker: BrokerId,
    placements: readonly ReplicaPlacement[],
  ): Promise<ReadonlyMap<string, KafkaError | null>> {
    const { body } = await this.channel.request({
      what: `move replicas of broker ${broker}`,
      to: broker,
      api: alterReplicaLogDirsApi,
      body: () => ({
        dirs: [...Map.groupBy(placements, ({ path }) => path)].map(([path, moved]) => ({
          path,
          topics: requestTopics(moved, ({ partition }) => partition),
        })),
      }),
    })
    return errorsByPartition(body.results.map((each) => ({ ...each, name: each.topicName })))
  }
}
