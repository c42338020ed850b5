// Surrounds the user's transforms, so that they see the topics of production. A header says which
// table a record belongs to, whatever they do to its topic.
import { splitList } from '../../../../../src/base/split-list.ts'
import { type Changes, type Settings } from '../settings.ts'
import type { Flow, SinkTable } from './table-flow.ts'
import type { TableSink } from './table-sink.ts'
import type { TableSource } from './table-sources.ts'

const PACKAGE = 'org.apache.kafka.connect.transforms'

interface Step {
  readonly transform: Settings
  readonly predicate?: Settings | undefined
}

export function routeSource(source: TableSource, flows: readonly Flow[]): Changes {
  const before = flows.flatMap(({ origin, header }): readonly Step[] => [
    {
      transform: { type: `${PACKAGE}.InsertHeader`, header, 'value.literal': 'true' },
      predicate: { type: `${PACKAGE}.predicates.TopicNameMatches`, pattern: `.*${origin.id.name}` },
    },
    rename(source.topicOf(origin.shape.id), header),
  ])
  const after = flows.map(({ topic, header }) => rename(topic, header))
  return surround(source.settings, before, after)
}

export function routeSink(
  sink: TableSink,
  flows: readonly Flow[],
  tables: readonly SinkTable[],
): Changes {
  const suffixOf = ({ id }: SinkTable): string => id.name.slice(sink.database.prefix.length + 1)
  const before: Step[] = []
  const after: Step[] = []
  const topics = new Set<string>()

  for (const { destinations, header, topic } of flows) {
    const destination = destinations.find(({ table }) => table.sink === sink)
    if (destination === undefined) {
      before.push({ transform: { type: `${PACKAGE}.Filter` }, predicate: hasHeader(header) })
      continue
    }

    before.push(rename(destination.topic, header))
    after.push(rename(suffixOf(destination.table), header))
    topics.add(topic)
  }

  if (topics.size === 0)
    return surround(
      sink.settings,
      [],
      tables.map((each) => rename(suffixOf(each))),
    )
  return { ...surround(sink.settings, before, after), topics: [...topics].join() }
}

function rename(topic: string, header?: string): Step {
  const replacement = topic.replaceAll(/[$\\]/g, '\\$&')
  return {
    transform: { type: `${PACKAGE}.RegexRouter`, regex: '^.*$', replacement },
    predicate: header === undefined ? undefined : hasHeader(header),
  }
}

function hasHeader(name: string): Settings {
  return { type: `${PACKAGE}.predicates.HasHeaderKey`, name }
}

function surround(settings: Settings, before: readonly Step[], after: readonly Step[]): Changes {
  const changes: Record<string, string> = {}
  const predicates = [...splitList(settings['predicates'])]
  const define = (prefix: string, values: Settings): void => {
    for (const [name, value] of Object.entries(values)) changes[`${prefix}.${name}`] = value
  }

  const aliases = [...before, ...after].map(({ transform, predicate }, at) => {
    const alias = `kafketteChaos${at}`
    define(`transforms.${alias}`, { ...transform, ...(predicate && { predicate: alias }) })
    define(`predicates.${alias}`, predicate ?? {})
    if (predicate !== undefined) predicates.push(alias)
    return alias
  })

  const transforms = aliases.toSpliced(before.length, 0, ...splitList(settings['transforms']))
  return { ...changes, transforms: transforms.join(), predicates: predicates.join() || null }
}
