import {
  CLIENT_AUTH,
  CLIENT_RESTRICTIONS,
  findUnusedClientSecurity,
  LISTENERS,
  matchRestriction,
  rejectIgnoredRestriction,
  REST_RESTRICTIONS,
  weakenedSecurity,
} from '../../../src/base/restrictions.ts'
import { nearestName } from '../../../src/base/nearest-name.ts'
import type { Properties } from '../../api/plugin-types.ts'
import { booleanSetting, leadingAlias, parseFlowKey } from './flows.ts'
import { INTERNAL_REST, isRestSetting } from './internal-rest.ts'
import { addPrefix } from '../../../src/base/with-prefix.ts'
import { findUnusedRestrictions } from '../../config/worker-restrictions.ts'
import { pick } from './flow-configs.ts'

const HTTPS_PREFIX = 'listeners.https.'
const PLUGIN_SETTING = /(^|\.)(converter|config\.providers|transforms|predicates|confluent)\./
const CLUSTER_CLIENT = /^((producer|consumer|admin)\.)?$/
const FLOW_CLIENT =
  /^((source|target)\.)?(producer|consumer|admin)\.(override\.)?$|^(source|target)\.cluster\.$/

/** Throws `ConfigError` if a key of mm2.properties is a misspelled or misplaced restriction. */
export function checkMirrorRestriction(
  key: string,
  properties: Properties,
  aliases: readonly string[],
): void {
  if (PLUGIN_SETTING.test(key)) return
  rejectIgnoredRestriction(key, properties, CLIENT_RESTRICTIONS, ({ prefix, name }) => {
    if (isValidPrefix(prefix, aliases)) return prefix
    const [first = ''] = prefix.split('.')
    // The settings of a cluster that `clusters` omits protect no connection.
    if (!aliases.includes(first) && `${first}.bootstrap.servers` in properties) return null
    const flow = parseFlowKey(key, aliases)?.flow
    const alias = leadingAlias(key, aliases) ?? nearestName(first, aliases)
    const meant = flow ? [flow.source, flow.target] : alias === null ? aliases : [alias]
    const unset = meant.find((each) => !(properties[`${each}.${name}`] ?? properties[name]))
    return unset === undefined ? null : `${unset}.`
  })
  if (key === 'rest.advertised.listener') return
  const match = matchRestriction(key, properties[key] ?? '', REST_RESTRICTIONS)
  if (match === null || !booleanSetting(properties, INTERNAL_REST, false)) return
  if (match.name === 'rest.extension.classes') {
    throw weakenedSecurity(`${key} is not supported (use HTTPS with ${CLIENT_AUTH.name})`)
  }
  rejectIgnoredRestriction(key, properties, [CLIENT_AUTH, LISTENERS], ({ prefix }) =>
    prefix === HTTPS_PREFIX ? prefix : '',
  )
}

/** The warnings for valid security settings that the REST server or a cluster does not use. */
export function findUnusedSecurity(
  properties: Properties,
  aliases: readonly string[],
): readonly string[] {
  const hasRest = booleanSetting(properties, INTERNAL_REST, false)
  const inherited = pick(properties, (name) => name === 'security.protocol')
  return aliases
    .map((alias) => `${alias}.`)
    .flatMap(
      (prefix) =>
        findUnusedClientSecurity({ ...addPrefix(prefix, inherited), ...properties }, prefix) ?? [],
    )
    .concat(hasRest ? findUnusedRestrictions(pick(properties, isRestSetting)) : [])
}

function isValidPrefix(prefix: string, aliases: readonly string[]): boolean {
  const follows = (scope: string, rest: RegExp): boolean =>
    prefix.startsWith(scope) && rest.test(prefix.slice(scope.length))
  const isOfCluster = (alias: string): boolean =>
    follows(`${alias}.`, CLUSTER_CLIENT) ||
    aliases.some((target) => follows(`${alias}->${target}.`, FLOW_CLIENT))
  return prefix === '' || prefix === HTTPS_PREFIX || aliases.some(isOfCluster)
}
