import type { ValidatedConfigValue, RawConfigValues } from '../../src/base/config-validation.ts'
import { messageOf, type ConfigProblemKind } from '../../src/base/errors.ts'
import type { Properties, SourceConnector, SourceConnectorPlugin } from '../api/plugin-types.ts'
import type { DistributedChecks } from './validation-context.ts'

const GROUP_OVERRIDE = 'consumer.override.group.id'

/** A sink's consumers must not join the worker group. */
export function checkSinkGroup(
  results: Map<string, ValidatedConfigValue>,
  raw: RawConfigValues,
  { workerGroup }: DistributedChecks,
): void {
  const group = raw[GROUP_OVERRIDE]
  if (group !== undefined) {
    if (group !== workerGroup) return
    const text = `Consumer group ${group} conflicts with Connect worker group ${workerGroup}`
    addError(results, GROUP_OVERRIDE, group, text)
    return
  }
  const name = String(results.get('name')?.value ?? 'null')
  if (`connect-${name}` !== workerGroup) return
  const text = `Consumer group for sink connector named ${name} conflicts with Connect worker group ${workerGroup}`
  addError(results, 'name', name, text)
}

/**
 * Checks that a source supports its `exactly.once.support` and `transaction.boundary` (KIP-618).
 */
export function checkExactlyOnce(
  results: Map<string, ValidatedConfigValue>,
  properties: Properties,
  plugin: SourceConnectorPlugin,
  { isExactlyOnce }: DistributedChecks,
): void {
  const support = 'exactly.once.support'
  if (isChosen(results, support, 'required')) {
    if (!isExactlyOnce) {
      const text = 'This worker does not have exactly-once source support enabled.'
      addError(results, support, null, text)
    }
    const problem = checkConnector(plugin, (connector) => {
      const declared = connector.exactlyOnceSupport?.(properties) ?? null
      return declared === 'supported' ? null : NO_SUPPORT[declared ?? 'unknown']
    })
    if (problem !== null) addError(results, support, null, problem)
  }
  const boundary = 'transaction.boundary'
  if (!isChosen(results, boundary, 'connector')) return
  const problem = checkConnector(plugin, (connector) =>
    connector.canDefineTransactionBoundaries?.(properties) === true ? null : NO_BOUNDARIES,
  )
  if (problem !== null) addError(results, boundary, null, problem)
}

/** Adds an error to a setting's result, creating the result if necessary. */
export function addError(
  results: Map<string, ValidatedConfigValue>,
  name: string,
  value: string | null,
  message: string,
  kind?: ConfigProblemKind,
): void {
  const error = { kind, message }
  const found = results.get(name)
  if (found !== undefined) found.errors.push(error)
  else results.set(name, { name, value, errors: [error], recommended: [], isVisible: true })
}

const NO_SUPPORT = {
  unsupported:
    'The connector does not support exactly-once semantics with the provided configuration.',
  unknown:
    'The connector does not implement the API required for preflight validation of exactly-once ' +
    'source support. Please consult the documentation for the connector to determine whether it supports exactly-once ' +
    'semantics, and then consider reconfiguring the connector to use the value "requested" for this property (which ' +
    'will disable this preflight check and allow the connector to be created).',
} as const
const NO_BOUNDARIES =
  'The connector does not support connector-defined transaction boundaries with the given configuration. ' +
  'Please reconfigure it to use a different transaction boundary definition.'

function isChosen(
  results: ReadonlyMap<string, ValidatedConfigValue>,
  name: string,
  choice: string,
): boolean {
  const found = results.get(name)
  if (found === undefined || found.errors.length > 0) return false
  return String(found.value).toLowerCase() === choice
}

function checkConnector(
  plugin: SourceConnectorPlugin,
  check: (connector: SourceConnector) => string | null,
): string | null {
  try {
    return check(plugin.create())
  } catch (error) {
    return `An unexpected error occurred during validation: ${messageOf(error)}`
  }
}
