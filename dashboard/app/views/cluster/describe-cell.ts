import type { LogCell } from '../../../model/frame.ts'

const OUTCOMES = {
  open: ' (open transaction)',
  committed: ' (committed transaction)',
  aborted: ' (aborted transaction)',
}

export function describeCell({ key, value, transaction, marker, isUnread }: LogCell): string {
  if (marker !== undefined) return `${marker} marker`
  if (isUnread === true) return value ?? ''
  const text = `${key === null ? '' : `${key} → `}${value === '' ? 'empty' : (value ?? 'tombstone')}`
  return transaction === undefined ? text : text + OUTCOMES[transaction]
}
