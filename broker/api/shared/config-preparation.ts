import { ErrorCode } from '../../../src/wire/error-codes.ts'
import { ResourceType } from '../../metadata/configs-image.ts'
import type { NodeServices } from '../request-context.ts'

/** The result of preprocessing a resource on the broker, as in Kafka's ConfigAdminManager. */
export interface ResourceResult {
  readonly errorCode: number
  readonly errorMessage: string | null
}

export interface ResourceName {
  readonly resourceType: number
  readonly resourceName: string
}

export const DONE: ResourceResult = { errorCode: ErrorCode.NONE, errorMessage: null }

export function invalidRequest(errorMessage: string): ResourceResult {
  return { errorCode: ErrorCode.INVALID_REQUEST, errorMessage }
}

export function invalidConfig(errorMessage: string): ResourceResult {
  return { errorCode: ErrorCode.INVALID_CONFIG, errorMessage }
}

/** Rejects or handles resources locally. The callback returns null to forward a resource. */
export function preprocessResources<Resource extends ResourceName>(
  resources: readonly Resource[],
  preprocess: (resource: Resource) => ResourceResult | null,
): ReadonlyMap<Resource, ResourceResult> {
  const repeated = repeatedResources(resources)
  const results = new Map<Resource, ResourceResult>()
  for (const resource of resources) {
    const result = repeated.has(resource)
      ? invalidRequest('Each resource must appear at most once.')
      : preprocess(resource)
    if (result !== null) results.set(resource, result)
  }
  return results
}

function repeatedResources(resources: readonly ResourceName[]): ReadonlySet<ResourceName> {
  const byKey = new Map<string, ResourceName[]>()
  for (const resource of resources) {
    const key = `${resource.resourceType}:${resource.resourceName}`
    byKey.set(key, [...(byKey.get(key) ?? []), resource])
  }
  return new Set([...byKey.values()].filter((same) => same.length > 1).flat())
}

/** Rejects duplicate keys, and null values among the `valued` entries. */
export function validateConfigs(
  configs: readonly { readonly name: string }[],
  needingValue: readonly { readonly name: string; readonly value: string | null }[],
): ResourceResult | null {
  if (new Set(configs.map(({ name }) => name)).size !== configs.length) {
    return invalidRequest('Error due to duplicate config keys')
  }
  const without = needingValue.filter(({ value }) => value === null).map(({ name }) => name)
  return without.length === 0
    ? null
    : invalidRequest(`Null value not supported for : ${without.join(', ')}`)
}

/** Checks that the resource name is this node's ID. */
export function validateBrokerName(
  services: NodeServices,
  name: string,
  mismatchMessage: (id: string) => string,
): ResourceResult | null {
  if (!/^[+-]?\d+$/.test(name)) {
    return invalidRequest(`Node id must be an integer, but it is: ${name}`)
  }
  return Number(name) === services.nodeId ? null : invalidRequest(mismatchMessage(name))
}

export function validateBrokerConfigs(
  services: NodeServices,
  name: string,
  values: ReadonlyMap<string, string>,
): ResourceResult | null {
  const isPerBroker = name !== ''
  const unexpected = (id: string): string =>
    `Unexpected broker id, expected ${services.nodeId}, but received ${id}`
  const wrongBroker = isPerBroker ? validateBrokerName(services, name, unexpected) : null
  if (wrongBroker !== null) return wrongBroker
  const problem = services.brokerConfigs.problemWith(values, isPerBroker)
  return problem === null ? null : invalidRequest(problem)
}

/** True for resource types that only the controller validates. */
export function isForController(resourceType: number): boolean {
  return (
    resourceType === ResourceType.TOPIC ||
    resourceType === ResourceType.CLIENT_METRICS ||
    resourceType === ResourceType.GROUP
  )
}

/** Merges the broker's and the controller's results in request order. */
export function mergeResults<Resource extends ResourceName>(
  resources: readonly Resource[],
  local: ReadonlyMap<Resource, ResourceResult>,
  remote: readonly Partial<ResourceResult>[],
): (ResourceName & ResourceResult)[] {
  let next = 0
  return resources.map((resource) => {
    const { errorCode = DONE.errorCode, errorMessage = null } =
      local.get(resource) ?? remote[next++] ?? DONE
    return { ...nameOf(resource), errorCode, errorMessage }
  })
}

/** Gives every resource the same error, for a request that could not be forwarded. */
export function failAll(
  resources: readonly ResourceName[],
  errorCode: number,
  errorMessage: string | null,
): (ResourceName & ResourceResult)[] {
  return resources.map((resource) => ({ ...nameOf(resource), errorCode, errorMessage }))
}

function nameOf({ resourceType, resourceName }: ResourceName): ResourceName {
  return { resourceType, resourceName }
}
