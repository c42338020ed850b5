import type { WorkerLogger } from '../common/worker-event.ts'
import type { ConnectorConfig } from './connector-config.ts'

const CONVERTER_SETTING = /^((?:key|value|header)\.converter)\./
const ALIAS_SETTING = /^(transforms|predicates)\./

/** Warns about settings for a converter, transform or predicate that is not in use. */
export function warnAboutIgnoredSettings(connector: ConnectorConfig, log: WorkerLogger): void {
  for (const name of Object.keys(connector.properties)) {
    const reason = findReason(connector, name)
    if (reason !== null) log.emit('setting.ignored', 'warn', `${name} is ignored because ${reason}`)
  }
}

export function findReason({ properties, config }: ConnectorConfig, name: string): string | null {
  const converter = CONVERTER_SETTING.exec(name)?.[1]
  if (converter !== undefined && (properties[converter] ?? '').trim() === '') {
    return `the connector does not set ${converter}; the worker's converter and its settings apply`
  }
  const list = ALIAS_SETTING.exec(name)?.[1]
  if (list === undefined) return null
  const isListed = config.list(list).some((alias) => name.startsWith(`${list}.${alias}.`))
  return isListed ? null : `its alias is not listed in "${list}"`
}
