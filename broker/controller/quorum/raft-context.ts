import { assert } from '../../../src/base/assert.ts'
import { exponentialBackoffMs } from '../../../src/base/backoff.ts'
import type { BrokerId, Offset } from '../../../src/base/ids.ts'
import type { Uuid } from '../../../src/base/uuid.ts'
import type { Clock } from '../../../src/ports/clock.ts'
import type { EventSink } from '../../../src/ports/events.ts'
import type { Address } from '../../../src/ports/network.ts'
import type { Random } from '../../../src/ports/random.ts'
import type { RecordInput } from '../../../src/wire/batch-records.ts'
import { writeBatch } from '../../../src/wire/record-batch.ts'
import type { Api, Input } from '../../../src/wire/schema.ts'
import type { Membership } from './membership.ts'
import type { QuorumState } from './quorum-state.ts'
import type { RaftConfig } from './raft-options.ts'
import type { RaftLog } from './raft-log.ts'

/** The state and operations that the components of `Raft` share. */
export interface RaftContext {
  readonly nodeId: BrokerId
  readonly clusterId: string
  readonly directoryId: Uuid
  readonly membership: Membership
  readonly config: RaftConfig
  readonly clock: Clock
  readonly random: Random
  readonly events: EventSink
  readonly log: RaftLog
  readonly state: QuorumState
  /** The number of consecutive lost elections, which determines the election backoff. */
  lostElections: number
  /** Defers `send` until the step has ended and the current quorum state is durable. */
  readonly output: (send: () => void) => void
  /** Runs a disk or timer callback as a separate step. */
  readonly step: (step: () => void) => void
  /** Sends a request through the outbox. `done` runs as a separate step. A null address fails. */
  readonly sendRequest: <Req, Res>(
    to: Address | null,
    api: Api<Req, Res>,
    version: number,
    body: Input<Req>,
    done: (error: Error | null, response: Res | null) => void,
  ) => void
}

/** Appends the leader's control records as one batch, and returns its last offset. */
export function appendControlBatch(context: RaftContext, records: readonly RecordInput[]): Offset {
  const { state, log, clock, membership } = context
  const { role, epoch } = state
  assert(role.kind === 'leader', 'Only the leader writes control records')

  const timestampMs = Math.floor(clock.wallMs())
  const batch = writeBatch({ records, timestampMs, partitionLeaderEpoch: epoch, isControl: true })
  const lastOffset = log.appendAsLeader(batch, epoch)

  if (role.onVoters(membership.voters, clock.monoMs())) log.updateHighWatermark(role.highWatermark)
  return lastOffset
}

/** Exponential backoff with jitter, based on the lost elections and `electionBackoffMaxMs`. */
export function electionBackoffMs(context: RaftContext): number {
  const { retryBackoffMs, electionBackoffMaxMs } = context.config
  const ceilingMs = exponentialBackoffMs(
    context.lostElections,
    retryBackoffMs,
    electionBackoffMaxMs,
  )
  const spreadMs = Math.max(1, Math.floor(ceilingMs))
  return Math.min(retryBackoffMs, spreadMs) + context.random.below(spreadMs)
}
