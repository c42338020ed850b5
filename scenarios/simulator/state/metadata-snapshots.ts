import {
  snapshotFileName,
  type SnapshotId,
} from '../../../broker/controller/quorum/snapshot-files.ts'
import type { NodeView } from '../../../broker/index.ts'
import { MetadataImage } from '../../../broker/metadata/image.ts'
import { visitSnapshot } from '../../../broker/metadata/snapshot-batches.ts'
import { CorruptionError, WireError } from '../../../src/base/errors.ts'
import type { NodeEvent } from '../../../src/ports/events.ts'
import type { MetadataRecord } from '../../../src/wire/records/metadata.ts'
import { batchAt } from './batch.ts'
import { dumpOfImage, imageDifference } from './image-dump.ts'
import { countChanges, readVoters, votersText, type Voters } from './logged-voters.ts'
import type { MetadataObserver, MetadataWatch } from './metadata-watch.ts'
import { nodeIdOf } from './node-names.ts'
import type { StateCheck } from './state-check.ts'

const MAX_SNAPSHOT_BYTES = 16 * 1024 * 1024

interface Seen {
  readonly startOffset: number
  readonly snapshots: readonly SnapshotId[]
}

/**
 * A metadata log starts at 0 or at the end of one of its snapshots (KIP-630). A snapshot equals a
 * replay of the committed records and has their last voter set. A leader never replaces its log
 * with one.
 */
export class MetadataSnapshotsCheck implements StateCheck, MetadataObserver {
  readonly #metadata: MetadataWatch
  readonly #committed: { readonly record: MetadataRecord; readonly offset: number }[] = []
  /** By end offset: most nodes take their snapshots at the same ones. */
  readonly #dumps = new Map<number, string>()
  readonly #seen = new Map<number, Seen>()

  constructor(metadata: MetadataWatch) {
    this.#metadata = metadata
    metadata.observe(this)
  }

  onRecord(record: MetadataRecord, offset: number): void {
    this.#committed.push({ record, offset })
  }

  onStart(node: NodeView): void {
    this.#seen.delete(node.nodeId)
    this.afterNode(node)
  }

  afterNode(node: NodeView): void {
    const { snapshots, log } = node.quorum
    const startOffset = log.logStartOffset
    if (startOffset === 0 && snapshots.length === 0) return
    const seen = this.#seen.get(node.nodeId)
    if (seen?.snapshots === snapshots && seen.startOffset === startOffset) return
    this.#seen.set(node.nodeId, { startOffset, snapshots })
    if (!this.#metadata.isWithinBudget) return
    const { report } = this.#metadata
    report.evaluated('snapshot-matches-log')
    if (startOffset > 0 && snapshots.every(({ endOffset }) => endOffset !== startOffset)) {
      const where = `the metadata log of node ${node.nodeId} begins at ${startOffset}`
      report.violated('snapshot-matches-log', `${where}, where no snapshot ends`)
    }
    for (const id of snapshots) {
      const problem = seen?.snapshots.includes(id) === true ? null : this.#problemOf(node, id)
      if (problem === null) continue
      report.violated(
        'snapshot-matches-log',
        `the snapshot of node ${node.nodeId} at ${id.endOffset}: ${problem}`,
      )
    }
  }

  onEvent({ kind, node }: NodeEvent): void {
    if (kind !== 'quorum.snapshot-installed' || !this.#metadata.isWithinBudget) return
    const { state, report } = this.#metadata
    if (state.nodes.get(nodeIdOf(node) ?? -1)?.quorum.role !== 'leader') return
    report.violated(
      'snapshot-matches-log',
      `${node} replaced its log with a snapshot while it was the leader`,
    )
  }

  #problemOf({ nodeId, quorum }: NodeView, id: SnapshotId): string | null {
    const { committed, state } = this.#metadata
    const last = batchAt(committed, id.endOffset - 1)
    if (last?.end !== id.endOffset || last.epoch !== id.epoch) {
      return `no committed batch of epoch ${id.epoch} ends there`
    }
    const path = `${quorum.log.directory}/${snapshotFileName(id)}`
    const bytes = state.readFile?.(nodeId, path, 0, MAX_SNAPSHOT_BYTES)
    if (bytes === undefined) return null
    const image = new MetadataImage()
    let voters: Voters = new Map()
    try {
      visitSnapshot(bytes, {
        onRecord: (record) => image.apply(record, last.base, id.epoch),
        onControl: (record) => (voters = readVoters(record)?.voters ?? voters),
      })
    } catch (error) {
      if (!(error instanceof CorruptionError) && !(error instanceof WireError)) throw error
      return error.message
    }

    const logged = this.#metadata.votersAt(last)
    const expected: Voters = logged.offset < 0 ? new Map() : logged.voters
    if (countChanges(voters, expected) > 0) {
      return `it has the voters ${votersText(voters)}, but the log has ${votersText(expected)}`
    }
    return imageDifference(dumpOfImage(image), this.#dumpAt(id))
  }

  #dumpAt({ endOffset, epoch }: SnapshotId): string {
    const known = this.#dumps.get(endOffset)
    if (known !== undefined) return known
    const image = new MetadataImage()
    for (const { record, offset } of this.#committed) {
      if (offset < endOffset) image.apply(record, offset, epoch)
    }
    const dump = dumpOfImage(image)
    this.#dumps.set(endOffset, dump)
    return dump
  }
}
