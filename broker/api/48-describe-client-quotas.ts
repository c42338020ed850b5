// Versions: 0-1.
// Behaviour: returns the quotas of the entities that match every filter component. A strict filter
//   excludes entities with other components (KIP-546).
// Added: v1 flexible.
// Not done: nothing.
import { ErrorCode } from '../../src/wire/error-codes.ts'
import {
  describeClientQuotasApi,
  type DescribeClientQuotasRequest,
} from '../../src/wire/messages/48-describe-client-quotas.ts'
import { QUOTA_ENTITY_TYPES, type QuotaEntity } from '../metadata/client-quotas-image.ts'
import { onCluster } from './authorization/rules.ts'
import type { HandlerOf } from './request-context.ts'

const EXACT = 0
const DEFAULT = 1
const SPECIFIED = 2

// The protocol defines no order, but client test suites compare it. Kafka iterates over a HashMap,
// whose order changes with the fourth key.
const OTHER_KEYS = ['consumer_byte_rate', 'controller_mutation_rate', 'request_percentage']
const ORDER_OF_FEWER_KEYS = [...OTHER_KEYS, 'producer_byte_rate']
const ORDER_OF_ALL_KEYS = ['producer_byte_rate', ...OTHER_KEYS]

type Component = DescribeClientQuotasRequest['components'][number]

interface FilterError {
  readonly errorCode: number
  readonly errorMessage: string
}

export const describeClientQuotasHandler: HandlerOf<typeof describeClientQuotasApi> = {
  api: describeClientQuotasApi,
  minVersion: 0,
  maxVersion: 1,
  listeners: ['broker'],
  authorization: onCluster('DESCRIBE_CONFIGS'),
  handle({ services }, { components, strict }, respond) {
    const problem = validateFilter(components)
    if (problem !== null) {
      respond({ ...problem, entries: null })
      return
    }
    const found = [...services.image().clientQuotas.all()].filter(
      ({ entity }) =>
        components.every((component) => isMatch(component, entity)) &&
        (!strict || entity.size === components.length),
    )
    respond({
      errorCode: ErrorCode.NONE,
      errorMessage: services.release.rules.hasEmptyQuotaMessages ? '' : null,
      entries: found.map(({ entity, values }) => ({
        entity: [...entity].map(([entityType, entityName]) => ({ entityType, entityName })),
        values: inKafkaOrder(values).map(([key, value]) => ({ key, value })),
      })),
    })
  },
}

function inKafkaOrder(values: ReadonlyMap<string, number>): readonly [string, number][] {
  const order = values.size < ORDER_OF_ALL_KEYS.length ? ORDER_OF_FEWER_KEYS : ORDER_OF_ALL_KEYS
  return [...values].sort(([a], [b]) => order.indexOf(a) - order.indexOf(b))
}

function isMatch({ entityType, matchType, match }: Component, entity: QuotaEntity): boolean {
  const name = entity.get(entityType)
  if (name === undefined) return false
  if (matchType === SPECIFIED) return true
  return name === (matchType === DEFAULT ? null : match)
}

function invalid(errorMessage: string): FilterError {
  return { errorCode: ErrorCode.INVALID_REQUEST, errorMessage }
}

function validateMatch({ matchType, match }: Component): FilterError | null {
  if (matchType === EXACT) {
    return match === null
      ? invalid('Request specified MATCH_TYPE_EXACT, but set match string to null.')
      : null
  }
  if (matchType !== DEFAULT && matchType !== SPECIFIED) {
    return invalid(`Unknown match type ${matchType}`)
  }
  const name = matchType === DEFAULT ? 'DEFAULT' : 'SPECIFIED'
  return match === null
    ? null
    : invalid(`Request specified MATCH_TYPE_${name}, but also specified a match string.`)
}

function validateFilter(components: readonly Component[]): FilterError | null {
  const seen = new Set<string>()
  for (const component of components) {
    const { entityType } = component
    if (entityType === '') return invalid('Invalid empty entity type.')
    if (seen.has(entityType)) {
      return invalid(`Entity type ${entityType} cannot appear more than once in the filter.`)
    }
    if (!QUOTA_ENTITY_TYPES.includes(entityType)) {
      const errorMessage = `Unsupported entity type ${entityType}`
      return { errorCode: ErrorCode.UNSUPPORTED_VERSION, errorMessage }
    }
    const mismatch = validateMatch(component)
    if (mismatch !== null) return mismatch
    seen.add(entityType)
  }
  if (!seen.has('ip') || seen.size === 1) return null
  return invalid(
    'Invalid entity filter component combination. IP filter component should not be used with ' +
      'user or clientId filter component.',
  )
}
