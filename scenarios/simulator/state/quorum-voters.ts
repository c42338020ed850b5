import type { NodeView } from '../../../broker/index.ts'
import type { NodeEvent } from '../../../src/ports/events.ts'
import {
  countChanges,
  hasVoter,
  votersText,
  type LoggedVoters,
  type Voters,
} from './logged-voters.ts'
import type { MetadataObserver, MetadataWatch, QuorumModel } from './metadata-watch.ts'
import { nodeIdOf } from './node-names.ts'
import type { StateCheck } from './state-check.ts'

/**
 * Checks the rules that make voter changes safe (KIP-853):
 * - A node uses the latest voter set in its log, and a leader resigns once its removal is committed.
 * - A leader is elected by a majority of that set, each voter with the disk that the set names.
 * - A change adds or removes one voter. It follows the commit of the previous change, and of a
 *   record in the leader's own epoch.
 */
export class QuorumVotersCheck implements StateCheck, MetadataObserver {
  readonly #metadata: MetadataWatch
  /** The high watermark of each epoch's leader, once it has committed in that epoch. */
  readonly #highWatermarks = new Map<number, number>()
  /** By `voteKey`. */
  readonly #votes = new Set<string>()
  /** The voter IDs that each incarnation has last reported, or had in its log when it started. */
  readonly #reported = new Map<number, string>()
  /** A disk error may interrupt a truncation. The node has left the quorum, and is about to exit. */
  readonly #failed = new Set<number>()

  constructor(metadata: MetadataWatch) {
    this.#metadata = metadata
    metadata.observe(this)
  }

  onStart({ nodeId }: NodeView, loss: { readonly lostDisk: boolean }): void {
    const quorum = this.#metadata.nodes.get(nodeId)
    if (quorum === undefined) return

    this.#failed.delete(nodeId)
    const { offset, voters } = this.#metadata.votersAt(quorum.log.last)
    if (offset < 0) this.#reported.delete(nodeId)
    else this.#reported.set(nodeId, idsOf(voters))

    const committed = this.#committed
    if (loss.lostDisk && committed.offset >= 0 && committed.voters.has(nodeId)) {
      this.#reached('voters.disk-replaced')
    }
  }

  onEvent({ kind, node: name, fields }: NodeEvent): void {
    if (!kind.startsWith('quorum.')) return
    const node = this.#metadata.state.nodes.get(nodeIdOf(name) ?? -1)
    const quorum = node && this.#metadata.nodes.get(node.nodeId)
    if (node === undefined || quorum === undefined) return

    const { epoch, role, highWatermark } = node.quorum
    if (kind === 'quorum.voters-changed') {
      this.#reported.set(node.nodeId, String(fields['voters']))
    } else if (kind === 'quorum.failed') {
      this.#failed.add(node.nodeId)
    } else if (kind === 'quorum.voted') {
      this.#votes.add(voteKey(quorum.directoryId, epoch, Number(fields['candidate'])))
    } else if (kind === 'quorum.elected') {
      this.#metadata.readLog(node)
      this.#checkElection(quorum, epoch, fields['granting'])
    } else if (kind === 'quorum.committed' && role === 'leader') {
      // A change that was appended earlier in this step must not benefit from this commit.
      this.#metadata.readLog(node)
      this.#highWatermarks.set(epoch, highWatermark)
    }
  }

