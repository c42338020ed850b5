import { crc32 } from 'node:zlib'
import type { CommittedBatch, CommittedSnapshot } from '../../../broker/controller/quorum/raft.ts'
import type { PartitionLog } from '../../../broker/log/partition-log.ts'
import type { NodeEvent } from '../../../src/ports/events.ts'
import type { Api } from '../../../src/wire/schema.ts'
import { forEachBatch } from '../../../src/wire/record-batch.ts'
import type { RaftProbe } from './raft-node.ts'

const VOTE = 52

interface VotePartition {
  readonly replicaEpoch: number
  readonly replicaId: number
  readonly preVote: boolean
}

interface ResponsePartition {
  readonly leaderEpoch?: number
  readonly voteGranted?: boolean
}

/** A batch of a log. */
interface Entry {
  readonly baseOffset: number
  readonly epoch: number
  /** The checksum of the log up to and including this batch. */
  readonly chain: number
}

interface CommittedEntry {
  readonly baseOffset: number
  readonly epoch: number
  readonly content: string
}

/**
 * Checks the metadata quorum invariants against the messages that nodes send and the batches that
 * they commit. A violation throws with the invariant's code. The counters record how often each
 * invariant was exercised.
 */
export class RaftChecker implements RaftProbe {
  readonly elected = new Map<number, number>()
  readonly counts = {
    elections: 0,
    votes: 0,
    commits: 0,
    truncations: 0,
    comparisons: 0,
    snapshots: 0,
  }
  readonly #votes = new Map<string, number>()
  readonly #epochs = new Map<number, number>()
  /** The first delivery of each committed batch, across all nodes. */
  readonly #committed: CommittedEntry[] = []
  readonly #committedNext = new Map<number, number>()
  readonly #highWatermarks = new Map<number, number>()
  /** The checksum of the log up to and including each batch, by offset and epoch. */
  readonly #chains = new Map<string, number>()

  get committedEnd(): number {
    return this.#committed.length
  }

  onEvent(event: NodeEvent, nodeId: number): void {
    const { kind, fields } = event
    if (kind === 'quorum.elected') this.#onElected(Number(fields['epoch']), nodeId)
    if (kind === 'quorum.truncated') this.counts.truncations += 1
    if (kind === 'quorum.committed') this.#onCommitted(nodeId, Number(fields['highWatermark']))
  }

  /** A restarted node reads its log from offset 0 again. */
  onStart(nodeId: number): void {
    this.#committedNext.set(nodeId, 0)
    this.#highWatermarks.set(nodeId, 0)
  }

  /** A node with a new disk is another replica, which has promised nothing. */
  onWipe(nodeId: number): void {
    this.#epochs.delete(nodeId)
    for (const key of this.#votes.keys())
      if (key.startsWith(`${nodeId} in`)) this.#votes.delete(key)
  }

  onRequest(from: number, api: Api<unknown, unknown>, body: unknown): void {
    if (api.key !== VOTE) return
    const vote = onlyPartition<VotePartition>(body)
    if (vote === null) return
    this.#onEpoch(from, vote.replicaEpoch)
    if (!vote.preVote) this.#onVote(from, vote.replicaEpoch, from)
  }

  onResponse(from: number, api: Api<unknown, unknown>, request: unknown, response: unknown): void {
    const partition = onlyPartition<ResponsePartition>(response)
    if (partition?.leaderEpoch !== undefined) this.#onEpoch(from, partition.leaderEpoch)
    const vote = api.key === VOTE ? onlyPartition<VotePartition>(request) : null
    if (vote === null || vote.preVote || partition?.voteGranted !== true) return
    this.#onVote(from, vote.replicaEpoch, vote.replicaId)
  }

  onCommit(nodeId: number, batches: readonly CommittedBatch[]): void {
    for (const batch of batches) {
      const next = this.#committedNext.get(nodeId) ?? 0
      check(
        batch.baseOffset === next,
        `metadata-agreement: ${nodeId} got ${batch.baseOffset} where ${next} was due`,
      )
      this.#committedNext.set(nodeId, batch.lastOffset + 1)
      this.#onCommittedBatch(nodeId, batch)
    }
  }

  /** Checks `snapshot-matches-log`. Here a snapshot holds every record below its end offset. */
  onSnapshot(nodeId: number, { endOffset, records }: CommittedSnapshot): void {
    const next = this.#committedNext.get(nodeId) ?? 0
    check(
      endOffset > next,
      `metadata-agreement: ${nodeId} went from ${next} back to a snapshot at ${endOffset}`,
    )
    this.#committedNext.set(nodeId, endOffset)
    const below = this.#committed.slice(0, endOffset).filter((entry) => entry !== undefined)
    const expected = below.flatMap(({ content }) => (JSON.parse(content) as unknown[])[3])
    check(
      JSON.stringify(records) === JSON.stringify(expected),
      `snapshot-matches-log: the snapshot of ${nodeId} at ${endOffset} is not what the log says`,
    )
    this.counts.snapshots += 1
  }

  /** Checks `metadata-log-matching` against all logs seen, and `quorum-leader-completeness`. */
  checkLog(nodeId: number, log: PartitionLog, isComplete: boolean): void {
    const entries = entriesOf(log)
    // The checksums cannot cover records below the log start offset.
    for (const { baseOffset, epoch, chain } of log.logStartOffset === 0 ? entries : []) {
      const place = `${baseOffset} of epoch ${epoch}`
      const known = this.#chains.get(place)
      if (known !== undefined) this.counts.comparisons += 1
      check(
        known === undefined || known === chain,
        `log-matching: the log of ${nodeId} differs at ${place}`,
      )
      this.#chains.set(place, chain)
    }
    if (isComplete) this.#checkComplete(nodeId, entries, log.logStartOffset)
  }

  #checkComplete(nodeId: number, entries: readonly Entry[], startOffset: number): void {
    const epochs = new Map(entries.map((entry) => [entry.baseOffset, entry.epoch]))
    for (const { baseOffset, epoch } of this.#committed.filter((entry) => entry !== undefined)) {
      if (baseOffset < startOffset) continue
      const own = epochs.get(baseOffset)
      check(
        own === epoch,
        `quorum-leader-completeness: ${nodeId} has epoch ${own} at ${baseOffset}, committed is ${epoch}`,
      )
    }
  }

