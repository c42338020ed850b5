import type { NodeView } from '../../broker/index.ts'
import { peekFile } from '../../src/ports/peek-file.ts'
import {
  isIntact,
  readBatches,
  recordsOf,
  type ParsedBatch,
  type BatchRecord,
} from '../../failures/history/index.ts'
import { textOf } from '../../dashboard/frames/client-records.ts'
import { attempt } from '../../src/base/attempt.ts'
import type { RecordCell } from '../../failures/history/traffic.ts'

export type { NodeView }
export type Replica = ReturnType<NodeView['partitions']>[number]
type LogName = Pick<Replica, 'topic' | 'topicId' | 'partition'>

/** Returns the ledger's ID of a record in a log, or null if the record is not counted. */
export type Identify = (
  partition: LogName,
  record: BatchRecord,
  batch: ParsedBatch['header'],
) => number | null

export interface LoggedRecord extends RecordCell {
  readonly id: number
  readonly isTransactional: boolean
}

/** Reads the counted records from a replica's files. Unlike a fetch, this triggers no disk fault. */
export class LogReader {
  readonly log: Replica['log']
  readonly #partition: LogName
  readonly #identify: Identify
  #segmentBase = -1
  #position = 0
  #nextOffset = 0

  constructor({ topic, topicId, partition, log }: Replica, identify: Identify) {
    this.log = log
    this.#partition = { topic, topicId, partition }
    this.#identify = identify
  }

  /** Returns the records after those of the previous call. The log must only have grown since. */
  read(): readonly LoggedRecord[] {
    const records: LoggedRecord[] = []
    if (this.#nextOffset >= this.log.logEndOffset) return records

    const { disk, segments } = this.log.inspect()
    for (const { baseOffset, log: file, sizeBytes } of segments) {
      if (baseOffset < this.#segmentBase) continue
      if (baseOffset > this.#segmentBase) this.#position = 0
      this.#segmentBase = baseOffset

      // A corrupt header ends the segment.
      attempt(() => {
        const bytes = peekFile(disk, file.path, this.#position, sizeBytes - this.#position)
        for (const batch of readBatches(bytes)) this.#decode(batch, records)
      })
    }
    return records
  }

  #decode(batch: ParsedBatch, records: LoggedRecord[]): void {
    const { sizeBytes, lastOffset, isControl, isTransactional } = batch.header
    this.#position += sizeBytes
    this.#nextOffset = lastOffset + 1
    if (isControl || !isIntact(batch)) return

    for (const record of recordsOf(batch)) {
      const { offset } = record
      if (offset < this.log.logStartOffset) continue

      const id = this.#identify(this.#partition, record, batch.header)
      if (id !== null) records.push({ id, offset, ...textOf(record), isTransactional })
    }
  }
}
