// Tiered storage (KIP-405) is not implemented, so all data stays local and local retention deletes
// nothing. Its configs are validated as in a cluster that has it enabled, so that a production topic
// can be created unchanged.
import { invalidValue, trimValue } from '../../src/base/config-value.ts'
import type { BrokerConfigSources } from './config.ts'
import { describeTopic } from './config-description.ts'

const ENABLE = 'remote.storage.enable'
const UNITS = ['bytes', 'ms'] as const
const UNLIMITED = -1n
/** The local retention that means the same as the total retention. */
const SAME_AS_TOTAL = -2n

interface Retention {
  readonly unit: (typeof UNITS)[number]
  readonly total: bigint
  readonly local: bigint
  /** How long an upload may wait (KIP-1241). */
  readonly copyLag: bigint
}

/** Returns Kafka's error message for a topic's new overrides, or null. */
export function validateTieredTopic(
  overrides: ReadonlyMap<string, string>,
  stored: ReadonlyMap<string, string> | undefined,
  broker: BrokerConfigSources,
): string | null {
  if (!isTrue(overrides.get(ENABLE))) {
    const keepsRemoteData = !isTrue(overrides.get('remote.log.delete.on.disable'))
    return isTrue(stored?.get(ENABLE)) && keepsRemoteData
      ? 'It is invalid to disable remote storage without deleting remote data. If you want to keep the remote data and turn to read only, please set `remote.storage.enable=true,remote.log.copy.disable=true`. If you want to disable remote storage and delete all remote data, please set `remote.storage.enable=false,remote.log.delete.on.disable=true`.'
      : null
  }

  const values = new Map(describeTopic(overrides, broker).map(({ name, value }) => [name, value]))
  if (values.get('cleanup.policy')?.includes('compact') === true) {
    return 'Remote log storage only supports topics with cleanup.policy=delete or cleanup.policy being an empty list.'
  }

  const retentions = UNITS.map((unit) => ({
    unit,
    total: longOf(values.get(`retention.${unit}`), UNLIMITED),
    local: longOf(values.get(`local.retention.${unit}`), SAME_AS_TOTAL),
    copyLag: longOf(values.get(`remote.copy.lag.${unit}`), 0n),
  }))
  const isCopyDisabled = isTrue(overrides.get('remote.log.copy.disable'))
  const problems = [
    ...retentions.map(validateLocalRetention),
    ...retentions.map(validateCopyLag),
    ...(isCopyDisabled ? retentions.map(validateDisabledCopy) : []),
  ]
  return problems.find((problem) => problem !== null) ?? null
}

function validateLocalRetention({ unit, total, local }: Retention): string | null {
  const isUnlimited = local === UNLIMITED
  if (total < 0 || (local <= total && !isUnlimited)) return null

  const problem = isUnlimited
    ? `Value must not be -1 as retention.${unit} value is set as ${total}.`
    : `Value must not be more than retention.${unit} property value: ${total}`
  return invalidValue(`local.retention.${unit}`, String(local), problem)
}

function validateCopyLag({ unit, total, local, copyLag }: Retention): string | null {
  const limit = local === SAME_AS_TOTAL ? total : local
  if (limit < 0 || copyLag <= limit) return null

  const problem = `Value must not exceed local.retention.${unit} (effective value: ${limit})`
  return invalidValue(`remote.copy.lag.${unit}`, String(copyLag), problem)
}

function validateDisabledCopy({ unit, total, local }: Retention): string | null {
  if (local === SAME_AS_TOTAL || local === total) return null
  return `When \`remote.log.copy.disable\` is set to true, the \`local.retention.${unit}\` and \`retention.${unit}\` must be set to the identical value because there will be no more logs copied to the remote storage.`
}

/** An older release may lack the config, or have stored a value that it did not check. */
function longOf(text: string | null | undefined, fallback: bigint): bigint {
  const value = trimValue(text ?? '')
  return /^[+-]?\d+$/.test(value) ? BigInt(value) : fallback
}

function isTrue(text: string | undefined): boolean {
  return trimValue(text ?? '').toLowerCase() === 'true'
}
