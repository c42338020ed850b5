import type { ValidatedConfigValue, RawConfigValues } from '../../src/base/config-validation.ts'
import { invalidValue, parseConfigValue } from '../../src/base/config-value.ts'
import { ConfigError } from '../../src/base/errors.ts'
import { clientConfigDefs } from '../../src/client/index.ts'
import type { ConnectorPlugin } from '../api/plugin-types.ts'
import { buildResult, type ValidationResult } from './validation-result.ts'
import { forbiddenByPolicy, overridePolicy } from './override-policy.ts'
import type { ValidationContext } from './validation-context.ts'

type Client = 'producer' | 'consumer' | 'admin'

/**
 * Validates the overrides for the clients that the connector uses and, as in Java, ignores the
 * rest. Throws `ConfigError` for a value of the wrong type.
 */
export function checkClientOverrides(
  plugin: ConnectorPlugin,
  raw: RawConfigValues,
  { worker, distributed }: ValidationContext,
): readonly ValidationResult[] {
  const policy = overridePolicy(worker)
  return clientsOf(plugin, raw, distributed?.isExactlyOnce ?? null).map((client) => {
    const keys = clientConfigDefs[client].keys
    const prefix = `${client}.override.`
    const values: ValidatedConfigValue[] = []
    for (const [name, text] of Object.entries(raw)) {
      if (!name.startsWith(prefix) || name === prefix) continue
      const own = name.slice(prefix.length)
      const key = keys.get(own)
      const parsed =
        key === undefined || text === null ? { value: text } : parseConfigValue(key.type, text)
      if ('problem' in parsed) throw new ConfigError(invalidValue(own, text ?? '', parsed.problem))
      const errors = policy.allows(own) ? [] : [{ message: forbiddenByPolicy(policy, own) }]
      values.push({ name: own, value: parsed.value, errors, recommended: [], isVisible: true })
    }
    const defined = values.flatMap(({ name }) => keys.get(name) ?? [])
    return buildResult(defined, values, prefix)
  })
}

/** `isExactlyOnce` is null in standalone mode, where connectors have no offsets topic. */
export function clientsOf(
  plugin: ConnectorPlugin,
  raw: RawConfigValues,
  isExactlyOnce: boolean | null,
): readonly Client[] {
  const has = (name: string): boolean => (raw[name] ?? '').trim() !== ''
  if (plugin.kind === 'sink') {
    const hasDeadLetters = has('errors.deadletterqueue.topic.name')
    return hasDeadLetters ? ['producer', 'admin', 'consumer'] : ['consumer']
  }
  const hasOwnOffsets =
    isExactlyOnce === true || (isExactlyOnce !== null && has('offsets.storage.topic'))
  if (hasOwnOffsets) return ['producer', 'admin', 'consumer']
  const createsTopics = Object.keys(raw).some((name) => name.startsWith('topic.creation.'))
  return createsTopics ? ['producer', 'admin'] : ['producer']
}
