import { MetadataImage, type PartitionState } from '../../../broker/metadata/image.ts'
import type { NodeView } from '../../../broker/index.ts'
import { CorruptionError, WireError } from '../../../src/base/errors.ts'
import type { NodeEvent } from '../../../src/ports/events.ts'
import { decodeMetadataRecord } from '../../../src/wire/metadata-record.ts'
import { readRecords } from '../../../src/wire/record-batch.ts'
import type { MetadataRecord } from '../../../src/wire/records/metadata.ts'
import { METADATA_TOPIC } from '../../../src/base/topic-name.ts'
import { batchSizeBytes, hasBatch, indexAt, type Batch } from './batch.ts'
import type { PartitionModel } from './partition-model.ts'
import { LogModel, type LogProblem } from './log-model.ts'
import { readVoters, type LoggedVoters } from './logged-voters.ts'
import { nodeIdOf } from './node-names.ts'
import type { CheckedCluster, StateCheck, StateReport } from './state-check.ts'

/** A node's quorum state after its last event. */
export interface QuorumModel {
  readonly nodeId: number
  readonly directoryId: string | null
  readonly log: LogModel
  highWatermark: number
}

export interface MetadataObserver {
  /** New batches of a node, `quorum.log.batches` from this index on. */
  onMetadataAppended?(quorum: QuorumModel, node: NodeView, fromIndex: number): void
  /** The leader of `epoch` wrote a voter set. */
  onVotersAppended?(previous: LoggedVoters, next: LoggedVoters, epoch: number): void
  /** Called before the model's batches are removed. */
  onMetadataTruncating?(quorum: QuorumModel, to: number): void
  /** A node's high watermark moved. The batches below it are already in `committed`. */
  onMetadataCommitted?(quorum: QuorumModel, node: NodeView, before: number): void
  /** A committed record, before it is applied to the image. */
  onRecord?(record: MetadataRecord, offset: number, image: MetadataImage): void
  onPartition?(before: PartitionState | null, now: PartitionState, image: MetadataImage): void
  /** A committed batch was applied completely. */
  onApplied?(image: MetadataImage): void
}

const PROBLEM_WORDS: Readonly<Record<LogProblem, string>> = {
  order: 'out of order',
  match: 'divergent',
  checksum: 'corrupt',
}

/**
 * Follows every node's metadata log, checks that the logs match, and replays the committed records
 * into a reference image for the other checks.
 */
export class MetadataWatch implements StateCheck {
  readonly state: CheckedCluster
  readonly report: StateReport
  readonly image = new MetadataImage()
  readonly committed: Batch[] = []
  readonly nodes = new Map<number, QuorumModel>()
  /** The last model of each disk by its directory ID, including the disks that were replaced. */
  readonly disks = new Map<string | null, QuorumModel>()
  readonly #staticVoters = new Map<number, null>()
  readonly #initialVoters: LoggedVoters
  /** The latest voter set up to each batch. */
  readonly #voters = new Map<Batch | null, LoggedVoters>()
  readonly #known = new Map<number, Batch>()
  readonly #bytes = new Map<Batch, Buffer>()
  readonly #states = new Map<string, PartitionState>()
  readonly #observers: MetadataObserver[] = []
  #isLost = false

  constructor(state: CheckedCluster, report: StateReport) {
    this.state = state
    this.report = report
    this.#initialVoters = { offset: -1, voters: state.initialVoters ?? this.#staticVoters }
  }

  observe(observer: MetadataObserver): void {
    this.#observers.push(observer)
  }

  get committedEnd(): number {
    return this.committed.at(-1)?.end ?? 0
  }

  /** The faults destroyed committed metadata, so the image is no longer a valid reference. */
  get isLost(): boolean {
    return this.#isLost
  }

  /** The faults so far are within what the quorum must tolerate. */
  get isWithinBudget(): boolean {
    return this.state.budget.holdsQuorum && !this.#isLost
  }

