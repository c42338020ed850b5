import type { NodeView } from '../../../broker/index.ts'
import { segmentFileName } from '../../../broker/log/log-file-names.ts'
import type { SimCluster } from '../../../scenarios/simulator/cluster/sim-cluster.ts'
import {
  batchSizeBytes,
  isBatchCrcValid,
  NO_CHAIN,
  readBatch,
} from '../../../scenarios/simulator/state/batch.ts'
import { readRecords } from '../../../src/wire/record-batch.ts'
import type { Identify } from './record-id.ts'

const READ_BYTES = 64 * 1024 * 1024

export type Replica = ReturnType<NodeView['partitions']>[number]

export interface LoggedRecord {
  readonly offset: number
  readonly id: number
}

/** Reads the counted records from a replica's files. Unlike a fetch, this triggers no disk fault. */
export class LogReader {
  readonly log: Replica['log']
  readonly #identify: Identify
  readonly #cluster: SimCluster
  readonly #nodeId: number
  #segmentBase = -1
  #position = 0
  #nextOffset = 0

  constructor(cluster: SimCluster, nodeId: number, log: Replica['log'], identify: Identify) {
    this.#identify = identify
    this.log = log
    this.#cluster = cluster
    this.#nodeId = nodeId
  }

  /** Returns the records after those of the previous call. The log must only have grown since. */
  read(): readonly LoggedRecord[] {
    const { log } = this
    const records: LoggedRecord[] = []
    if (this.#nextOffset >= log.logEndOffset) return records
    for (const base of log.segmentBaseOffsets) {
      if (base < this.#segmentBase) continue
      if (base > this.#segmentBase) this.#position = 0
      this.#segmentBase = base
      const path = `${log.directory}/${segmentFileName(base, 'log')}`
      const bytes = this.#cluster.written(this.#nodeId, path, this.#position, READ_BYTES)
      this.#position += this.#decode(bytes, records)
    }
    return records
  }

  /** Returns the size of the complete batches. */
  #decode(bytes: Buffer, records: LoggedRecord[]): number {
    for (let position = 0; ; position += batchSizeBytes(bytes, position)) {
      const batch = readBatch(bytes, position, NO_CHAIN)
      if (batch === null) return position
      this.#nextOffset = batch.end
      if (batch.isControl || !isBatchCrcValid(bytes, position)) continue
      for (const record of readRecords(bytes, position)) {
        const id = this.#identify(this.log.topic, record)
        const { offset } = record
        if (id !== null && offset >= this.log.logStartOffset) records.push({ offset, id })
      }
    }
  }
}
