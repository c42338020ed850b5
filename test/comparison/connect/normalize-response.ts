import { digest } from '../../../tools/recording.ts'
import type { Answer, Place } from './play.ts'

/** A response without addresses, IDs, timestamps and project-specific wording. */
export interface NormalizedResponse {
  readonly status: number
  readonly type: string | null
  readonly location: string | null
  readonly body: unknown
}

type Json = Readonly<Record<string, unknown>>

/** Fields that are ignored in every response. See `EXCEPTIONS` for individual calls. */
const OWN_WORDS: Readonly<Record<string, string>> = {
  // Each project has its own documentation strings.
  documentation: 'TEXT',
  trace: 'TRACE',
  last_modified: 'TIME',
  kafka_cluster_id: 'ID',
}
/** The location that Jackson appends to a parse error. */
const JSON_PLACE = /\n at \[Source: [^\]]*\]/g
/** From the second request on, Java's class cache wraps the message in another exception. */
const SECOND_TIME = /org\.apache\.kafka\.connect\.errors\.ConnectException: (?=Failed to find)/

/** Plugins that an Apache Kafka installation lacks: ours, and Kafka's test plugins. */
const MORE_PLUGINS = /^(kafkette|io\.confluent|io\.debezium|org\.apache\.kafka\.connect\.tools)\./
const MORE_DESCRIBED =
  /PluginDesc\{klass=class (kafkette|io\.confluent|io\.debezium|org\.apache\.kafka\.connect\.tools)\.[^}]*\}(, )?/g

export function tidy(answer: Answer, place: Place): NormalizedResponse {
  const hosts = [place.url, ...(place.others ?? [])].map((url) => new URL(url).host)
  const plain = (text: string): string =>
    hosts
      .reduce((rest, host) => rest.replaceAll(host, 'HOST'), text)
      .replaceAll(place.directory, 'DIRECTORY')
      .replaceAll(place.topic, 'TOPIC')
  const { status, headers, body } = answer
  const type = headers['content-type'] ?? null
  const location = headers['location'] ?? null
  return {
    status,
    type,
    location: location === null ? null : plain(location),
    body: type === 'text/plain' ? inOrder(body) : tidyBody(plain(body)),
  }
}

/** Java lists HTTP methods in hash order. */
function inOrder(list: string): string {
  return list.split(', ').sort().join(', ')
}

function tidyBody(text: string): unknown {
  let json: unknown
  try {
    json = JSON.parse(text)
  } catch {
    return text
  }
  // Java lists connector names in hash order.
  const isNames = Array.isArray(json) && json.every((item) => typeof item === 'string')
  return tidyValue(isNames ? (json as string[]).toSorted() : json)
}

function tidyValue(value: unknown): unknown {
  if (typeof value === 'string') {
    const plain = value.replace(JSON_PLACE, '').replace(SECOND_TIME, '')
    return plain.replace(MORE_DESCRIBED, '').replace(/, $/, '')
  }
  if (Array.isArray(value)) return value.filter((item) => !isMore(item)).map(tidyValue)
  if (typeof value !== 'object' || value === null) return value
  const object = value as Json
  if ('error_count' in object) return tidyInfos(object)
  return Object.fromEntries(
    Object.entries(object).map(([name, each]) => {
      if (each !== null && name in OWN_WORDS) return [name, OWN_WORDS[name]]
      // A restart plan lists tasks in hash order.
      if (name === 'tasks') return [name, byId(each as readonly Json[]).map(tidyValue)]
      const tidied = tidyValue(each)
      // Source partitions are in hash order too.
      if (name === 'offsets') return [name, (tidied as unknown[]).toSorted(byText)]
      return [name, tidied]
    }),
  )
}

function isMore(item: unknown): boolean {
  if (typeof item !== 'object' || item === null || !('class' in item)) return false
  return MORE_PLUGINS.test(String(item.class))
}

/** Shortens a validation response to its errors and a digest of all settings, for the recording. */
export function brief(answer: NormalizedResponse): NormalizedResponse {
  const { body } = answer
  if (typeof body !== 'object' || body === null || !('error_count' in body)) return answer
  const { configs } = body as unknown as {
    readonly configs: Readonly<Record<string, { readonly value: Json }>>
  }
  const wrong = Object.entries(configs).filter(
    ([, { value }]) => (value['errors'] as readonly string[]).length > 0,
  )
  const errors = Object.fromEntries(wrong.map(([name, { value }]) => [name, value['errors']]))
  return { ...answer, body: { ...body, configs: errors, digest: digest(configs) } }
}

function byText(a: unknown, b: unknown): number {
  return JSON.stringify(a) < JSON.stringify(b) ? -1 : 1
}

function byId(tasks: readonly Json[]): readonly Json[] {
  return tasks.toSorted((a, b) => Number(a['id'] ?? 0) - Number(b['id'] ?? 0))
}

/** Java lists a converter's settings and groups in hash order. */
function tidyInfos(infos: Json): object {
  const configs = infos['configs'] as readonly { readonly value: Json; readonly definition: Json }[]
  const groups = infos['groups'] as readonly string[]
  return {
    ...infos,
    groups: groups.toSorted(),
    configs: Object.fromEntries(
      configs.map(({ value, definition }) => [
        String(value['name']),
        { value: tidyValue(value), definition: tidyValue(withoutImportance(value, definition)) },
      ]),
    ),
  }
}

/** Our clients have no importance levels, and lack some of Java's settings. */
function withoutImportance(value: Json, definition: Json | null): Json | null {
  const isOverride = /^(producer|consumer|admin)\.override\./.test(String(value['name']))
  return isOverride && definition !== null ? { ...definition, importance: 'ANY' } : definition
}
