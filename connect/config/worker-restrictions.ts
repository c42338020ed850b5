// Finds the security settings of a worker that would not apply.
import {
  CLIENT_AUTH,
  CLIENT_RESTRICTIONS,
  findUnusedClientSecurity,
  rejectIgnoredRestriction,
  REST_RESTRICTIONS,
  type Restriction,
  type RestrictionMatch,
} from '../../src/base/restrictions.ts'
import { settingRowOf } from '../../src/base/setting-support.ts'
import type { Properties } from '../api/plugin-types.ts'

const RESTRICTIONS: readonly Restriction[] = [
  ...REST_RESTRICTIONS,
  ...CLIENT_RESTRICTIONS,
  {
    name: 'connector.client.config.override.policy',
    variants: /^(connector)?(client)?(config)?overridepolicy$/,
    values: /^(?!all$)./i,
  },
]
const CLIENT_PREFIX = /^(producer|consumer|admin)(s|\.override)?\.$/
const PLUGIN_SETTING = /^((key|value|header)\.converter|config\.providers)\.|(^|\.)confluent\./

/** Throws `ConfigError` for a restriction that is misspelled or has the wrong prefix. */
export function checkWorkerRestrictions(properties: Properties): void {
  for (const name of Object.keys(properties)) {
    if (PLUGIN_SETTING.test(name) || settingRowOf('worker', name) !== null) continue
    rejectIgnoredRestriction(name, properties, RESTRICTIONS, placeOf)
  }
}

function placeOf({ prefix, name }: RestrictionMatch): string | null {
  const admin = prefix.startsWith('admin.') ? 'admin.' : ''
  if (name === 'listeners') return prefix === admin || prefix === 'rest.' ? admin : null
  if (prefix === '' || !/^(ssl|security)\./.test(name)) return ''
  const isForRest = name === CLIENT_AUTH.name || /listener|http|^rest\./.test(prefix)
  if (isForRest) return `${admin}listeners.https.`
  return CLIENT_PREFIX.test(prefix) ? prefix.replace(CLIENT_PREFIX, '$1.') : null
}

/** The warnings for valid security settings that a listener or a client does not use. */
export function findUnusedRestrictions(properties: Properties): readonly string[] {
  const { listeners = 'http://:8083', 'admin.listeners': admin = '' } = properties
  const urlsByPrefix = {
    '': `${listeners},${admin}`,
    'listeners.https.': listeners,
    'admin.listeners.https.': admin,
  }
  const warnings = Object.entries(urlsByPrefix).flatMap(([prefix, urls]) => {
    // A key store without a prefix may be for the Kafka clients.
    const names = [
      ...(urls === '' || /http:/i.test(urls) ? [CLIENT_AUTH.name] : []),
      ...(prefix === '' || /https:/i.test(urls)
        ? []
        : ['ssl.keystore.location', 'ssl.keystore.key']),
    ]
    return names
      .map((name) => prefix + name)
      .filter((name) => (properties[name] ?? 'none') !== 'none')
      .map((name) => `${name} has no effect on an HTTP listener; use https:// in its URL`)
  })
  if (admin !== '' && properties['rest.extension.classes']) {
    warnings.push('rest.extension.classes has no effect on admin.listeners, which need no login')
  }
  // HTTPS listeners also use the stores without a prefix.
  const clients = ['producer.', 'consumer.', ...(/https:/i.test(listeners + admin) ? [] : [''])]
  return warnings.concat(
    clients.flatMap((each) => findUnusedClientSecurity(properties, each) ?? []),
  )
}
