import {
  CONFIG_SOURCES,
  ConfigResourceType,
  isUnsupportedVersion,
  type Admin,
  type DescribedConfig,
} from '../../src/client/index.ts'
import { hasErrorCode } from '../../src/base/errors.ts'
import { namesInHashOrder } from '../../src/base/java-hash-map.ts'
import type { ToolIo } from '../kafka-tool.ts'
import { withCallName } from '../tool-errors.ts'
import { checkTopicName } from '../topic-filter.ts'
import { singular } from './entities.ts'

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
  // A group without members may have configs, even if they cannot be listed.
  if (type === 'groups' && (await groupsWithConfigs(scope)) === null) return true
  return (await allEntities(scope, type)).includes(name)
}

/** The list of brokers ends with '', the default entity. */
async function allEntities(scope: DescribeScope, type: string): Promise<readonly string[]> {
  const { admin } = scope
  switch (type) {
    case 'topics': {
      const topics = await withCallName('listTopics', admin.listTopics({ includeInternal: true }))
      return namesInHashOrder(topics.map((topic) => topic.name))
    }
    case 'groups': {
      const groups = await withCallName('listGroups', admin.groups.list())
      const others = (await groupsWithConfigs(scope)) ?? []
      return [...new Set([...groups.map(({ groupId }) => groupId), ...others])]
    }
    case 'client-metrics':
      return listResources(admin, type)
    default: {
      const { endpoints } = await withCallName('listNodes', admin.cluster.nodes())
      return [...endpoints.map(({ id }) => `${id}`), '']
    }
  }
}

/** Null if the user may not list them, or the cluster is Kafka 4.0, which cannot. */
async function groupsWithConfigs({ admin }: DescribeScope): Promise<readonly string[] | null> {
  try {
    return await listResources(admin, 'groups')
  } catch (error) {
    if (hasErrorCode(error, 'CLUSTER_AUTHORIZATION_FAILED') || isUnsupportedVersion(error))
      return null
    throw error
  }
}

function listResources(admin: Admin, type: string): Promise<readonly string[]> {
  return withCallName('listConfigResources', admin.configResources.list(resourceTypeOf(type)))
}
