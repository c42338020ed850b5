// Every record that the application writes is matched with an input, is declared as ignored, or
// prevents a pass.
import type { History } from '../history/history.ts'
import { findTopicRoles, matchesTopic } from '../history/topic-use.ts'
import { quote } from '../record-id.ts'
import { AGGREGATE_HINT } from './baseline-model.ts'
import { allowHint } from './coverage.ts'
import { describePosition, type Delivery } from './delivery.ts'
import type { Rules } from './rules.ts'

/** Describes the first record that is not accounted for. */
export function findUnaccounted(
  history: History,
  rules: Rules,
  deliveries: readonly Delivery[],
): string | null {
  const problems = deliveries.map((each) => findUnpredicted(each) ?? findUnmatched(each, rules))
  return problems.find((problem) => problem !== null) ?? findStrayTopic(history, rules)
}

/**
 * Returns, for each ID, the topic outside the baseline that has a copy of it. Such a topic may be a
 * retry topic that lost the record, or a dead letter topic.
 */
export function findParked(
  { contents }: History,
  { target }: Delivery,
): ReadonlyMap<string, string> {
  const copies = contents.others.filter(({ topic }) => target.isNew(topic))
  return new Map(copies.flatMap((item) => target.outputIds(item).map((id) => [id, item.topic])))
}

export function describeDiversion(id: string, topic: string): string {
  return `record ${quote(id)} went to ${quote(topic)} instead of the outputs that the baseline predicted. If that is a dead letter topic, pass --dead-letter ${topic}`
}

/** A dead letter counts as delivered, so an application that rejects everything loses nothing. */
export function findDetour(deliveries: readonly Delivery[]): string | null {
  for (const { target, routes } of deliveries) {
    if (!routes.some(({ detoured, reached }) => detoured > reached)) continue

    const outcome = `went to a dead letter topic instead of ${target.name}`
    return routes.every(({ reached }) => reached < 0)
      ? `every record ${outcome}; pass --records with input that the application accepts`
      : `new records after the last fault ${outcome} although the cluster was healthy, so the application may not have recovered`
  }

  return null
}

/** The topics whose records no guarantee was checked for, as sentences. */
export function listUncompared(history: History, rules: Rules): readonly string[] {
  if (rules.targets.length === 0 || !rules.hasRequests) return []

  const { written, readBack } = findTopicRoles(history)
  const reasonOf = (topic: string): string => {
    if (matchesTopic(rules.ignoreTopics, topic)) return 'it is ignored'
    return readBack.has(topic) ? 'the application reads it back' : 'no --output names it'
  }

  return [...written]
    .filter((topic) => !rules.targets.some((target) => target.covers(topic)))
    .map((topic) => `delivery to ${quote(topic)}, because ${reasonOf(topic)}`)
}

function findUnpredicted({ target, unpredicted, outputs }: Delivery): string | null {
  const [first] = unpredicted
  if (first?.isDiverted === true) return describeDiversion(first.id, first.topic)
  if (first !== undefined) {
    const text = `record ${quote(first.id)} has an output in ${quote(first.topic)}, but the baseline predicted none`
    return target.isNew(first.topic)
      ? `${text}. ${topicHint(first.topic)}`
      : `the baseline is not repeatable: ${text}`
  }

  const minOutputs = target.model?.minOutputs ?? 0
  if (outputs >= minOutputs) return null
  return `${target.name} has ${outputs} records, but it had ${minOutputs} in the baseline. ${AGGREGATE_HINT}`
}

function findUnmatched({ unmatched: [first] }: Delivery, rules: Rules): string | null {
  if (first === undefined || rules.allowUntested.includes('unmatched')) return null
  return `the record in ${describePosition(first)} belongs to no input. ${allowHint('unmatched')}`
}

function findStrayTopic(history: History, { targets, allowUntested }: Rules): string | null {
  const { inputs, others } = history.contents
  const { readBack } = findTopicRoles(history)
  const ids = new Set(targets.flatMap((target) => inputs.map((input) => target.inputId(input))))

  for (const item of others.filter(({ topic }) => !readBack.has(topic))) {
    const isMatched = targets.some(
      (target) => target.outputIds(item).some((id) => ids.has(id)) || target.wasOffered(item),
    )
    const problem = isMatched ? 'is not in the baseline' : 'belongs to no input'
    const isAccounted = isMatched
      ? !targets.every((target) => target.isNew(item.topic))
      : allowUntested.includes('unmatched')
    if (!isAccounted) {
      return `the record in ${describePosition(item)} ${problem}. ${topicHint(item.topic)}`
    }
  }

  return null
}

function topicHint(topic: string): string {
  return `To check that topic, name it and the other outputs with --output. Otherwise pass --dead-letter ${topic} or --ignore-topic ${topic}`
}
