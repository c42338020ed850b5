// Applies the production release of Debezium to each of a connector's Debezium plugins.
import { addPrefix } from '../../../src/base/with-prefix.ts'
import { ALL_KINDS, classNamed } from '../../config/plugin-settings.ts'
import { simpleName } from '../../plugins/plugins.ts'
import { classSettings, type ResolvedConnector } from '../checked-connector.ts'
import type { ClassSetting } from '../stub-plugins.ts'
import { currentValue } from './migrations.ts'
import { toCurrentSettings } from './release-settings.ts'
import { isBefore, PluginHistory, releaseOf, requireRelease } from './releases.ts'

/** Returns the connector with the equivalent current settings. A jar's version overrides `version`. */
export function applyRelease(
  connector: ResolvedConnector,
  version: string | undefined,
): ResolvedConnector {
  const { worker, findings, redactor } = connector
  const stated = version === undefined ? null : requireRelease(version)
  const properties = { ...connector.properties }
  const jars = new Map(connector.jars)

  for (const use of classSettings(connector.properties, worker)) {
    const { name, prefix } = use
    const jar = jars.get(name)
    const className = classNamed(worker.plugins, use.className) ?? use.className
    const history = className.startsWith('io.debezium.') ? PluginHistory.of(className) : null
    if (history === null) continue
    const wanted = productionRelease(connector, name, stated)
    const release = wanted && selectRelease(connector, use, history, wanted)
    if (release === null) continue

    const successor = currentValue('type', className)
    const plugin = worker.plugins.lookUp(ALL_KINDS, successor ?? className)
    const { settings } = use
    const declared = jar?.names ?? new Set<string>()
    const lineage = PluginHistory.of(successor ?? className) ?? history
    const context = {
      release,
      history: lineage,
      plugin,
      prefix,
      settings,
      declared,
      findings,
      redactor,
    }
    for (const own of Object.keys(settings)) delete properties[prefix + own]
    Object.assign(properties, addPrefix(prefix, toCurrentSettings(context)))

    if (successor !== null) properties[name] = successor
    if (jar !== undefined) jars.set(name, { ...jar, isConverted: plugin !== null })
  }
  return { ...connector, properties, jars }
}

/** A transform without a version takes the version of the connector's other Debezium plugins. */
function productionRelease(
  { jars, findings }: ResolvedConnector,
  setting: string,
  stated: string | null,
): string | null {
  const version = [jars.get(setting), ...jars.values()].find(
    (jar) => jar?.className.startsWith('io.debezium.') === true && jar.version !== null,
  )?.version
  if (version === undefined || version === null) return stated

  const release = releaseOf(version)
  if (stated !== null && release !== stated) {
    const message = `--debezium-version ${stated} was not used, because the jars have Debezium ${version}`
    findings.add('doubtful', setting, message)
  }
  return release
}

/** Returns the release to check against, or null if production does not have the plugin. */
function selectRelease(
  { findings, jars }: ResolvedConnector,
  { name, className }: ClassSetting,
  { releases, covered }: PluginHistory,
  release: string,
): string | null {
  const plugin = simpleName(className)
  if (releases.includes(release)) {
    const removal = covered.find((each) => isBefore(release, each) && !releases.includes(each))
    if (removal !== undefined) {
      const successor = currentValue('type', className)
      const remedy = successor === null ? '' : `; use ${successor}`
      findings.add('upgrade', name, `upgrade to ${removal}: ${plugin} is removed${remedy}`)
    }
    return release
  }

  if (jars.has(name)) return null
  if (covered.includes(release)) {
    const message = `${name}: Debezium ${release} does not have ${plugin}, which is in ${releases[0]} to ${releases.at(-1)}`
    findings.add('invalid', name, message)
    return null
  }

  const nearest = releases.find((each) => isBefore(release, each)) ?? releases.at(-1) ?? null
  const message = `${name}: the settings of ${plugin} in Debezium ${release} are not known, so those of ${nearest} were used. Pass its jars with --java-plugin-path`
  findings.add('unchecked', name, message)
  return nearest
}
