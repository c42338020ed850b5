import {
  CONFIG_SOURCES,
  ConfigResourceType,
  isUnsupportedVersion,
  KafkaError,
  type Admin,
  type DescribedConfig,
} from '../../src/client/index.ts'
import { namesInHashOrder } from '../../src/base/java-hash-map.ts'
import type { ToolIo } from '../kafka-tool.ts'
import { withCallName } from '../tool-errors.ts'
import { checkTopicName } from '../topic-filter.ts'
import { singular } from './entities.ts'

const UNSUPPORTED_ENDPOINT_TYPE = 115

/** The resource type of each entity type, and the config source of its dynamic overrides. */
const RESOURCES: ReadonlyMap<string, { readonly type: number; readonly source: number | null }> =
  new Map([
    ['topics', { type: ConfigResourceType.TOPIC, source: 1 }],
    ['brokers', { type: ConfigResourceType.BROKER, source: 2 }],
    ['broker-loggers', { type: ConfigResourceType.BROKER_LOGGER, source: null }],
    ['client-metrics', { type: ConfigResourceType.CLIENT_METRICS, source: 7 }],
    ['groups', { type: ConfigResourceType.GROUP, source: 8 }],
  ])
const BROKER_DEFAULT_SOURCE = 3

export interface DescribeScope {
  readonly admin: Admin
  /** The client is connected to controllers, which cannot list topics or groups. */
  readonly isController: boolean
  /** Whether `--all` was given. */
  readonly isAll: boolean
}

export function resourceTypeOf(entityType: string): number {
  return RESOURCES.get(entityType)?.type ?? 0
}

/** Prints the configs of one entity, or of every entity of the type if `name` is null. */
export async function describeResources(
  scope: DescribeScope,
  entityType: string,
  name: string | null,
  io: ToolIo,
): Promise<void> {
  if (name !== null && !scope.isAll) {
    if (entityType === 'topics') checkTopicName(name)
    if (!(await entityExists(scope, entityType, name))) {
      io.out(`The ${singular(entityType)} '${name}' doesn't exist and doesn't have dynamic config.`)
      return
    }
  }
  for (const entity of name === null ? await allEntities(scope, entityType) : [name]) {
    const which = `${scope.isAll ? 'All' : 'Dynamic'} configs for ${singular(entityType)} ${entity} are:`
    io.out(entity === '' ? `Default configs for ${entityType} in the cluster are:` : which)
    const configs = await describeEntity(scope, entityType, entity)
    for (const config of configs) io.out(configRow(config))
  }
}

/** Returns the entity's dynamic overrides, or all its configs with `--all`, sorted by name. */
export async function describeEntity(
  { admin, isAll }: DescribeScope,
  entityType: string,
  name: string,
): Promise<readonly DescribedConfig[]> {
  const { type, source } = RESOURCES.get(entityType) ?? { type: 0, source: null }
  const own = entityType === 'brokers' && name === '' ? BROKER_DEFAULT_SOURCE : source
  const resource = { type, name }
  const configs = await withCallName(
    'describeConfigs',
    admin.configResources.describe(resource, { includeSynonyms: true }),
  )
  return configs
    .filter((config) => isAll || own === null || config.source === own)
    .sort((a, b) => (a.name < b.name ? -1 : 1))
}

export function configRow(config: DescribedConfig): string {
  const synonyms = config.synonyms.map(
    ({ name, value, source }) =>
      `${CONFIG_SOURCES[source] ?? 'UNKNOWN'}:${name}=${value ?? 'null'}`,
  )
  return (
    `  ${config.name}=${config.value ?? 'null'} sensitive=${config.isSensitive} ` +
    `synonyms={${synonyms.join(', ')}}`
  )
}

async function entityExists(scope: DescribeScope, type: string, name: string): Promise<boolean> {
  if (name === '' && type === 'brokers') return true
  return (await allEntities(scope, type)).includes(name)
}

/** The list of brokers ends with '', the default entity. */
async function allEntities(scope: DescribeScope, type: string): Promise<readonly string[]> {
  const { admin } = scope
  const configured = (): Promise<readonly string[]> =>
    withCallName('listConfigResources', admin.configResources.list(resourceTypeOf(type)))
  switch (type) {
    case 'topics': {
      rejectOnController(scope)
      const topics = await withCallName('listTopics', admin.listTopics({ includeInternal: true }))
      return namesInHashOrder(topics.map((topic) => topic.name))
    }
    case 'groups': {
      rejectOnController(scope)
      const groups = await withCallName('listGroups', admin.groups.list())
      // Kafka 4.0 has group configs, but cannot list them.
      const others = await configured().catch((error: unknown) => {
        if (!isUnsupportedVersion(error)) throw error
        return []
      })
      return [...new Set([...groups.map(({ groupId }) => groupId), ...others])]
    }
    case 'client-metrics':
      return configured()
    default: {
      const { endpoints } = await withCallName(
        'listNodes',
        scope.isController ? admin.cluster.controllers() : admin.cluster.brokers(),
      )
      return [...endpoints.map(({ id }) => `${id}`), '']
    }
  }
}

function rejectOnController({ isController }: DescribeScope): void {
  if (!isController) return
  throw new KafkaError(
    UNSUPPORTED_ENDPOINT_TYPE,
    'This Admin API is not yet supported when communicating directly with the controller quorum.',
  )
}
