import { ReceivedRecords, withClients } from '../../../dashboard/frames/client-records.ts'
import { isInternal } from '../../../failures/history/service-topics.ts'
import type { Frame, FramePartition } from '../../../dashboard/model/index.ts'
import type { ClientState } from '../../../failures/history/traffic.ts'
import type { IsolationLevel } from '../../../src/client/index.ts'
import type { LessonClient } from './lesson-client.ts'
import type { LessonRecord } from './records.ts'

const READER_NAMES = { read_committed: 'reader', read_uncommitted: 'uncommitted reader' }

/** Adds a lesson's clients to the frames, and the consumers behind `env.read`. */
export class LessonPicture {
  /** The latest read at each isolation level. */
  readonly #readers = new Map<IsolationLevel, ClientState>()

  /** Without `records`, the reader has not read yet. */
  showRead(topic: string, isolation: IsolationLevel, records?: readonly LessonRecord[]): void {
    if (isInternal(topic)) return

    const received = new ReceivedRecords()
    received.add(
      (records ?? []).map((each) => ({ ...each, key: each.keyBytes, value: each.valueBytes })),
    )
    this.#readers.set(isolation, {
      id: READER_NAMES[isolation],
      process: 'running',
      isVirtual: true,
      produces: [],
      consumes: [topic],
      received: records && received.state,
    })
  }

  /** The readers stay, but their records would be out of date after the next action. */
  emptyReaders(): void {
    for (const [isolation, reader] of this.#readers) {
      this.#readers.set(isolation, { ...reader, received: undefined })
    }
  }

  amend(frame: Frame, clients: readonly LessonClient[]): Frame {
    const own = clients.map((client) => client.describe())
    const readers = [...this.#readers.values()].map((reader) => {
      const isTaken = [...own, ...frame.clients].some(({ id }) => id === reader.id)
      return isTaken ? { ...reader, id: `topic ${reader.id}` } : reader
    })

    const partitions = frame.partitions.map((partition) => {
      const stall = partition.stall ?? explainOpenTransaction(partition, clients)
      return stall === partition.stall ? partition : { ...partition, stall }
    })
    return withClients({ ...frame, partitions }, [...own, ...readers])
  }
}

/** An open transaction is shown as a stall only if it blocks other records from a consumer. */
function explainOpenTransaction(
  { topic, leader, replicas }: FramePartition,
  clients: readonly LessonClient[],
): string | undefined {
  const log = replicas.find(({ broker }) => broker === leader)?.log
  if (!log || log.lastStable >= log.highWatermark) return undefined

  const holdsOthersBack = log.tail?.cells.some(
    ({ offset, transaction, marker }) =>
      offset > log.lastStable && transaction === undefined && marker === undefined,
  )
  if (holdsOthersBack !== true || !clients.some((client) => client.readsCommitted(topic)))
    return undefined

  return `An open transaction holds read_committed consumers at offset ${log.lastStable} until it commits or aborts.`
}
