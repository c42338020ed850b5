import { Redactor } from '../../src/base/redaction.ts'
import type { Properties } from '../api/plugin-types.ts'
import type { WorkerEventListener } from '../common/worker-event.ts'
import type { Plugins } from '../plugins/plugins.ts'
import type { ConfigInfos } from './config-infos.ts'
import { ALL_KINDS } from './plugin-settings.ts'

/** A setting that names a plugin. The rest of the name is the prefix of the plugin's settings. */
const PLUGIN_SETTING =
  /^(?:connector\.class|((?:key|value|header)\.converter)|((?:transforms|predicates)\..+)\.type)$/

/**
 * Adds the secrets of a connector, task or worker config: PASSWORD settings of its plugins,
 * settings with names such as `*.password`, and the values from config providers.
 */
export function collectSecrets(
  redactor: Redactor,
  plugins: Plugins,
  submitted: Properties,
  resolved: Properties,
): void {
  const passwords = new Set<string>()
  for (const [setting, className] of Object.entries(resolved)) {
    const [match, converter, alias] = PLUGIN_SETTING.exec(setting) ?? []
    if (match === undefined) continue
    const prefix = converter ?? alias
    for (const { name, type } of plugins
      .lookUp(ALL_KINDS, className.trim())
      ?.config.keys.values() ?? []) {
      if (type === 'password') passwords.add(prefix === undefined ? name : `${prefix}.${name}`)
    }
  }
  redactor.addResolved(submitted, resolved)
  redactor.addSettings(resolved, (name) => passwords.has(name))
}

export function redactEvents(
  redactor: Redactor,
  emit: WorkerEventListener | undefined,
): WorkerEventListener {
  return (event) => emit?.({ ...event, message: redactor.redact(event.message) })
}

/**
 * Hides the secrets in the errors. As in Kafka, a setting with a config provider reference shows
 * that reference, and nothing that could reveal its value.
 */
export function redactValidation(
  redactor: Redactor,
  infos: ConfigInfos,
  submitted: Properties,
  resolved: Properties,
): ConfigInfos {
  const configs = infos.configs.map(({ definition, value }) => {
    const { name } = value
    const reference = submitted[name]
    if (reference === undefined || reference === resolved[name]) {
      const errors = value.errors.map((error) => redactor.redact(error))
      return { definition, value: { ...value, errors } }
    }

    const problem = `Invalid value for configuration '${name}': the value resolved from the config provider reference failed validation`
    const errors = value.errors.length === 0 ? [] : [problem]
    return { definition, value: { ...value, value: reference, recommended_values: [], errors } }
  })
  const errorCount = configs.reduce((sum, { value }) => sum + value.errors.length, 0)
  return { ...infos, error_count: errorCount, configs }
}

/** Starts a worker with its redactor, and hides the secrets in the error if it fails to start. */
export async function startRedacted<Options extends { readonly redactor?: Redactor }, Started>(
  options: Options,
  start: (options: Options, redactor: Redactor) => Promise<Started>,
): Promise<Started> {
  const { redactor = new Redactor() } = options
  try {
    return await start(options, redactor)
  } catch (error) {
    throw redactor.redactError(error)
  }
}
