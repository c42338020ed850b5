import type { BrokerId, LeaderEpoch } from '../../../src/base/ids.ts'
import type { CommitFeed } from './commit-feed.ts'
import { NO_NODE } from './election-state.ts'
import type { RaftContext } from './raft-context.ts'
import type { RaftListener } from './raft-options.ts'
import type { VoterSet } from './voter-set.ts'

/** Tells the listener how the quorum has changed since the last step. */
export class RaftNotifier {
  readonly #context: RaftContext
  readonly #listener: RaftListener
  readonly #feed: CommitFeed
  #activatedEpoch: LeaderEpoch | null = null
  #leaderId: BrokerId = NO_NODE
  #epoch: LeaderEpoch = 0
  #voters: VoterSet

  constructor(context: RaftContext, listener: RaftListener, feed: CommitFeed) {
    this.#context = context
    this.#listener = listener
    this.#feed = feed
    this.#voters = context.membership.voters
  }

  /** Reports one pending change, because the listener may cause more. False if there was none. */
  notify(isRunning: boolean): boolean {
    const { state } = this.#context
    const { role } = state
    this.#reportVoters()

    const isActive = role.kind === 'leader' && role.epoch === this.#activatedEpoch
    if (this.#activatedEpoch !== null && !isActive) {
      this.#activatedEpoch = null
      this.#listener.onResigned()
      return true
    }
    if (this.#leaderId !== state.leaderId || this.#epoch !== state.epoch) {
      this.#leaderId = state.leaderId
      this.#epoch = state.epoch
      this.#listener.onLeaderChange(state.leaderId, state.epoch)
      return true
    }

    if (!isRunning) return false
    if (this.#feed.deliver()) return true

    const isReady = role.kind === 'leader' && role.highWatermark > role.epochStartOffset
    if (!isReady || isActive || this.#feed.isPaused) return false
    this.#activatedEpoch = role.epoch
    this.#listener.onActivated(role.epoch)
    return true
  }

  #reportVoters(): void {
    const { membership, events } = this.#context
    const { voters, kraftVersion } = membership
    if (voters === this.#voters) return

    this.#voters = voters
    events.emit('quorum.voters-changed', { voters: voters.ids, kraftVersion })
  }
}
