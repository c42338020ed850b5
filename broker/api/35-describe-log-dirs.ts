// Versions: 1-5.
// Behaviour: returns each log directory's capacity and the sizes of its partitions (KIP-113). An
//   offline directory gets KAFKA_STORAGE_ERROR.
// Added: v3 top-level error; v4 volume size (KIP-827); v5 cordoned flag (KIP-1066).
// Not done: nothing.
import { ErrorCode } from '../../src/wire/error-codes.ts'
import {
  describeLogDirsApi,
  type DescribeLogDirsRequest,
  type DescribeLogDirsResponse,
} from '../../src/wire/messages/35-describe-log-dirs.ts'
import type { Input } from '../../src/wire/schema.ts'
import type { FutureLog } from '../replica/log-manager/future-log.ts'
import type { Partition } from '../replica/partition.ts'
import { logDirNameOf } from '../config/log-paths.ts'
import { onCluster } from './authorization/rules.ts'
import type { HandlerOf } from './request-context.ts'

const UNKNOWN_BYTES = -1

type DirectoryResponse = NonNullable<Input<DescribeLogDirsResponse>['results']>[number]
type TopicResponse = NonNullable<DirectoryResponse['topics']>[number]
type PartitionResponse = NonNullable<TopicResponse['partitions']>[number]

interface Described {
  readonly topic: string
  readonly described: PartitionResponse
}

export const describeLogDirsHandler: HandlerOf<typeof describeLogDirsApi> = {
  api: describeLogDirsApi,
  minVersion: 1,
  maxVersion: 5,
  listeners: ['broker'],
  authorization: onCluster('DESCRIBE'),
  handle({ services, apiVersion }, request, respond) {
    const isRequested = filterOf(request)
    const { replicas } = services
    const results = replicas.directories.all.map((directory): DirectoryResponse => {
      const { path, space, isOnline, isCordoned } = directory
      const volume = {
        totalBytes: space?.totalBytes ?? UNKNOWN_BYTES,
        usableBytes: space?.usableBytes ?? UNKNOWN_BYTES,
      }
      return {
        errorCode: isOnline ? ErrorCode.NONE : ErrorCode.KAFKA_STORAGE_ERROR,
        logDir: logDirNameOf(services.config, path),
        topics: byTopic([
          ...replicas.partitionsIn(directory).filter(isRequested).map(describedLog),
          ...replicas
            .futuresIn(directory)
            .filter(({ partition }) => isRequested(partition))
            .map(describedFuture),
        ]),
        ...(apiVersion >= 4 ? volume : {}),
        isCordoned,
      }
    })
    respond({ errorCode: ErrorCode.NONE, results })
  },
}

function filterOf({ topics }: DescribeLogDirsRequest): (partition: Partition) => boolean {
  if (topics === null) return () => true
  const requested = new Map<string, Set<number>>()
  for (const { topic, partitions } of topics) {
    requested.set(topic, new Set([...(requested.get(topic) ?? []), ...partitions]))
  }
  return ({ topic, partition }) => requested.get(topic)?.has(partition) === true
}

function describedLog({ topic, partition, log }: Partition): Described {
  const offsetLag = Math.max(0, log.highWatermark - log.logEndOffset)
  const size = { partitionIndex: partition, partitionSize: log.sizeBytes }
  return { topic, described: { ...size, offsetLag, isFutureKey: false } }
}

function describedFuture({ partition: { topic, partition }, log, lag }: FutureLog): Described {
  const size = { partitionIndex: partition, partitionSize: log.sizeBytes }
  return { topic, described: { ...size, offsetLag: lag, isFutureKey: true } }
}

function byTopic(all: readonly Described[]): readonly TopicResponse[] {
  return [...Map.groupBy(all, ({ topic }) => topic)].map(([name, entries]) => ({
    name,
    partitions: entries.map(({ described }) => described),
  }))
}
