// A broker must use Apache Kafka's checkpoints instead of its own if Kafka used the directory last.
// Each test changes the files of a stopped broker as Kafka would.
import { describe, expect, it } from 'vitest'
import { replaceFile, writeCheckpoint } from '../../../../../broker/log/checkpoint-file.ts'
import { segmentFileName } from '../../../../../broker/log/log-file-names.ts'
import type { PartitionLog } from '../../../../../broker/log/partition-log.ts'
import type { Disk } from '../../../../../src/ports/disk.ts'
import { readAll } from '../../../../support/broker/log-world.ts'
import { batchOf, ReplicaCluster } from '../../../../support/broker/replica-cluster.ts'

const RECOVERY_POINTS = 'recovery-point-offset-checkpoint'
const HIGH_WATERMARKS = 'replication-offset-checkpoint'

/** The store has the offsets of a log with five records, which starts at `logStartOffset`. */
function stoppedBroker(logStartOffset = 0): ReplicaCluster {
  const cluster = new ReplicaCluster({ seed: 1, brokers: 1 })
  cluster.start()
  cluster.controller.createTopic('t', [[1]])
  cluster.until(() => cluster.isQuiet(), 'the topic')

  for (const value of 'abcde') cluster.produce('t', value)
  cluster.until(() => cluster.isQuiet(), 'the records')
  cluster.partition(1, 't').log.incrementLogStartOffset(logStartOffset)
  cluster.restartCleanly(1)
  cluster.world.runFor(200)

  cluster.crash(1)
  return cluster
}

/** Runs `change` on the disk, and starts the broker as after a crash. */
function startAfterKafka(cluster: ReplicaCluster, change: (disk: Disk) => void): void {
  const { node } = cluster.broker(1)
  const { disk } = node.restart()
  for (const file of [RECOVERY_POINTS, HIGH_WATERMARKS, 'log-start-offset-checkpoint']) {
    writeCheckpoint(disk, file, [])
  }
  change(disk)

  node.crash()
  cluster.restart(1)
}

/** Replaces the log. Each segment is a list of offsets, and each offset is a batch. */
function writeSegments(disk: Disk, segments: readonly (readonly number[])[]): void {
  for (const name of disk.list('t-0')) {
    if (name !== 'partition.metadata') disk.remove(`t-0/${name}`)
  }

  for (const offsets of segments) {
    const batches = offsets.map((offset) => {
      const batch = batchOf('from Kafka')
      batch.writeBigInt64BE(BigInt(offset), 0)
      batch.writeInt32BE(0, 12)
      return batch
    })
    replaceFile(disk, `t-0/${segmentFileName(offsets[0]!, 'log')}`, Buffer.concat(batches))
  }
}

function loadedLog(cluster: ReplicaCluster): PartitionLog {
  cluster.until(() => cluster.broker(1).manager.partition('t', 0) !== null, 'the log')
  return cluster.partition(1, 't').log
}

function storedOffsets(cluster: ReplicaCluster): number[] {
  return readAll(loadedLog(cluster)).map(({ offset }) => offset)
}

describe('a directory that Apache Kafka used last', () => {
  it('keeps the segments after a gap, also through the next crash', () => {
    const cluster = stoppedBroker()
    startAfterKafka(cluster, (disk) => writeSegments(disk, [[0], [4, 5], [9]]))
    expect(storedOffsets(cluster)).toEqual([0, 4, 5, 9])

    cluster.world.runFor(200)
    cluster.crash(1)
    cluster.restart(1)
    expect(storedOffsets(cluster)).toEqual([0, 4, 5, 9])
  })

  it('does not apply the stored log start offset to a log that Kafka replaced', () => {
    const cluster = stoppedBroker(4)
    startAfterKafka(cluster, (disk) => writeSegments(disk, [[0, 1]]))

    expect(storedOffsets(cluster)).toEqual([0, 1])
  })

  it('truncates a torn batch below the stored recovery point', () => {
    const cluster = stoppedBroker()
    startAfterKafka(cluster, (disk) => {
      writeSegments(disk, [[0, 1, 2]])
      const file = disk.open(`t-0/${segmentFileName(0, 'log')}`)
      file.truncate(file.size() - 1)
      file.close()
    })

    expect(storedOffsets(cluster)).toEqual([0, 1])
  })

  it('forgets a log that Kafka deleted', () => {
    const cluster = stoppedBroker(4)
    cluster.controller.deleteTopic('t')
    startAfterKafka(cluster, (disk) => disk.remove('t-0'))
    cluster.world.runFor(200)

    cluster.controller.createTopic('t', [[1]])
    expect(loadedLog(cluster).logEndOffset).toBe(0)
  })

  it("starts from Kafka's recovery point and high watermark, and deletes their files", () => {
    const cluster = stoppedBroker()
    cluster.world.runFor(200)
    startAfterKafka(cluster, (disk) => {
      writeCheckpoint(disk, RECOVERY_POINTS, ['t 0 2'])
      writeCheckpoint(disk, HIGH_WATERMARKS, ['t 0 3'])
    })
    const log = loadedLog(cluster)
    expect([log.recoveryPoint, log.highWatermark]).toEqual([2, 3])

    const { disk } = cluster.broker(1).node.ports
    const hasFiles = () => disk.exists(RECOVERY_POINTS) || disk.exists(HIGH_WATERMARKS)
    expect(hasFiles()).toBe(true)
    cluster.until(() => !hasFiles(), 'the removal, which follows the sync of the store')
  })

  it('reports an invalid file, and recovers the whole log', () => {
    const cluster = stoppedBroker()
    const kinds: string[] = []
    cluster.world.onEvent(({ kind }) => kinds.push(kind))
    startAfterKafka(cluster, (disk) => writeCheckpoint(disk, RECOVERY_POINTS, ['t 0']))

    expect(loadedLog(cluster).recoveryPoint).toBe(0)
    expect(storedOffsets(cluster)).toEqual([0, 1, 2, 3, 4])
    expect(kinds).toContain('kafka-checkpoint.ignored')
  })
})
