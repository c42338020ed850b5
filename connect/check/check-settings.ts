// Runs the checks of a connector that need no record.
import type { ConnectorDefinition } from '../../src/real/connector-files/index.ts'
import { simpleName } from '../plugins/plugins.ts'
import {
  componentsOf,
  prepareConnector,
  resolveConnector,
  type CheckedConnector,
} from './checked-connector.ts'
import type { ConnectorFindings } from './findings.ts'
import type { PluginJars } from './jars/plugin-jars.ts'
import type { OfflineWorker } from './offline-worker.ts'
import { checkNames } from './setting-names.ts'
import { isStub } from './stub-plugins.ts'
import { validate } from './validation.ts'

/** Describes the plugins in production, where they differ from Kafkette's. */
export interface ProductionOptions {
  readonly jars?: PluginJars
  /** Such as 2.7 or 2.7.4.Final. */
  readonly debeziumVersion?: string
}

/** Returns the connector for the record checks, or null if `connector.class` does not name one. */
export async function checkSettings(
  definition: ConnectorDefinition,
  worker: OfflineWorker,
  findings: ConnectorFindings,
  { jars, debeziumVersion }: ProductionOptions,
): Promise<CheckedConnector | null> {
  let resolved = await resolveConnector(definition, worker, findings)
  if (jars !== undefined) {
    const { validateWithJars } = await import('./jars/jar-validation.ts')
    resolved = await validateWithJars(resolved, jars)
  }
  if (jars !== undefined || debeziumVersion !== undefined) {
    const { applyRelease } = await import('./debezium/production-release.ts')
    resolved = applyRelease(resolved, debeziumVersion)
  }

  const connector = prepareConnector(resolved)
  if (connector === null) return null
  await validate(connector)
  checkNames(connector)
  if (jars === undefined) return connector

  const runnable = prepareConnector(resolved, connector.overruled) ?? connector
  describeCoverage(runnable)
  return runnable
}

/** Reports for each plugin whether the check used the user's jars or Kafkette's implementation. */
function describeCoverage(connector: CheckedConnector): void {
  const { jars, findings, worker } = connector
  for (const { setting, plugin } of componentsOf(connector)) {
    const jar = jars.get(setting)
    if (plugin === null || worker.userPlugins.includes(plugin)) continue
    const isApache = plugin.className.startsWith('org.apache.kafka.')
    if (!isStub(plugin) && isApache && (jar === undefined || setting !== 'connector.class'))
      continue

    if (jar !== undefined) {
      const name = `${simpleName(jar.className)} ${jar.version ?? ''}`.trim()
      const records = isStub(plugin)
        ? 'its record code was not run'
        : "the record checks use Kafkette's implementation"
      findings.add(
        'note',
        setting,
        `${setting}: ${name} from the jars is used only for validation; ${records}`,
      )
    } else if (!isStub(plugin)) {
      const message = `${setting}: the jars do not have ${plugin.className}, so Kafkette's implementation was used`
      findings.add('doubtful', setting, message)
    }
  }
}
