import { ErrorCode } from '../../src/wire/error-codes.ts'
import { metadataRecord } from '../../src/wire/metadata-record.ts'
import type { Input } from '../../src/wire/schema.ts'
import type {
  IncrementalAlterConfigsRequest,
  IncrementalAlterConfigsResponse,
} from '../../src/wire/messages/44-incremental-alter-configs.ts'
import type {
  AlterConfigsRequest,
  AlterConfigsResponse,
} from '../../src/wire/messages/33-alter-configs.ts'
import type { MetadataRecord } from '../../src/wire/records/metadata.ts'
import { ResourceType, type ConfigResource } from '../metadata/configs-image.ts'
import { invalidValue, type ControlContext } from './control-context.ts'
import { isElrEnabled, MIN_ISR } from './eligible-replicas.ts'
import {
  apiError,
  dedupe,
  BATCH_TOO_LARGE,
  MAX_RECORDS_PER_BATCH,
  NO_ERROR,
  type ApiError,
  type ControllerResult,
} from './controller-result.ts'
import { validateTopicName } from '../metadata/topic-name.ts'
import { hasMetadataLevel, MetadataLevel } from '../metadata/metadata-level.ts'

const CORDONED_DIRS = 'cordoned.log.dirs'

const Operation = { SET: 0, DELETE: 1, APPEND: 2, SUBTRACT: 3 } as const
const BROKER_ID = /^[0-9]{1,10}$/

type ResourceRequest = IncrementalAlterConfigsRequest['resources'][number]
type ConfigChange = ResourceRequest['configs'][number]
type LegacyResource = AlterConfigsRequest['resources'][number]

/**
 * Handles IncrementalAlterConfigs for topics, brokers, client metrics and groups. The broker name
 * '' is the cluster default. Each resource succeeds or fails atomically and independently.
 * `isDirect` says that no broker has validated and forwarded the request (KIP-919).
 */
export function incrementalAlterConfigs(
  context: ControlContext,
  request: IncrementalAlterConfigsRequest,
  isDirect: boolean,
): ControllerResult<IncrementalAlterConfigsResponse> {
  return changeEach(request, (resource) => alterResource(context, resource, isDirect))
}

/** Handles the legacy AlterConfigs, which replaces all configs of a resource. */
export function alterConfigs(
  context: ControlContext,
  request: AlterConfigsRequest,
  isDirect: boolean,
): ControllerResult<AlterConfigsResponse> {
  return changeEach(request, (resource) => replaceResource(context, resource, isDirect))
}

interface ConfigsRequest<Resource> {
  readonly resources: readonly Resource[]
  readonly validateOnly: boolean
}

function changeEach<Resource extends ConfigResource>(
  request: ConfigsRequest<Resource>,
  change: (resource: Resource) => readonly MetadataRecord[] | ApiError,
): ControllerResult<IncrementalAlterConfigsResponse> {
  const records: MetadataRecord[] = []
  const resources = dedupe(request.resources, (each) => `${each.resourceType}:${each.resourceName}`)
  const responses = resources.map(({ entry: resource, isRepeated }) => {
    const changed = isRepeated
      ? apiError(ErrorCode.INVALID_REQUEST, 'Duplicate resource.')
      : change(resource)
    if ('errorCode' in changed) return responseFor(resource, changed)
    records.push(...changed)
    return responseFor(resource, NO_ERROR)
  })
  if (records.length > MAX_RECORDS_PER_BATCH) {
    const error = apiError(ErrorCode.POLICY_VIOLATION, BATCH_TOO_LARGE)
    return { records: [], response: alterConfigsErrorResponse(request, error) }
  }
  return { records: request.validateOnly ? [] : records, response: { responses } }
}

function replaceResource(
  context: ControlContext,
  resource: LegacyResource,
  isDirect: boolean,
): readonly MetadataRecord[] | ApiError {
  const { configs } = resource
  const problem = validateResource(context, resource) ?? validateValues(configs, configs)
  if (problem !== null) return problem
  const target = new Map(configs.map(({ name, value }) => [name, value ?? '']))
  const names = [...currentOf(context, resource).keys(), ...target.keys()]
  return recordsFor(context, resource, names, target, isDirect)
}

export function alterConfigsErrorResponse(
  request: { readonly resources: readonly ConfigResource[] },
  error: ApiError,
): Input<IncrementalAlterConfigsResponse> {
  return { responses: request.resources.map((resource) => responseFor(resource, error)) }
}

