import type { ErrorCode } from '../../src/wire/error-codes.ts'
import type { ShareGroupSettings } from './share-group-settings.ts'
import { SharePartitions, type SharePartitionsOptions } from './share-partitions.ts'
import { ShareSessions, type OpenShareSession, type ShareSessionView } from './share-sessions.ts'

export interface ShareLeaderOptions extends SharePartitionsOptions {
  /** group.share.max.share.sessions */
  readonly maxSessions: () => number
}

/** The partition leader's side of share groups: share sessions and share partitions. */
export class ShareLeader {
  readonly partitions: SharePartitions
  readonly settingsOf: (groupId: string) => ShareGroupSettings
  readonly #sessions: ShareSessions

  constructor(options: ShareLeaderOptions) {
    this.partitions = new SharePartitions(options)
    this.settingsOf = options.settingsOf
    this.#sessions = new ShareSessions(options.maxSessions)
  }

  /** Opens or continues a ShareFetch session, which ends when its connection closes. */
  openSession(
    request: OpenShareSession,
    whenDisconnected: (listener: () => void) => void,
  ): ShareSessionView | ErrorCode {
    const view = this.#sessions.open(request)
    const { groupId, memberId, epoch } = request
    if (typeof view === 'number' || epoch !== 0) return view
    whenDisconnected(() => {
      this.endSession(groupId, memberId)
      if (!this.#sessions.hasGroup(groupId)) this.partitions.dropGroup(groupId)
    })
    return view
  }

  advanceSession(groupId: string, memberId: string, epoch: number): ErrorCode {
    return this.#sessions.advance(groupId, memberId, epoch)
  }

  /** Closes the session and releases the member's acquired records. */
  endSession(groupId: string, memberId: string): void {
    const partitions = this.#sessions.close(groupId, memberId)
    this.partitions.release(groupId, memberId, partitions)
  }

  onResigned(topic: string, partition: number): void {
    this.partitions.onResigned(topic, partition)
  }

  onPartitionChanged(key: string): void {
    this.partitions.onPartitionChanged(key)
  }

  close(): void {
    this.#sessions.closeAll()
    this.partitions.close()
  }
}
