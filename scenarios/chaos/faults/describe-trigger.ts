import type { FaultTiming } from '../scenario.ts'
import { requestsOf } from '../scenario-fields.ts'

const ORDINAL_SUFFIXES: Readonly<Record<string, string>> = { one: 'st', two: 'nd', few: 'rd' }

/** Names the request or event that a fault waits for; null if it waits for neither. */
export function describeTrigger(timing: FaultTiming): string | null {
  const { event, topic, nth = 1 } = timing
  const requests = requestsOf(timing)
  if (event === undefined && requests.length === 0) return null
  const name = event === undefined ? `${requests.join(' or ')} request` : `${event} event`
  const suffix = ORDINAL_SUFFIXES[new Intl.PluralRules('en', { type: 'ordinal' }).select(nth)]
  const position = nth === 1 ? 'next' : `${nth}${suffix ?? 'th'}`
  return `the ${position} ${name}${describeTopic(topic)}`
}

export function describeTopic(topic: string | undefined): string {
  if (topic === undefined) return ''
  return topic === '*' ? ' for each output topic' : ` for "${topic}"`
}
