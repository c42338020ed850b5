import { DataError, type Properties } from '../../connect/api/index.ts'
import { isJsonArray, isJsonObject, type Json } from '../../src/base/exact-json.ts'
import { keyText } from '../search/bulk-operations.ts'
import { parseResourceMapping } from '../search/common-settings.ts'
import { parseDocument, scalarText, TIMESTAMP_FIELD, withTimestamp } from '../search/documents.ts'
import { topicToIndex } from '../search/index-names.ts'
import { errorPolicyOf, readErrorHandling } from '../search/rejected-records.ts'
import { readTls } from '../search/search-client.ts'
import type { DataStreamOptions, IdStrategy, SearchSinkOptions } from '../search/sink-options.ts'
import {
  openSearchSettings,
  RESOURCE_MAPPING,
  ROUTING_PATH,
  TLS_PREFIX,
  usesDataStreams,
  type OpenSearchValues,
} from './opensearch-settings.ts'

const IDLE_TIMEOUT_MS = 60_000
const TEMPLATE_PRIORITY = 200

export function readOpenSearchOptions(properties: Properties): SearchSinkOptions {
  const settings = openSearchSettings.read(properties)
  const tls = readTls(settings, properties, TLS_PREFIX)
  const isStream = usesDataStreams(settings)
  const prefix = isStream ? settings['data.stream.prefix'] : null
  const isMapped = settings['existing.resource.type'].toLowerCase() !== 'none'
  return {
    product: 'OpenSearch',
    javaName: "Aiven's OpenSearch sink",
    settings,
    tls: tls && { ...tls, rejectUnauthorized: !settings['connection.trust.all.certificates'] },
    compressesRequests: false,
    idleTimeoutMs: IDLE_TIMEOUT_MS,
    batchBytes: Infinity,
    existingResources: isMapped ? parseResourceMapping(settings[RESOURCE_MAPPING]) : null,
    requiresAliases: false,
    javaTracksOffsets: false,
    dataStream: isStream ? templatedDataStream(settings) : null,
    isUpsert: settings['index.write.method'].toLowerCase() === 'upsert',
    keylessIdStrategy: settings['key.ignore.id.strategy'].toLowerCase() as IdStrategy,
    ignoresAllKeys: settings['key.ignore'],
    versionHeader: null,
    ...readErrorHandling(settings, properties, { alwaysReports: false }),
    onVersionConflict: {
      policy: errorPolicyOf(properties, 'behavior.on.version.conflict'),
      alwaysReports: false,
    },
    indexOf: (topic) => {
      const name = topicToIndex(topic.replaceAll(':', '_'), /^[-_+]/)
      return prefix === null ? name : `${prefix}-${name}`
    },
    routingOf: routingOf(settings),
  }
}

function templatedDataStream(settings: OpenSearchValues): DataStreamOptions {
  const field = settings['data.stream.timestamp.field']
  return {
    field,
    addTimestamp: (document, { timestampMs }) =>
      field === TIMESTAMP_FIELD ? withTimestamp(document, timestampMs, false) : document,
    templateOf: (stream) => ({
      name:
        settings['data.streams.existing.index.template.name'] ||
        `${stream}-connector-data-stream-template`,
      body: {
        index_patterns: [stream],
        priority: TEMPLATE_PRIORITY,
        data_stream: { timestamp_field: { name: field } },
      },
    }),
  }
}

function routingOf(settings: OpenSearchValues): SearchSinkOptions['routingOf'] {
  const type = settings['routing.type'].toLowerCase()
  if (type !== 'value') return type === 'key' ? keyText : undefined
  const pointer = settings[ROUTING_PATH] ?? ''
  // RFC 6901 escapes "/" as "~1" and "~" as "~0".
  const path = pointer
    .split('/')
    .slice(1)
    .map((segment) => segment.replaceAll('~1', '/').replaceAll('~0', '~'))
  return (_record, document) => {
    const routing = scalarText(path.reduce(memberOf, parseDocument(document ?? '{}')))
    if (routing !== null && routing !== '') return routing
    throw new DataError(`The routing value at ${pointer} must be a number or a non-empty string`)
  }
}

function memberOf(json: Json | undefined, name: string): Json | undefined {
  if (isJsonArray(json)) return /^\d+$/.test(name) ? json[Number(name)] : undefined
  return isJsonObject(json) && Object.hasOwn(json, name) ? json[name] : undefined
}
