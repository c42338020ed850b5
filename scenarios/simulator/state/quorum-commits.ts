import type { NodeView } from '../../../broker/index.ts'
import type { NodeEvent } from '../../../src/ports/events.ts'
import { hasBatch, indexAt, batchAt } from './batch.ts'
import { votersText, type Voters } from './logged-voters.ts'
import type { MetadataObserver, MetadataWatch, QuorumModel } from './metadata-watch.ts'
import { nodeIdOf } from './node-names.ts'
import type { QuorumElectionsCheck } from './quorum-elections.ts'
import type { StateCheck } from './state-check.ts'

/**
 * Checks the Raft commit rules of the metadata log:
 * - A new leader has every committed entry, as does every node below its high watermark.
 * - A commit is durable on a majority of the voters in the leader's log, and ends with an entry of
 *   the leader's epoch.
 * - The high watermark never decreases within an incarnation or on the newest leader.
 * - Committed entries are never truncated and stay on a majority, unless faults destroyed them.
 * - The entries of an epoch are first written by its leader.
 */
export class QuorumCommitsCheck implements StateCheck, MetadataObserver {
  readonly #metadata: MetadataWatch
  readonly #elections: QuorumElectionsCheck
  readonly #written = new Map<number, number>()
  /** Each node's durable end offset, which a restarted node knows only after its first fsync. */
  readonly #durable = new Map<number, number>()
  /** A voter came back without committed entries that had been on its disk. */
  #hasVoterLost = false
  /** The voters whose majority committed the last entry. They may be an uncommitted set. */
  #committers: Voters | null = null

  constructor(metadata: MetadataWatch, elections: QuorumElectionsCheck) {
    this.#metadata = metadata
    this.#elections = elections
    metadata.observe(this)
  }