  /** Records a loss of committed metadata that the fault budget allows. */
  noteLost(): void {
    if (!this.#isLost) this.report.metadataLost()
    this.#isLost = true
  }

  /** The committed state of a partition, or null if its topic is deleted or unknown. */
  partition(model: PartitionModel): PartitionState | null {
    if (this.#isLost) return null
    const state = this.image.partition(model.topic, model.index)
    return state !== null && state.topicId === model.topicId ? state : null
  }

  /** The voters of a log that ends with this batch, or of an empty log. */
  votersAt(batch: Batch | null): LoggedVoters {
    return this.#voters.get(batch) ?? this.#initialVoters
  }

  /** Reads the batches that a node has appended, which may be in the middle of its step. */
  readLog(node: NodeView): void {
    const quorum = this.nodes.get(node.nodeId)
    if (quorum === undefined) return

    const { log } = quorum
    if (!log.isRooted) this.#rootOnSnapshot(log, node)
    if (log.log.logEndOffset !== log.endOffset) this.#readNew(quorum, node)
  }

  onStart(node: NodeView): void {
    const quorum = this.#modelOf(node)
    this.nodes.set(node.nodeId, quorum)
    this.disks.set(quorum.directoryId, quorum)
    if (node.quorum.isVoter) this.#staticVoters.set(node.nodeId, null)
    this.afterNode(node)
  }

  afterNode(node: NodeView): void {
    const quorum = this.nodes.get(node.nodeId)
    if (quorum === undefined) {
      this.onStart(node)
      return
    }
    this.readLog(node)
    const { highWatermark } = node.quorum
    if (highWatermark === quorum.highWatermark) return
    const before = quorum.highWatermark
    quorum.highWatermark = highWatermark
    if (highWatermark > this.committedEnd) this.#commit(quorum)
    for (const observer of this.#observers) observer.onMetadataCommitted?.(quorum, node, before)
  }

  onEvent(event: NodeEvent): void {
    if (event.kind !== 'log.truncated' || event.fields['topic'] !== METADATA_TOPIC) return
    const nodeId = nodeIdOf(event.node)
    const quorum = nodeId === null ? undefined : this.nodes.get(nodeId)
    const to = event.fields['to']
    if (quorum === undefined || typeof to !== 'number') return
    // While a log is being opened, the model still belongs to the previous incarnation.
    if (!this.state.nodes.has(quorum.nodeId)) return
    for (const observer of this.#observers) observer.onMetadataTruncating?.(quorum, to)
    quorum.log.truncated(to)
    // A snapshot replaced the entire log, which may have been divergent.
    if (to === quorum.log.log.logStartOffset) quorum.log.lose(to)
  }

  #modelOf(node: NodeView): QuorumModel {
    const { nodeId, quorum } = node
    const log: LogModel = new LogModel({
      nodeId,
      name: 'the metadata log',
      log: quorum.log,
      state: this.state,
      known: this.#known,
      compactedTo: () => 0,
      onProblem: (problem, message) => {
        const what = `${message} (${PROBLEM_WORDS[problem]})`
        if (problem === 'checksum') this.report.violated('corruption-contained', what)
        else if (this.state.budget.holdsQuorum) this.report.violated('metadata-log-matching', what)
      },
      onBatch: (batch, isNew, bytes, position) => {
        if (!isNew) return this.report.evaluated('metadata-log-matching')
        const end = position + batchSizeBytes(bytes, position)
        this.#bytes.set(batch, Buffer.from(bytes.subarray(position, end)))
        this.#readVoters(batch, log.batches.at(-2) ?? null, bytes.subarray(position, end))
      },
    })
    return { nodeId, directoryId: this.state.directoryId?.(nodeId) ?? null, log, highWatermark: 0 }
  }

  #readVoters(batch: Batch, previousBatch: Batch | null, bytes: Buffer): void {
    let latest = this.votersAt(previousBatch)
    for (const record of batch.isControl ? readRecords(bytes, 0) : []) {
      const next = readVoters(record)
      if (next === null) continue

      for (const observer of this.#observers) observer.onVotersAppended?.(latest, next, batch.epoch)
      latest = next
    }
    this.#voters.set(batch, latest)
  }

  /** A snapshot represents the committed batches before its end offset. */
  #rootOnSnapshot(log: LogModel, { quorum }: NodeView): void {
    const snapshot = quorum.snapshots.find(({ endOffset }) => endOffset >= log.endOffset)
    if (snapshot === undefined) return
    const batches = this.committed.slice(0, indexAt(this.committed, snapshot.endOffset))
    if (batches.at(-1)?.end === snapshot.endOffset) log.rootOn(batches)
  }

  #readNew(quorum: QuorumModel, node: NodeView): void {
    const fromIndex = quorum.log.refresh()
    for (const observer of this.#observers) {
      observer.onMetadataAppended?.(quorum, node, fromIndex)
    }
  }

  #commit({ log, highWatermark }: QuorumModel): void {
    const { batches } = log
    const last = this.committed.at(-1)
    if (last !== undefined && !hasBatch(batches, last)) {
      if (!this.state.budget.holdsQuorum) this.noteLost()
      return
    }
    for (let at = indexAt(batches, this.committedEnd); at < batches.length; at += 1) {
      const batch = batches[at]
      if (batch === undefined || batch.end > highWatermark) return
      this.committed.push(batch)
      this.#apply(batch)
    }
  }

  #apply(batch: Batch): void {
    const bytes = this.#bytes.get(batch)
    this.#bytes.delete(batch)
    if (batch.isControl || bytes === undefined || this.#isLost) return
    try {
      for (const { offset, value } of readRecords(bytes, 0)) {
        if (value === null) continue
        const record = decodeMetadataRecord(value)
        for (const observer of this.#observers) observer.onRecord?.(record, offset, this.image)
        this.image.apply(record, offset, batch.epoch, this.#imageObserver)
      }
    } catch (error) {
      if (!(error instanceof CorruptionError) && !(error instanceof WireError)) throw error
      this.#isLost = true
      this.report.violated(
        'metadata-agreement',
        `committed metadata at ${batch.base}: ${error.message}`,
      )
      return
    }
    if (this.image.isInTransaction) return
    for (const observer of this.#observers) observer.onApplied?.(this.image)
  }

  readonly #imageObserver = {
    onPartition: (now: PartitionState): void => {
      const key = `${now.topicId}-${now.partition}`
      const before = this.#states.get(key) ?? null
      this.#states.set(key, now)
      for (const observer of this.#observers) observer.onPartition?.(before, now, this.image)
    },
    onTopicRemoved: (): void => {},
    onBroker: (): void => {},
    onConfig: (): void => {},
    onTopicAdded: (): void => {},
  }
}