function responseFor(
  { resourceType, resourceName }: ConfigResource,
  error: ApiError,
): Input<IncrementalAlterConfigsResponse['responses'][number]> {
  return { resourceType, resourceName, ...error }
}

function alterResource(
  context: ControlContext,
  resource: ResourceRequest,
  isDirect: boolean,
): readonly MetadataRecord[] | ApiError {
  const problem = validateResource(context, resource) ?? validateChanges(resource)
  if (problem !== null) return problem
  const current = currentOf(context, resource)
  const target = new Map(current)
  for (const change of resource.configs) {
    const value = newValue(context, resource, change, current.get(change.name) ?? null)
    if (typeof value === 'object' && value !== null) return value
    if (value === null) target.delete(change.name)
    else target.set(change.name, value)
  }
  const names = resource.configs.map(({ name }) => name)
  return recordsFor(context, resource, names, target, isDirect)
}

/** Validates the resulting configs and returns the records that change the named ones. */
function recordsFor(
  context: ControlContext,
  { resourceType, resourceName }: ConfigResource,
  names: readonly string[],
  target: ReadonlyMap<string, string>,
  isDirect: boolean,
): readonly MetadataRecord[] | ApiError {
  const setsCordoned =
    resourceType === ResourceType.BROKER &&
    names.includes(CORDONED_DIRS) &&
    target.has(CORDONED_DIRS)
  if (setsCordoned && !hasMetadataLevel(context.image, MetadataLevel.CORDONED_DIRECTORIES)) {
    const message = `The ${CORDONED_DIRS} configuration value cannot be set because it requires metadata.version >= 4.3-IV0`
    return apiError(ErrorCode.INVALID_CONFIG, message)
  }

  // Only the broker can check its paths, so a direct request may only uncordon (KIP-1066).
  const current = currentOf(context, { resourceType, resourceName })
  const isNew = (path: string): boolean => !cordonedOf(current).includes(path)
  if (setsCordoned && isDirect && cordonedOf(target).some(isNew)) {
    const message = `When updating ${CORDONED_DIRS} via controllers,  the new value must be a subset of the current configuration value.`
    return apiError(ErrorCode.INVALID_CONFIG, message)
  }

  const affectsElr = isElrEnabled(context) && [...names].includes(MIN_ISR)
  const forbidden = affectsElr ? validateMinIsr({ resourceType, resourceName }, target) : null
  if (forbidden !== null) return apiError(ErrorCode.INVALID_CONFIG, forbidden)
  const invalid = context.configRules.validate(resourceType, target, current)
  if (invalid?.isInvalidValue === true) return invalidValue(context, invalid.message)
  if (invalid !== null) return apiError(invalid.errorCode, invalid.message)
  if (resourceType === ResourceType.TOPIC) {
    const violation = context.policy?.validateConfigs(resourceName, target, current) ?? null
    if (violation !== null) return violation
  }

  // Setting a broker config reloads the files it names, so unchanged values are written too.
  const isAlwaysWritten = resourceType === ResourceType.BROKER
  const records: MetadataRecord[] = []
  for (const name of new Set(names)) {
    const value = target.get(name) ?? null
    if (!isAlwaysWritten && value === (current.get(name) ?? null)) continue
    records.push(metadataRecord('ConfigRecord', { resourceType, resourceName, name, value }))
    if (!affectsElr || name !== MIN_ISR) continue
    // The ELR was computed for the old min.insync.replicas and may be unsafe for the new one.
    const topicName = resourceType === ResourceType.TOPIC ? resourceName : ''
    records.push(metadataRecord('ClearElrRecord', { topicName }))
  }
  return records
}

function cordonedOf(configs: ReadonlyMap<string, string>): readonly string[] {
  const paths = (configs.get(CORDONED_DIRS) ?? '').split(',').map((path) => path.trim())
  return paths.filter((path) => path !== '')
}

/** While ELR is enabled, all brokers must use the same min.insync.replicas (KIP-966). */
export function validateMinIsr(
  { resourceType, resourceName }: ConfigResource,
  target: ReadonlyMap<string, string>,
): string | null {
  if (resourceType !== ResourceType.BROKER) return null
  if (resourceName !== '') return `Broker-level ${MIN_ISR} cannot be altered while ELR is enabled.`
  if (target.has(MIN_ISR)) return null
  return `Cluster-level ${MIN_ISR} cannot be removed while ELR is enabled.`
}

