import {
  ConnectError,
  ConnectorSettings,
  defineConfig,
  type Properties,
  type SettingProblem,
} from '../../../connect/api/index.ts'
import { JavaPattern } from '../../../src/base/patterns/java-pattern.ts'
import { catchPatternError } from '../../../src/base/patterns/pattern-error.ts'
import {
  connectionSettings,
  connectionWarnings,
  CUSTOM_AUTHENTICATION,
  errorSetting,
  JAVA_CONNECTOR,
  PROVIDER,
} from '../shared-settings.ts'
import {
  TOPIC_SETTINGS,
  topicProblems,
  unreadSettings,
  type TopicValues,
} from './topic-settings.ts'

const OVERRIDE = 'topic.override.'
/** The longest names come first, because a topic's name may contain dots too. */
const OVERRIDABLE = [...Object.keys(TOPIC_SETTINGS), 'errors.tolerance'].toSorted(
  (first, second) => second.length - first.length,
)

export const mongoSinkSettings = new ConnectorSettings({
  javaPlugin: JAVA_CONNECTOR,
  settings: { ...connectionSettings('mongodb://localhost:27017'), ...TOPIC_SETTINGS },
  families: [`${OVERRIDE}*`],
  ineffective: [
    {
      names: 'max.num.retries retries.defer.timeout',
      reason:
        'The MongoDB Kafka connector ignores it too, and relies on retryWrites in connection.uri.',
    },
    { names: 'mongo.errors.log.enable', reason: 'A skipped record is always reported.' },
    PROVIDER,
  ],
  unsupported: [CUSTOM_AUTHENTICATION],
  check: (values, properties) => {
    const overrides = overridesIn(properties).filter(({ topic }) => isSubscribed(properties, topic))
    const topics = new Set(overrides.map(({ topic }) => topic))
    const listed = listedTopics(properties)
    const usesDefaults = listed.length === 0 || listed.some((topic) => !topics.has(topic))
    const problems = [
      ...(usesDefaults ? topicProblems(values) : []),
      ...[...topics].flatMap((topic) => overrideProblems(properties, topic)),
    ]
    return [...new Map(problems.map((problem) => [problem.message, problem])).values()]
  },
  warn: (values, properties) => {
    const overrides = overridesIn(properties)
    const applied = overrides.filter(({ topic }) => isSubscribed(properties, topic))
    const ignored = Object.keys(properties).filter(
      (key) => key.startsWith(OVERRIDE) && !applied.some((each) => each.key === key),
    )
    return [
      ...connectionWarnings(values),
      ...(applied.length === 0 ? unreadSettings(values) : []),
      ...ignored.map(
        (key) =>
          `${key} has no effect. Expected ${OVERRIDE}TOPIC.NAME, with a topic of the connector and a setting that can be overridden`,
      ),
    ]
  },
})

/** The connector's properties, with the overrides of one topic applied. Throws `ConnectError`. */
export function propertiesOfTopic(properties: Properties, topic: string): Properties {
  if (!isSubscribed(properties, topic)) {
    throw new ConnectError(
      `Unknown topic: ${topic}. As in the MongoDB Kafka connector, a topic that a transform renames must still be in topics or match topics.regex`,
    )
  }

  const own = overridesIn(properties).filter((each) => each.topic === topic)
  return {
    ...properties,
    ...Object.fromEntries(own.map(({ key, name }) => [name, properties[key] ?? ''])),
  }
}

/** Takes the result of `propertiesOfTopic`. Throws `ConfigError`. */
export function readTopicValues(properties: Properties): TopicValues {
  return defineConfig(TOPIC_SETTINGS).read(properties)
}

/** Returns `none`, `data` or `all`. Takes the result of `propertiesOfTopic`. */
export function toleranceOf(properties: Properties): string {
  return errorSetting(properties, 'tolerance').toLowerCase() || 'none'
}

function isSubscribed(properties: Properties, topic: string): boolean {
  const source = properties['topics.regex']?.trim() ?? ''
  if (source === '') return listedTopics(properties).includes(topic)
  return catchPatternError(() => new JavaPattern(source).test(topic)) === true
}

function listedTopics(properties: Properties): string[] {
  const names = (properties.topics ?? '').split(',').map((name) => name.trim())
  return names.filter((name) => name !== '')
}

function overridesIn(properties: Properties): { key: string; topic: string; name: string }[] {
  return Object.keys(properties)
    .filter((key) => key.startsWith(OVERRIDE))
    .flatMap((key) => {
      const name = OVERRIDABLE.find((each) => key.endsWith(`.${each}`))
      return name === undefined
        ? []
        : [{ key, topic: key.slice(OVERRIDE.length, -name.length - 1), name }]
    })
}

function overrideProblems(properties: Properties, topic: string): SettingProblem[] {
  const config = defineConfig(TOPIC_SETTINGS)
  const invalid = overridesIn(properties).flatMap(({ key, name, topic: owner }) => {
    const definition = name === 'errors.tolerance' ? `mongo.${name}` : name
    const problem = owner === topic ? config.findProblem(definition, properties[key] ?? '') : null
    if (problem === null) return []
    return [{ name: key, kind: problem.kind, message: `${key}: ${problem.message}` }]
  })
  if (invalid.length > 0) return invalid
  return topicProblems(readTopicValues(propertiesOfTopic(properties, topic))).map(
    ({ name, kind, message }) => ({ name, kind, message: `For the topic ${topic}: ${message}` }),
  )
}
