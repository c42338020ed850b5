import type { ReadRecord } from '../history/operation.ts'
import type { CheckRecorder, HistoryRule } from './history-rule.ts'
import type { HistoryIndex } from './history-index.ts'
import type { Poll } from './indexed-operations.ts'
import type { PartitionHistory } from './partition-history.ts'

/** Every record read was sent to that partition with that key. */
export const noPhantoms: HistoryRule = {
  invariant: 'no-phantom-reads',
  check(history, recorder) {
    for (const partition of history.lastingPartitions()) {
      if (history.planInfo.foreignTopics.has(partition.topic)) continue
      const { topic, name } = partition
      eachRecord(partition, ({ offset, value, key }, { atMs }) => {
        recorder.evaluated()
        const sent = history.sendOf.get(value)?.operation
        const where = `at offset ${offset} of ${name}`
        if (sent === undefined)
          return recorder.violated(atMs, `${value} was read ${where} but never sent`)
        if (sent.topic !== topic || sent.partition !== partition.partition) {
          const target = `${sent.topic}-${sent.partition}`
          return recorder.violated(atMs, `${value} was sent to ${target} and read ${where}`)
        }
        if (sent.key === key) return
        recorder.violated(
          atMs,
          `${value} was sent with key ${sent.key} but read ${where} with key ${key}`,
        )
      })
    }
  },
}

/** A record that was read is in the final log at the same offset, and all reads of it agree. */
export const consistentReads: HistoryRule = {
  invariant: 'reads-are-stable',
  check(history, recorder) {
    if (!history.isDurable) return
    for (const partition of history.lastingPartitions()) {
      checkAgreement(partition, recorder)
      const isRead = partition.polls.some(({ operation }) => (operation.records ?? []).length > 0)
      if (!isRead) continue
      if (history.hasFinalLog(partition)) checkFinal(history, partition, recorder)
      else recorder.unknown()
    }
  },
}

/** A send that definitely failed is never read. A duplicate probe counts as its original. */
export const noFailedReads: HistoryRule = {
  invariant: 'failed-writes-invisible',
  check(history, recorder) {
    let failed = 0
    for (const { kind } of history.sendOf.values()) failed += kind === 'fail' ? 1 : 0
    if (failed === 0) return
    for (const partition of history.partitions.values()) {
      eachRecord(partition, ({ offset, value }, { atMs }) => {
        recorder.evaluated()
        const send = history.sendOf.get(value)
        if (send?.kind !== 'fail') return
        const why = send.operation.error ?? 'an error'
        recorder.violated(
          atMs,
          `${value} failed with ${why} and was read at offset ${offset} of ${partition.name}`,
        )
      })
    }
  },
}

/**
 * Every Fetch response can be decoded. This applies only if no fault corrupts stored bytes, because
 * Apache Kafka serves its files as they are and leaves CRC checks to the client.
 */
export const readableBytes: HistoryRule = {
  invariant: 'corruption-contained',
  check(history, recorder) {
    if (!history.planInfo.hasNoCorruption) return
    for (const { operation, isRejected, atMs } of history.polls) {
      recorder.evaluated()
      if (!isRejected || operation.error !== 'CORRUPT_MESSAGE') continue
      recorder.violated(
        atMs,
        `the data served at offset ${operation.position} of ${operation.topic}-${operation.partition} cannot be decoded`,
      )
    }
  },
}

function eachRecord(
  partition: PartitionHistory,
  visit: (record: ReadRecord, poll: Poll) => void,
): void {
  for (const poll of partition.polls) {
    for (const record of poll.operation.records ?? []) visit(record, poll)
  }
}

function checkAgreement(partition: PartitionHistory, recorder: CheckRecorder): void {
  const first = new Map<number, string>()
  eachRecord(partition, ({ offset, value }, { atMs }) => {
    const known = first.get(offset)
    if (known === undefined) return void first.set(offset, value)
    recorder.evaluated()
    if (known === value) return
    recorder.violated(
      atMs,
      `offset ${offset} of ${partition.name} was first read as ${known} and later as ${value}`,
    )
  })
}

function checkFinal(
  history: HistoryIndex,
  partition: PartitionHistory,
  recorder: CheckRecorder,
): void {
  const { topic, name, finalLog } = partition
  if (history.planInfo.isCompacted(topic)) return
  const start = history.planInfo.mayExpire(topic) ? partition.logStart : 0
  eachRecord(partition, ({ offset, value }, { operation, atMs }) => {
    if (operation.purpose === 'final' || offset < start) return
    recorder.evaluated()
    const isCommittedOnly = operation.isolation === 'read_committed' && partition.hasCommittedRead
    const isHidden = isCommittedOnly && !partition.committedOffsets.has(offset)
    if (finalLog.has(offset) && !isHidden) return
    const what = isHidden && finalLog.has(offset) ? 'is no longer committed' : 'is missing'
    recorder.violated(atMs, `${value} was read at offset ${offset} of ${name} but ${what}`)
  })
}