function currentOf(context: ControlContext, resource: ConfigResource): ReadonlyMap<string, string> {
  return context.image.configs.of(resource.resourceType, resource.resourceName)
}

function validateResource(
  context: ControlContext,
  { resourceType, resourceName }: ConfigResource,
): ApiError | null {
  if (resourceType === ResourceType.TOPIC) return validateTopic(context, resourceName)
  if (resourceType === ResourceType.BROKER) return validateBroker(context, resourceName)
  const invalid = (message: string): ApiError => apiError(ErrorCode.INVALID_REQUEST, message)
  if (resourceType === ResourceType.CLIENT_METRICS) {
    return resourceName === '' ? invalid("Subscription name can't be empty") : null
  }
  if (resourceType === ResourceType.GROUP) {
    return resourceName === '' ? invalid('Default group resources are not allowed.') : null
  }
  return resourceType === ResourceType.BROKER_LOGGER
    ? invalid('Unexpected resource type BROKER_LOGGER.')
    : apiError(ErrorCode.UNSUPPORTED_VERSION, `Unknown resource type ${resourceType}.`)
}

function validateTopic(context: ControlContext, name: string): ApiError | null {
  if (name === '') {
    return apiError(ErrorCode.INVALID_REQUEST, 'Default topic resources are not allowed.')
  }
  const illegal = validateTopicName(name)
  if (illegal !== null) return apiError(ErrorCode.INVALID_TOPIC_EXCEPTION, illegal)
  if (context.image.topicsByName.has(name)) return null
  const message = `The topic '${name}' does not exist.`
  return apiError(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, message)
}

function validateBroker(context: ControlContext, name: string): ApiError | null {
  if (name === '') return null
  if (!BROKER_ID.test(name)) {
    const message = 'Unable to parse broker name as a base 10 number.'
    return apiError(ErrorCode.INVALID_REQUEST, message)
  }
  const { brokers, controllers } = context.image
  if (brokers.has(Number(name)) || controllers.has(Number(name))) return null

  // The voters of a static quorum may not have registered.
  const voters = context.config.list('controller.quorum.voters')
  if (voters.some((voter) => Number.parseInt(voter) === Number(name))) return null
  return apiError(ErrorCode.BROKER_ID_NOT_REGISTERED, `No node with id ${name} found.`)
}

function validateChanges({ configs }: ResourceRequest): ApiError | null {
  const invalid = (message: string): ApiError => apiError(ErrorCode.INVALID_REQUEST, message)
  const known: readonly number[] = Object.values(Operation)
  const unknown = configs.find(({ configOperation }) => !known.includes(configOperation))
  const problem = validateValues(
    configs.filter(({ configOperation }) => configOperation !== Operation.DELETE),
    configs,
  )
  if (problem !== null || unknown === undefined) return problem
  return invalid(`Unknown operations type ${unknown.configOperation}`)
}

function validateValues(
  valued: readonly { readonly name: string; readonly value: string | null }[],
  all: readonly { readonly name: string }[],
): ApiError | null {
  const invalid = (message: string): ApiError => apiError(ErrorCode.INVALID_REQUEST, message)
  if (new Set(all.map(({ name }) => name)).size !== all.length) {
    return invalid('Error due to duplicate config keys')
  }
  const withoutValue = valued.filter(({ value }) => value === null)
  if (withoutValue.length === 0) return null
  const names = withoutValue.map(({ name }) => name).join(', ')
  return invalid(`Null value not supported for : ${names}`)
}

/** The value after the change; null if the config reverts to its default. */
function newValue(
  context: ControlContext,
  { resourceType }: ResourceRequest,
  { name, configOperation, value }: ConfigChange,
  current: string | null,
): string | null | ApiError {
  if (configOperation === Operation.SET) return value
  if (configOperation === Operation.DELETE) return null
  const verb = configOperation === Operation.APPEND ? 'APPEND' : 'SUBTRACT'
  const listDefault = context.configRules.listDefault(resourceType, name)
  if (listDefault === null) {
    const message = `Can't ${verb} to key ${name} because its type is not LIST.`
    return invalidValue(context, message)
  }
  const items = (value ?? '').split(',')
  const currentItems =
    current === null ? listDefault : current.split(',').filter((item) => item !== '')
  const changed =
    verb === 'APPEND'
      ? [...new Set([...currentItems, ...items])]
      : currentItems.filter((item) => !items.includes(item))
  return changed.join(',')
}
