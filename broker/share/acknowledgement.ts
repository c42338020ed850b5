import type { Offset } from '../../src/base/ids.ts'
import { ErrorCode } from '../../src/wire/error-codes.ts'
import { DeliveryState, type StateBatch } from '../../src/wire/share-state.ts'
import type { Delivery, DeliveryRules } from './delivery.ts'
import type { InFlightBatch } from './in-flight-batch.ts'
import type { ShareWindow } from './share-window.ts'

const RENEW = 4
/** The resulting state for each acknowledge type: gap, accept, release and reject. */
const STATE_BY_TYPE: ReadonlyMap<number, DeliveryState> = new Map([
  // A gap is an offset without a record, such as a transaction marker or a compacted record.
  [0, DeliveryState.ARCHIVED],
  [1, DeliveryState.ACKNOWLEDGED],
  [2, DeliveryState.AVAILABLE],
  [3, DeliveryState.ARCHIVING],
])

export interface Acknowledgement {
  readonly firstOffset: Offset
  readonly lastOffset: Offset
  /** A single type for the entire range, or one type per offset. */
  readonly acknowledgeTypes: readonly number[]
}

export interface AcknowledgeRules extends DeliveryRules {
  readonly memberId: string
  /** share.renew.acknowledge.enable */
  readonly mayRenew: boolean
  /** The new expiry time of renewed locks. */
  readonly lockedUntilMs: number
}

export interface ShareProblem {
  readonly error: ErrorCode
  readonly text: string | null
}

/** The changes to persist. If there is an error, the caller must roll them back. */
export interface Acknowledged {
  readonly changes: readonly StateBatch[]
  readonly problem: ShareProblem | null
}

/**
 * Applies a member's acknowledgements, stopping at the first error. The changes are provisional
 * until they are persisted, so that the caller can apply all of them or none.
 */
export function acknowledge(
  window: ShareWindow,
  acknowledgements: readonly Acknowledgement[],
  rules: AcknowledgeRules,
): Acknowledged {
  const changes: StateBatch[] = []
  for (const each of acknowledgements) {
    if (each.lastOffset < window.startOffset) continue
    const problem = validateRange(window, each) ?? applyTo(window, each, rules, changes)
    if (problem !== null) return { changes, problem }
  }
  return { changes, problem: null }
}

/** Returns an error if the range extends beyond the in-flight records. */
function validateRange(
  { records, startOffset }: ShareWindow,
  { firstOffset, lastOffset }: Acknowledgement,
): ShareProblem | null {
  const { first, last } = records
  const isBefore = first === undefined || Math.max(firstOffset, startOffset) < first.firstOffset
  if (isBefore || last === undefined) {
    const text = 'Batch record not found. The request batch offsets are not found in the cache.'
    return { error: ErrorCode.INVALID_RECORD_STATE, text }
  }
  if (lastOffset <= last.lastOffset) return null
  const which = last.lastOffset < firstOffset ? 'first' : 'last'
  const text = `Batch record not found. The ${which} offset in request is past acquired records.`
  return { error: ErrorCode.INVALID_REQUEST, text }
}

function applyTo(
  window: ShareWindow,
  acknowledgement: Acknowledgement,
  rules: AcknowledgeRules,
  changes: StateBatch[],
): ShareProblem | null {
  const { firstOffset, lastOffset, acknowledgeTypes } = acknowledgement
  const from = Math.max(firstOffset, window.startOffset)
  for (const batch of window.records.within(from, lastOffset)) {
    const problem = validateBatch(batch, rules.memberId)
    if (problem !== null) return problem
    if (acknowledgeTypes.length > 1) batch.split()
    for (const range of batch.rangesIn(from, lastOffset, () => true)) {
      const { delivery } = range
      const offsetProblem = validateOffset(delivery, rules.memberId)
      if (offsetProblem !== null) return offsetProblem
      const index = acknowledgeTypes.length > 1 ? range.firstOffset - firstOffset : 0
      const type = acknowledgeTypes[index] ?? RENEW
      if (type === RENEW) {
        if (!rules.mayRenew)
          return invalid('Renewing acquisition locks is not enabled for the group.')
        delivery.renew(rules.lockedUntilMs)
        continue
      }
      delivery.change(STATE_BY_TYPE.get(type) ?? DeliveryState.ARCHIVED, rules)
      changes.push(stateOf(range.firstOffset, range.lastOffset, delivery))
    }
  }
  return null
}

/** Validates an unsplit batch before any split. */
function validateBatch(batch: InFlightBatch, memberId: string): ShareProblem | null {
  const [range] = batch.ranges()
  if (batch.isSplit || range === undefined) return null
  const { delivery } = range
  if (delivery.memberId === '') {
    return invalid('The batch cannot be acknowledged. The batch is not in the acquired state.')
  }
  return delivery.memberId === memberId ? null : invalid('Member is not the owner of batch record')
}

function validateOffset(delivery: Delivery, memberId: string): ShareProblem | null {
  if (delivery.state !== DeliveryState.ACQUIRED) {
    return invalid('The offset cannot be acknowledged. The offset is not acquired.')
  }
  return delivery.memberId === memberId ? null : invalid('Member is not the owner of offset')
}

function invalid(text: string): ShareProblem {
  return { error: ErrorCode.INVALID_RECORD_STATE, text }
}

export function stateOf(
  firstOffset: Offset,
  lastOffset: Offset,
  { state, count }: Delivery,
): StateBatch {
  return { firstOffset, lastOffset, deliveryState: state, deliveryCount: count }
}
