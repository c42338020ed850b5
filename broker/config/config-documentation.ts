import { readDocumentationFile } from '#config-documentation'
import { ResourceType } from '../metadata/configs-image.ts'
import { baseSettingOf } from './dynamic-config-rules.ts'
import { brokerSettingOf } from './topic-config-synonyms.ts'

type Descriptions = Readonly<Record<string, string>>
type DocumentationFile = Record<'broker' | 'topic' | 'group' | 'clientMetrics', Descriptions>
type Documentation = ReadonlyMap<number, ReadonlyMap<string, string>>

let documentation: Documentation | null = null

/** Describes a config in one sentence, or returns null. Loaded lazily to speed up startup. */
export function findDocumentation(resourceType: number, name: string): string | null {
  documentation ??= loadDocumentation()
  return documentation.get(resourceType)?.get(baseSettingOf(name)) ?? null
}

function loadDocumentation(): Documentation {
  const file = readDocumentationFile() as DocumentationFile
  const broker = new Map(Object.entries(file.broker))
  const topic = new Map(Object.entries(file.topic))
  const group = new Map(Object.entries(file.group))
  for (const [name, text] of topic) {
    const brokerName = brokerSettingOf(name)
    if (brokerName !== null) broker.set(brokerName, `${text} Default for topic config ${name}.`)
  }
  for (const [name, text] of group) {
    broker.set(`group.${name}`, `${text} Default for group config ${name}.`)
  }
  return new Map([
    [ResourceType.BROKER, broker],
    [ResourceType.TOPIC, topic],
    [ResourceType.GROUP, group],
    [ResourceType.CLIENT_METRICS, new Map(Object.entries(file.clientMetrics))],
  ])
}
