// Finds the sources and sinks that share a topic.
import { JavaPattern } from '../../src/base/patterns/java-pattern.ts'
import { catchPatternError } from '../../src/base/patterns/pattern-error.ts'
import { sourceRecord } from '../api/source-record.ts'
import { listOf, type CheckedConnector } from './checked-connector.ts'
import { sourceTraits } from './connector-traits.ts'
import { createOfflinePlugins, NEUTRAL_CONVERTERS } from './offline-plugins.ts'

/** The new topic depends only on the old one. */
const TOPIC_ROUTER = /\.(?:RegexRouter|ByLogicalTableRouter|ToLogicalTopicRouter)$/
const KEEPS_TOPIC = /^org\.apache\.kafka\.connect\.transforms\.(?!\w+Router)|\.ExtractNew\w+State$/
const MAX_GUESSED_CHARS = 1000

export interface Link {
  readonly source: CheckedConnector
  readonly sink: CheckedConnector
  readonly topic: string
  /** The name of the topic before the source's transforms. */
  readonly originalTopic: string
}

/** Adds a note to a source that has no link, unless there is no sink. */
export function findLinks(connectors: readonly CheckedConnector[]): readonly Link[] {
  const sinks = connectors.filter(({ plugin }) => plugin.kind === 'sink')
  if (sinks.length === 0) return []
  const readers = sinks.map((sink) => ({ sink, reads: subscriptionOf(sink) }))
  const named = [...new Set(sinks.flatMap(namedTopics))]
  return connectors
    .filter(({ plugin }) => plugin.kind === 'source')
    .flatMap((source) => {
      const routes = routeTopics(source, candidateTopics(source, named))
      const links = readers.flatMap(({ sink, reads }) => {
        const route = routes.find(({ topic }) => reads(topic))
        return route === undefined ? [] : [{ source, sink, ...route }]
      })
      const isRouted = routes.some(({ topic, originalTopic }) => topic !== originalTopic)
      const isKnown = routes.length > 0 && !(isRouted && sourceTraits(source).topics.length === 0)
      if (links.length === 0) {
        const { topics, topicPrefix } = sourceTraits(source)
        const names =
          topics.length > 0 ? routes.map(({ topic }) => topic).join(' or ') : `${topicPrefix}*`
        const reason = isKnown
          ? `no sink in these files reads ${names}`
          : 'the topics of this source are not known'
        const message = `${reason}, so the source's converters were not compared with those of a sink`
        source.findings.add('note', null, source.redactor.redact(message))
      }
      return links
    })
}

export function subscriptionOf({ properties }: CheckedConnector): (topic: string) => boolean {
  const topics = new Set(listOf(properties.topics))
  const text = (properties['topics.regex'] ?? '').trim()
  const pattern = text === '' ? null : catchPatternError(() => new JavaPattern(text))
  return (topic) =>
    topics.has(topic) ||
    (pattern instanceof JavaPattern && catchPatternError(() => pattern.test(topic)) === true)
}

/** The topics of a sink, or for a pattern a guess at a name that matches it. */
export function namedTopics({ properties }: CheckedConnector): readonly string[] {
  const guess = (properties['topics.regex'] ?? '')
    .trim()
    .slice(0, MAX_GUESSED_CHARS)
    .replaceAll(/\(([\w.\\-]+)\|[^()]*\)/g, '$1')
    .replaceAll(/(?:(?<!\\)\.|\\w|\[[^\]]*\])[*+]/g, 'sample')
    .replaceAll(/[\\^$()]/g, '')
  return [...listOf(properties.topics), ...listOf(guess)]
}

/** The topics that the source may write to, before its transforms. */
export function candidateTopics(
  source: CheckedConnector,
  others: readonly string[],
): readonly string[] {
  const { topics, topicPrefix } = sourceTraits(source)
  if (topicPrefix === undefined) return topics
  const table = topicPrefix.endsWith('.') ? 'public.sample' : 'sample'
  return [...others.filter((topic) => topic.startsWith(topicPrefix)), topicPrefix + table]
}

/** Returns nothing if a transform chooses the topic in a way that only a record can show. */
function routeTopics(
  source: CheckedConnector,
  topics: readonly string[],
): readonly Pick<Link, 'topic' | 'originalTopic'>[] {
  const routers = source.transforms.filter(
    ({ plugin, settings }) =>
      !KEEPS_TOPIC.test(plugin?.className ?? '') || 'route.by.field' in settings,
  )
  if (!routers.every(({ plugin }) => TOPIC_ROUTER.test(plugin?.className ?? ''))) return []
  if (routers.length === 0) return topics.map((topic) => ({ topic, originalTopic: topic }))
  const changes = { ...NEUTRAL_CONVERTERS, transforms: routers.map(({ alias }) => alias).join() }
  try {
    const { transforms } = createOfflinePlugins(source, changes, {
      registry: 'unused',
      warn: () => undefined,
    })
    return topics.map((originalTopic) => {
      let record = sourceRecord({
        topic: originalTopic,
        value: '',
        sourcePartition: {},
        sourceOffset: {},
      })
      for (const { instance } of transforms) record = instance.apply(record) ?? record
      return { topic: record.topic, originalTopic }
    })
  } catch {
    // Validation has reported an invalid router.
    return []
  }
}