  #onElected(epoch: number, nodeId: number): void {
    this.counts.elections += 1
    const other = this.elected.get(epoch)
    check(
      other === undefined || other === nodeId,
      `one-quorum-leader: ${other} and ${nodeId} lead epoch ${epoch}`,
    )
    this.elected.set(epoch, nodeId)
  }

  #onVote(voter: number, epoch: number, candidate: number): void {
    this.counts.votes += 1
    const key = `${voter} in ${epoch}`
    const earlier = this.#votes.get(key) ?? candidate
    check(earlier === candidate, `one-vote-per-epoch: ${key} voted for ${earlier} and ${candidate}`)
    this.#votes.set(key, candidate)
  }

  /** Checks `quorum-epoch-monotonic`: a node's epoch never decreases, even across a crash. */
  #onEpoch(nodeId: number, epoch: number): void {
    const last = this.#epochs.get(nodeId) ?? 0
    check(
      epoch >= last,
      `quorum-epoch-monotonic: ${nodeId} went from epoch ${last} back to ${epoch}`,
    )
    this.#epochs.set(nodeId, epoch)
  }

  #onCommitted(nodeId: number, highWatermark: number): void {
    const last = this.#highWatermarks.get(nodeId) ?? 0
    check(
      highWatermark > last,
      `metadata-watermark-monotonic: high watermark of ${nodeId} from ${last} to ${highWatermark}`,
    )
    this.#highWatermarks.set(nodeId, highWatermark)
  }

  #onCommittedBatch(nodeId: number, batch: CommittedBatch): void {
    this.counts.commits += 1
    const { baseOffset, lastOffset, epoch } = batch
    const content = JSON.stringify([baseOffset, lastOffset, epoch, batch.records])
    const known = this.#committed[baseOffset]
    if (known === undefined) {
      check(
        baseOffset === this.#committed.length,
        `metadata-agreement: a hole before committed ${baseOffset}`,
      )
      this.#committed[baseOffset] = { baseOffset, epoch, content }
      if (lastOffset > baseOffset) this.#committed.length = lastOffset + 1
    } else {
      check(
        known.content === content,
        `metadata-agreement: ${nodeId} applied ${content}, not ${known.content}`,
      )
    }
  }
}

/** Reads in a loop, because a read may stop at the end of a segment. */
function entriesOf(log: PartitionLog): Entry[] {
  const entries: Entry[] = []
  let chain = 0
  let offset = log.logStartOffset
  while (offset < log.logEndOffset) {
    const { records } = log.read({
      offset,
      maxBytes: 100_000_000,
      minOneBatch: true,
      endOffset: log.logEndOffset,
    })
    const start = offset
    forEachBatch(records, (header, position) => {
      chain = crc32(records.subarray(position, position + header.sizeBytes), chain)
      entries.push({ baseOffset: header.baseOffset, epoch: header.partitionLeaderEpoch, chain })
      offset = header.lastOffset + 1
    })
    check(
      offset > start,
      `a read at ${start} of a log that ends at ${log.logEndOffset} gave nothing`,
    )
  }
  return entries
}

function onlyPartition<P>(message: unknown): P | null {
  const { topics } = message as { topics?: { partitions: P[] }[] }
  return topics?.[0]?.partitions[0] ?? null
}

function check(condition: boolean, message: string): void {
  if (!condition) throw new Error(message)
}