  onEvent(event: NodeEvent): void {
    if (event.kind === 'quorum.committed-lost') this.#onCommittedLost(event)
    if (event.kind !== 'quorum.elected' && event.kind !== 'quorum.committed') return
    const nodeId = nodeIdOf(event.node)
    const node = nodeId === null ? undefined : this.#metadata.state.nodes.get(nodeId)
    if (node === undefined) return
    if (event.kind === 'quorum.elected' && this.#isLossExcused) this.#noteLoss(node)
    if (!this.#metadata.isWithinBudget) return
    if (event.kind === 'quorum.elected') this.#checkComplete(node)
    if (event.kind === 'quorum.committed' && node.quorum.role === 'leader') this.#checkRule(node)
  }

  onStart(node: NodeView, loss: { readonly lostDisk: boolean }): void {
    const { isVoter, logEndOffset } = node.quorum
    const durable = this.#durable.get(node.nodeId) ?? 0
    if (isVoter && logEndOffset < Math.min(durable, this.#metadata.committedEnd)) {
      this.#hasVoterLost = true
    }
    if (loss.lostDisk) this.#durable.delete(node.nodeId)
  }

  afterNode({ nodeId, quorum }: NodeView): void {
    const known = this.#durable.get(nodeId) ?? 0
    if (quorum.durableEndOffset > known) this.#durable.set(nodeId, quorum.durableEndOffset)
  }

  onMetadataAppended(quorum: QuorumModel, _node: NodeView, fromIndex: number): void {
    const { batches } = quorum.log
    for (let index = fromIndex; index < batches.length; index += 1) {
      const epoch = batches[index]?.epoch ?? -1
      // The first node seen with an epoch wrote it, and the others replicate it.
      const leader = this.#elections.leaders.get(epoch)
      if (leader === undefined || this.#written.has(epoch)) continue
      const isLeaderUp = this.#metadata.state.nodes.has(leader)
      if (!isLeaderUp || !this.#metadata.isWithinBudget) continue
      this.#written.set(epoch, quorum.nodeId)
      this.#metadata.report.evaluated('deposed-controller-fenced')
      if (quorum.nodeId === leader) continue
      const message = `node ${quorum.nodeId} wrote entries of epoch ${epoch}, which ${leader} leads`
      this.#metadata.report.violated('deposed-controller-fenced', message)
    }
  }

  onMetadataTruncating(quorum: QuorumModel, to: number): void {
    const { batches } = quorum.log
    const from = indexAt(batches, to)
    const durable = this.#durable.get(quorum.nodeId) ?? 0
    this.#durable.set(quorum.nodeId, Math.min(durable, to))
    if (from === batches.length || !this.#metadata.isWithinBudget) return
    const { report, committed } = this.#metadata
    const where = `the metadata log of node ${quorum.nodeId} was truncated to ${to}`
    report.evaluated('committed-metadata-kept')
    report.evaluated('safe-metadata-truncation')
    if (to < quorum.highWatermark) {
      report.violated(
        'committed-metadata-kept',
        `${where}, below its high watermark ${quorum.highWatermark}`,
      )
    }
    const truncated = batches[from]
    if (truncated !== undefined && hasBatch(committed, truncated)) {
      report.violated(
        'safe-metadata-truncation',
        `${where}, but offset ${truncated.base} is committed`,
      )
    }
  }

  onMetadataCommitted(quorum: QuorumModel, _node: NodeView, before: number): void {
    const { report, committed, committedEnd } = this.#metadata
    if (!this.#metadata.isWithinBudget) return
    const { highWatermark, nodeId, log } = quorum
    report.evaluated('metadata-watermark-monotonic')
    if (highWatermark < before) {
      report.violated(
        'metadata-watermark-monotonic',
        `node ${nodeId}: the high watermark went from ${before} to ${highWatermark}`,
      )
    }
    const last = highWatermark - 1
    if (last < 0 || last >= log.endOffset || !log.isRooted) return
    report.evaluated('metadata-agreement')
    const own = batchAt(log.batches, last)
    if (highWatermark <= committedEnd && own === batchAt(committed, last)) return
    const held = own === null ? 'nothing' : `an entry of epoch ${own.epoch}`
    const what = `node ${nodeId} treats ${held} at offset ${last} as committed`
    report.violated('metadata-agreement', `${what}, but other nodes committed a different log`)
  }

  atBarrier(): void {
    const last = this.#metadata.committed.at(-1)
    if (last === undefined || !this.#metadata.isWithinBudget) return
    const voters = this.#committers ?? this.#metadata.votersAt(last).voters
    const holders = this.#disksOf(voters).filter(({ log }) => hasBatch(log.batches, last)).length
    this.#metadata.report.evaluated('safe-metadata-truncation')
    if (holders * 2 > voters.size) return
    const message = `the committed entry ${last.base} is on ${holders} of ${voters.size} voters`
    this.#metadata.report.violated('safe-metadata-truncation', message)
  }

  get #isLossExcused(): boolean {
    return !this.#metadata.state.budget.holdsQuorum && this.#hasVoterLost
  }

  #noteLoss({ quorum }: NodeView): void {
    if (quorum.logEndOffset < this.#metadata.committedEnd) this.#metadata.noteLost()
  }

  #onCommittedLost({ node, fields }: NodeEvent): void {
    const { report } = this.#metadata
    report.evaluated('committed-metadata-kept')
    if (this.#isLossExcused) {
      this.#metadata.noteLost()
      return
    }
    const { to, highWatermark, epoch } = fields
    const where = `from ${String(to)} to ${String(highWatermark)}, and no fault has destroyed them`
    const what = `the leader of epoch ${String(epoch)} lacks entries that ${node} has committed`
    report.violated('committed-metadata-kept', `${what}, ${where}`)
  }

  #checkComplete(node: NodeView): void {
    const { report, committed, committedEnd } = this.#metadata
    const last = committed.at(-1)
    const quorum = this.#metadata.nodes.get(node.nodeId)
    if (last === undefined || quorum === undefined) return
    report.evaluated('quorum-leader-completeness')
    const { logEndOffset, epoch } = node.quorum
    const where = `node ${node.nodeId} is elected in epoch ${epoch}`
    if (logEndOffset < committedEnd) {
      report.violated(
        'quorum-leader-completeness',
        `${where} with log end offset ${logEndOffset}, but the committed end offset is ${committedEnd}`,
      )
    } else if (quorum.log.endOffset >= last.end && !hasBatch(quorum.log.batches, last)) {
      report.violated(
        'quorum-leader-completeness',
        `${where} without the committed entry at ${last.base}`,
      )
    }
  }

  #checkRule(node: NodeView): void {
    const { report, committedEnd } = this.#metadata
    const { highWatermark, epoch, log } = node.quorum
    const where = `node ${node.nodeId} commits up to ${highWatermark} in epoch ${epoch}`
    report.evaluated('majority-commit')
    const entryEpoch = log.epochAt(highWatermark - 1)
    if (entryEpoch !== epoch) {
      report.violated('majority-commit', `${where} by an entry of epoch ${entryEpoch}`)
    }

    this.#metadata.readLog(node)
    const { voters } = this.#metadata.votersAt(
      this.#metadata.nodes.get(node.nodeId)?.log.last ?? null,
    )
    if (highWatermark > committedEnd) this.#committers = voters
    const holders = this.#disksOf(voters).filter(
      (disk) => this.#endOf(disk) >= highWatermark,
    ).length
    if (holders * 2 <= voters.size) {
      report.violated(
        'majority-commit',
        `${where}, which ${holders} of the voters ${votersText(voters)} have on disk`,
      )
    }
    const newest = Math.max(...this.#elections.leaders.keys())
    if (epoch >= newest && highWatermark < committedEnd) {
      report.violated(
        'metadata-watermark-monotonic',
        `${where}, but the committed end offset was already ${committedEnd}`,
      )
    }
  }

  /** A disk that has been replaced still counts for the entries that it had acknowledged. */
  #disksOf(voters: Voters): readonly QuorumModel[] {
    const { nodes, disks } = this.#metadata
    return [...voters].flatMap(
      ([nodeId, directoryId]) =>
        (directoryId === null ? nodes.get(nodeId) : disks.get(directoryId)) ?? [],
    )
  }

  /** A voter's durable end offset, or its last log end if it is down or was replaced. */
  #endOf(disk: QuorumModel): number {
    const { nodeId, log } = disk
    const quorum = this.#metadata.state.nodes.get(nodeId)?.quorum
    if (quorum === undefined || disk !== this.#metadata.nodes.get(nodeId)) return log.endOffset
    const durable = Math.max(quorum.durableEndOffset, this.#durable.get(nodeId) ?? 0)
    return Math.min(quorum.logEndOffset, durable)
  }
}
