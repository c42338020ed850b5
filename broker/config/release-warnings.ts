import { isDefaultValue } from '../../src/base/setting-support.ts'
import { compareReleases, findRelease, RELEASE_NAMES } from '../release/release-names.ts'
import { Release } from '../release/release.ts'
import { brokerConfigDef, configDefsOf } from './config.ts'
import { splitSettingName } from './setting-checks.ts'

/** The broker configs that Kafka 4 removed and that have an effect under an older release. */
const REPRODUCED: ReadonlySet<string> = new Set([
  'log.message.downconversion.enable',
  'log.message.format.version',
  'log.message.timestamp.difference.max.ms',
])
const OLDEST_COMPLETE_RELEASE = '2.8'

/** Says what is not reproduced of a release, or returns null. */
export function findReleaseWarning({ name }: Release): string | null {
  if (compareReleases(name, OLDEST_COMPLETE_RELEASE) >= 0) return null

  return `Kafka ${name} is only partly reproduced: it has its own API versions and requires IDEMPOTENT_WRITE, but its config names, defaults, ranges and most other rules are those of Kafka ${OLDEST_COMPLETE_RELEASE}.`
}

/** The warning for a known broker setting that does not act as it would in the release, or null. */
export function findSettingWarning(release: Release, name: string, text: string): string | null {
  const { base } = splitSettingName(name)
  const key = configDefsOf(release).broker.keys.get(base)

  if (brokerConfigDef.keys.has(base)) {
    if (key !== undefined) return null
    return `Kafka ${release.name} does not have ${name} and would ignore it. Kafkette applies it, so remove it to get that release's behaviour.`
  }

  if (base === 'inter.broker.protocol.version' && findRelease(text) === release.name) return null
  if (key === undefined || REPRODUCED.has(base) || isDefaultValue(key, text)) return null
  return `${name} has no effect. Kafka ${release.name} has this setting, but Kafkette does not reproduce it.`
}

/** Returns a note in parentheses about a broker setting that the release does not know, or ''. */
export function explainUnknownSetting(release: Release, name: string): string {
  const last = RELEASE_NAMES.findLast(
    (each) => Release.of(each).table?.broker[name]?.type !== undefined,
  )
  if (last === undefined) return configDefsOf(release).settings.suggestionFor(name)

  return ` (Kafka ${release.name} does not have it; the last release that does is ${last})`
}
