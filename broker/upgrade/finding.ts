import type { EventFields } from '../../src/ports/events.ts'

/** A request or config that Kafka 4 would reject or treat differently. */
export interface UpgradeIssue extends Pick<
  EventFields['upgrade.finding'],
  'severity' | 'subject' | 'problem' | 'remedy'
> {
  readonly topic?: string
}
