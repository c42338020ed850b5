import { exponentialBackoffMs } from '../../../src/base/backoff.ts'
import type { BrokerId } from '../../../src/base/ids.ts'
import type { Uuid } from '../../../src/base/uuid.ts'
import type { Clock } from '../../../src/ports/clock.ts'
import type { EventSink } from '../../../src/ports/events.ts'
import type { Random } from '../../../src/ports/random.ts'
import type { Api, Input } from '../../../src/wire/schema.ts'
import type { QuorumState } from './quorum-state.ts'
import type { RaftConfig } from './raft-options.ts'
import type { RaftLog } from './raft-log.ts'
import type { VoterSet } from './voter-set.ts'

/** The state and operations that the components of `Raft` share. */
export interface RaftContext {
  readonly nodeId: BrokerId
  readonly clusterId: string
  readonly directoryId: Uuid
  readonly voters: VoterSet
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
  /** Sends a request through the outbox. `done` runs as a separate step. */
  readonly sendRequest: <Req, Res>(
    toNodeId: BrokerId,
    api: Api<Req, Res>,
    version: number,
    body: Input<Req>,
    done: (error: Error | null, response: Res | null) => void,
  ) => void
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
