/** Returns null if the strategy needs a record name and the schema has none. */
export type SubjectOf = (
  topic: string,
  use: 'key' | 'value',
  recordName: string | null,
) => string | null

const PACKAGE = 'io.confluent.kafka.serializers.subject.'
const STRATEGIES = new Map<string, SubjectOf>([
  ['TopicNameStrategy', (topic, use) => `${topic}-${use}`],
  ['RecordNameStrategy', (_topic, _use, name) => name],
  ['TopicRecordNameStrategy', (topic, _use, name) => (name === null ? null : `${topic}-${name}`)],
])

/** Accepts Confluent's class names, with or without their package. */
export function strategyOf(className: string): SubjectOf | undefined {
  return STRATEGIES.get(className.startsWith(PACKAGE) ? className.slice(PACKAGE.length) : className)
}
