import type { Uuid } from '../../../src/base/uuid.ts'
import type { SubmittedBatch } from '../../../src/ports/batch-scanner.ts'
import type { AppendResult } from '../../log/append-result.ts'
import type { AppendOrigin } from '../../log/log-writer.ts'
import type { VerificationGuard } from '../../log/verification-states.ts'
import type { ProduceTransaction } from './transaction-verifier.ts'

export interface AppendInput {
  /** -1 (all), 0 or 1. The caller validates it. */
  readonly requiredAcks: number
  /** Maximum wait for acks=all. */
  readonly timeoutMs: number
  readonly origin: AppendOrigin
  readonly entries: readonly AppendEntry[]
  /** Set for a transactional producer, whose batches are verified first. */
  readonly transaction?: ProduceTransaction
  /** For transaction markers: the coordinator's transaction.version. */
  readonly transactionVersion?: number
  /** Called if the append continues in a later turn of the event loop. See `AppendSlicer`. */
  readonly onDeferred?: () => void
  /** Called with the entries of each slice, immediately before they are appended. */
  readonly onAppend?: (entries: readonly AppendEntry[]) => void
  /** Called once, possibly synchronously and even for acks=0, with one result per entry. */
  readonly respond: (results: readonly AppendResult[]) => void
}

export interface AppendEntry {
  readonly topic: string
  /** `ZERO_UUID` accepts any topic of that name. */
  readonly topicId: Uuid
  readonly partition: number
  /** Modified in place, and not used after `append` or an enclosing `combine` has returned. */
  readonly records: Buffer
  /** Set while `records` is the copy that another thread validates. */
  readonly submitted?: SubmittedBatch
  /** Proof that the transaction was verified. */
  readonly guard?: VerificationGuard
  /** Set if validation or transaction verification failed. Nothing is appended for the entry. */
  readonly rejection?: AppendResult
}