  afterNode({ nodeId, quorum: view }: NodeView): void {
    const { nodes, report, isWithinBudget } = this.#metadata
    const quorum = nodes.get(nodeId)
    const { offset, voters } = this.#metadata.votersAt(quorum?.log.last ?? null)
    if (quorum === undefined || offset < 0 || !isWithinBudget || this.#failed.has(nodeId)) return

    report.evaluated('voters-match-log')
    const isVoter = hasVoter(voters, nodeId, quorum.directoryId)
    const reported = this.#reported.get(nodeId) ?? idsOf(this.#metadata.votersAt(null).voters)
    const violated = (what: string): void =>
      report.violated(
        'voters-match-log',
        `node ${nodeId} ${what}, but its log has the voters ${votersText(voters)} at ${offset}`,
      )

    if (reported !== idsOf(voters)) violated(`uses the voters [${reported}]`)
    if (view.isVoter !== isVoter) violated(`acts as ${view.isVoter ? 'a voter' : 'an observer'}`)
    if (view.role === 'leader' && !isVoter && view.highWatermark > offset) {
      violated('leads after the commit of its removal')
    }
  }

  onVotersAppended(previous: LoggedVoters, next: LoggedVoters, epoch: number): void {
    const { report, isWithinBudget } = this.#metadata
    const changes = countChanges(previous.voters, next.voters)
    if (changes === 0) {
      const isUpgrade = [...previous.voters.values()].some((directoryId) => directoryId === null)
      if (isUpgrade) this.#reached('voters.upgraded')
      else if (previous.offset >= 0) this.#reached('voters.updated')
      return
    }

    this.#reached(next.voters.size > previous.voters.size ? 'voters.added' : 'voters.removed')
    if (!isWithinBudget) return

    report.evaluated('safe-voter-changes')
    const highWatermark = this.#highWatermarks.get(epoch)
    const violated = (how: string): void =>
      report.violated(
        'safe-voter-changes',
        `the leader of epoch ${epoch} changed the voters from ${votersText(previous.voters)} to ` +
          `${votersText(next.voters)} at offset ${next.offset}, ${how}`,
      )

    if (changes > 1) violated('which differ by more than one voter')
    else if (highWatermark === undefined) violated('before it had committed in its epoch')
    else if (highWatermark <= previous.offset) {
      violated(`before the change at ${previous.offset} was committed`)
    }
  }

  onMetadataTruncating({ log }: QuorumModel, to: number): void {
    if (this.#metadata.votersAt(log.last).offset >= to) this.#reached('voters.change-truncated')
  }

  /** No leader can be elected by a voter set that has lost the disks of half of its voters. */
  excusesOutage(): boolean {
    const { nodes } = this.#metadata
    const committed = this.#committed
    const pending = [...nodes.values()]
      .map(({ log }) => this.#metadata.votersAt(log.last))
      .filter(({ offset }) => offset > committed.offset)

    return [committed, ...pending].some(({ voters }) => {
      const intact = [...nodes.values()].filter(({ nodeId, directoryId }) =>
        hasVoter(voters, nodeId, directoryId),
      )
      return voters.size > 0 && intact.length * 2 <= voters.size
    })
  }

  get #committed(): LoggedVoters {
    return this.#metadata.votersAt(this.#metadata.committed.at(-1) ?? null)
  }

  #checkElection(leader: QuorumModel, epoch: number, granting: unknown): void {
    const { report, isWithinBudget, committedEnd } = this.#metadata
    const { nodeId, log } = leader
    if (!isWithinBudget || !log.isRooted || !Array.isArray(granting)) return

    const { offset, voters } = this.#metadata.votersAt(log.last)
    if (offset >= committedEnd) this.#reached('voters.elected-during-change')
    if (!voters.has(nodeId)) this.#reached('voters.removed-voter-elected')

    report.evaluated('majority-election')
    const votes = [...voters].filter(([id, directoryId]) =>
      directoryId === null
        ? granting.includes(id)
        : this.#votes.has(voteKey(directoryId, epoch, nodeId)),
    )
    if (votes.length * 2 > voters.size) return
    report.violated(
      'majority-election',
      `node ${nodeId} is elected in epoch ${epoch} by ${votes.length} of the voters ${votersText(voters)}`,
    )
  }

  #reached(kind: string): void {
    this.#metadata.state.onProbe?.(kind)
  }
}

function idsOf(voters: Voters): string {
  return [...voters.keys()].join()
}

function voteKey(directoryId: string | null, epoch: number, candidate: number): string {
  return `${directoryId} ${epoch} ${candidate}`
}
