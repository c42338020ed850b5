import { ErrorCode } from '../../../src/wire/error-codes.ts'
import {
  fetchSnapshotApi,
  type FetchSnapshotRequest,
  type FetchSnapshotResponse,
} from '../../../src/wire/messages/59-fetch-snapshot.ts'
import type { Input } from '../../../src/wire/schema.ts'
import { METADATA_TOPIC } from '../../metadata/topic-name.ts'
import type { Follower } from './follower.ts'
import { handleCommonResponse } from './leader-discovery.ts'
import { METADATA_PARTITION } from './quorum-messages.ts'
import type { RaftContext } from './raft-context.ts'
import { MAX_READ_BYTES } from './raft-log.ts'
import type { SnapshotId, SnapshotWriter } from './snapshot-files.ts'

const FETCH_SNAPSHOT_VERSION = 1

interface Download {
  /** A download is tied to one leader, because another's snapshot may have different bytes. */
  readonly role: Follower
  readonly id: SnapshotId
  readonly file: SnapshotWriter
  isComplete: boolean
}

/**
 * Fetches a snapshot from the leader in chunks and installs it (KIP-630). If a chunk fails, normal
 * fetching resumes, which either finds a new leader or returns the snapshot id again.
 */
export class SnapshotFetcher {
  readonly #context: RaftContext
  #download: Download | null = null
  /** Whether a request or disk write for this download is in flight. */
  #isBusy = false
  #isPaused = false

  constructor(context: RaftContext) {
    this.#context = context
  }

  /** Whether the follower must send FetchSnapshot instead of Fetch. */
  isFetching(role: Follower): boolean {
    if (this.#download?.isComplete === true) return true
    return this.#download?.role === role && !this.#isPaused
  }

  /** Starts or resumes the download of the snapshot that a Fetch response named. Throws `DiskError`. */
  begin(role: Follower, id: SnapshotId): void {
    const known = this.#download
    this.#isPaused = false
    if (known?.isComplete === true) return
    if (known?.role === role && known.id.endOffset === id.endOffset) return
    known?.file.abandon()
    this.#isBusy = false
    this.#download = { role, id, file: this.#context.log.snapshots.create(id), isComplete: false }
    this.#context.events.emit('quorum.snapshot-fetching', { leader: role.leaderId, ...id })
  }

  /** Whether the last chunk failed, in which case the caller should back off. */
  get hasFailed(): boolean {
    return this.#isPaused
  }

  /** Requests the next chunk unless one is in flight. */
  poll(): void {
    const download = this.#download
    if (download === null || this.#isBusy) return
    this.#isBusy = true
    const leader = this.#context.membership.addressOf(download.role.leaderId)
    const request = this.#requestOf(download)
    this.#context.sendRequest(
      leader,
      fetchSnapshotApi,
      FETCH_SNAPSHOT_VERSION,
      request,
      (error, response) => {
        if (this.#download !== download) return
        this.#isBusy = false
        if (error !== null || response === null) this.#isPaused = true
        else this.#onChunk(download, response)
      },
    )
  }

  #requestOf({ id, file }: Download): Input<FetchSnapshotRequest> {
    const { clusterId, nodeId, directoryId, state } = this.#context
    const partition = {
      partition: METADATA_PARTITION,
      currentLeaderEpoch: state.epoch,
      snapshotId: id,
      position: file.size,
      replicaDirectoryId: directoryId,
    }
    return {
      clusterId,
      replicaId: nodeId,
      maxBytes: MAX_READ_BYTES,
      topics: [{ name: METADATA_TOPIC, partitions: [partition] }],
    }
  }

  #onChunk(download: Download, response: FetchSnapshotResponse): void {
    const { state, clock, config } = this.#context
    const { role, file } = download
    const partition = response.topics[0]?.partitions[0]
    if (response.errorCode !== ErrorCode.NONE || partition === undefined) {
      this.#isPaused = true
      return
    }
    const { errorCode, currentLeader, unalignedRecords, position, size } = partition
    const { nodeEndpoints } = response
    const isHandled = handleCommonResponse(this.#context, errorCode, currentLeader, nodeEndpoints)
    if (isHandled || state.role !== role) return this.#abandon()
    // The leader may have deleted this snapshot. The next Fetch returns a newer one.
    if (errorCode !== ErrorCode.NONE || position !== file.size) return this.#abandon()
    role.onFetched(clock.monoMs() + config.fetchTimeoutMs)
    file.append([unalignedRecords])
    if (file.size >= size) this.#finish(download)
  }

  #finish(download: Download): void {
    const { id, file } = download
    download.isComplete = true
    this.#isBusy = true
    file.finish((error) =>
      this.#context.step(() => {
        this.#download = null
        this.#isBusy = false
        if (error !== null) throw error
        // A snapshot holds only committed data, so it is valid even if the leader has changed.
        this.#context.log.installSnapshot(id)
      }),
    )
  }

  #abandon(): void {
    this.#download?.file.abandon()
    this.#download = null
  }
}
