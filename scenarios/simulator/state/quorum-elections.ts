import { fromStored } from '../../../broker/controller/quorum/election-state.ts'
import { QUORUM_STATE_KEY } from '../../../broker/controller/quorum/quorum-state.ts'
import type { NodeView } from '../../../broker/index.ts'
import type { NodeEvent } from '../../../src/ports/events.ts'
import { getOrInsert } from '../../../src/base/get-or-insert.ts'
import { nodeIdOf } from './node-names.ts'
import type { CheckedCluster, StateCheck, StateReport } from './state-check.ts'

class Voter {
  /** The candidate voted for in each epoch. */
  readonly votes = new Map<number, number>()
  /** Votes that a candidate has counted, which must survive a power cut. */
  readonly counted = new Map<number, number>()
  epoch = 0
  votedFor = -1
  /** The node has lost an earlier disk, whose votes may still arrive at a candidate. */
  isReplacement = false
}

/**
 * Each epoch has at most one leader. A node never changes its vote within an epoch or lowers its
 * epoch, even across restarts. After a power cut only counted votes must remain, because a vote is
 * synced before the response is sent.
 */
export class QuorumElectionsCheck implements StateCheck {
  /** Leader by epoch. */
  readonly leaders = new Map<number, number>()
  readonly #state: CheckedCluster
  readonly #report: StateReport
  readonly #voters = new Map<number, Voter>()

  constructor(state: CheckedCluster, report: StateReport) {
    this.#state = state
    this.#report = report
  }

  onEvent(event: NodeEvent): void {
    if (event.kind !== 'quorum.elected' && event.kind !== 'quorum.voted') return
    const nodeId = nodeIdOf(event.node)
    const epoch = event.fields['epoch']
    if (nodeId === null || typeof epoch !== 'number') return
    if (event.kind === 'quorum.elected') this.#onElected(nodeId, epoch, event.fields['granting'])
    if (event.kind === 'quorum.voted') {
      const candidate = event.fields['candidate']
      if (typeof candidate === 'number') this.#onVote(nodeId, epoch, candidate)
    }
  }

  onStart(node: NodeView, loss: { readonly lostDisk: boolean; readonly lostTail: boolean }): void {
    if (loss.lostDisk) this.#voters.delete(node.nodeId)
    const voter = this.#voterOf(node.nodeId)
    if (loss.lostDisk) voter.isReplacement = true
    else if (loss.lostTail) this.#forgetUncounted(voter)
    this.#checkStored(node, voter)
  }

  afterNode(node: NodeView): void {
    const { epoch, votedFor } = node.quorum
    const voter = this.#voterOf(node.nodeId)
    if (epoch === voter.epoch && votedFor === voter.votedFor) return
    this.#checkStored(node, voter)
  }

  #onElected(nodeId: number, epoch: number, granting: unknown): void {
    const known = this.leaders.get(epoch)
    this.#report.evaluated('one-quorum-leader')
    if (known !== undefined && known !== nodeId) {
      this.#broken('one-quorum-leader', `epoch ${epoch} has two leaders, ${known} and ${nodeId}`)
    }
    this.leaders.set(epoch, known ?? nodeId)
    if (!Array.isArray(granting)) return
    for (const id of granting) {
      if (typeof id === 'number') this.#onCounted(id, epoch, nodeId)
    }
  }

  #onCounted(voterId: number, epoch: number, candidate: number): void {
    const voter = this.#voterOf(voterId)
    if (voter.isReplacement && !voter.votes.has(epoch)) return

    this.#onVote(voterId, epoch, candidate)
    voter.counted.set(epoch, candidate)
    // Inspects the disk directly, because a power cut at exactly this moment is too rare.
    if (this.#state.durableValue === undefined) return
    const { leaderEpoch, votedId } = fromStored(this.#state.durableValue(voterId, QUORUM_STATE_KEY))
    if (leaderEpoch > epoch || (leaderEpoch === epoch && votedId === candidate)) return
    this.#broken(
      'one-vote-per-epoch',
      `the vote of node ${voterId} in epoch ${epoch} was counted before it was synced to disk`,
    )
  }

  #onVote(voterId: number, epoch: number, candidate: number): void {
    const { votes } = this.#voterOf(voterId)
    const known = votes.get(epoch)
    if (known === undefined) {
      votes.set(epoch, candidate)
      return
    }
    this.#report.evaluated('one-vote-per-epoch')
    if (known === candidate) return
    this.#broken(
      'one-vote-per-epoch',
      `node ${voterId} voted for ${known} and for ${candidate} in epoch ${epoch}`,
    )
  }

  /** Compares the node's current epoch and vote with its earlier ones. */
  #checkStored(node: NodeView, voter: Voter): void {
    const { nodeId } = node
    const { epoch, votedFor } = node.quorum
    if (voter.epoch > 0) this.#report.evaluated('quorum-epoch-monotonic')
    if (epoch < voter.epoch) {
      this.#broken(
        'quorum-epoch-monotonic',
        `node ${nodeId} went from epoch ${voter.epoch} back to ${epoch}`,
      )
    }
    voter.epoch = Math.max(epoch, voter.epoch)
    voter.votedFor = votedFor
    const vote = voter.votes.get(epoch)
    if (vote === undefined) {
      if (votedFor !== -1) voter.votes.set(epoch, votedFor)
      return
    }
    this.#report.evaluated('one-vote-per-epoch')
    if (vote === votedFor) return
    const now = votedFor === -1 ? 'then lost that vote' : `now has a vote for ${votedFor}`
    this.#broken(
      'one-vote-per-epoch',
      `node ${nodeId} voted for ${vote} in epoch ${epoch} and ${now}`,
    )
  }

  #forgetUncounted(voter: Voter): void {
    voter.votes.clear()
    voter.epoch = 0
    for (const [epoch, candidate] of voter.counted) {
      voter.votes.set(epoch, candidate)
      voter.epoch = Math.max(voter.epoch, epoch)
    }
  }

  #broken(
    invariant: 'one-quorum-leader' | 'one-vote-per-epoch' | 'quorum-epoch-monotonic',
    message: string,
  ): void {
    if (this.#state.budget.holdsQuorum) this.#report.violated(invariant, message)
  }

  #voterOf(nodeId: number): Voter {
    return getOrInsert(this.#voters, nodeId, () => new Voter())
  }
}
