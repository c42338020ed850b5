import type { SettingOptions, ValuesOf } from '../../../api/defined-config.ts'
import { CONNECT_VERSION } from '../../../api/connect-version.ts'
import { warnOnce } from '../../../api/differences.ts'
import type {
  Properties,
  Transform,
  TransformContext,
  TransformPlugin,
} from '../../../api/plugin-types.ts'
import { regexProblem } from '../../../api/regex-problem.ts'
import type { ConnectorSettings, SettingTable } from '../../../api/connector-settings.ts'

const QUIET: TransformContext = { warn: () => undefined }

/** `name` is relative to the package `io.debezium.transforms`, unless it starts with `io.`. */
export function debeziumTransformPlugin<Table extends SettingTable>(
  name: string,
  settings: ConnectorSettings<Table>,
  create: (values: ValuesOf<Table>, context: TransformContext, properties: Properties) => Transform,
): TransformPlugin {
  return {
    kind: 'transform',
    className: name.startsWith('io.') ? name : `io.debezium.transforms.${name}`,
    version: CONNECT_VERSION,
    get config() {
      return settings.config
    },
    knowsSetting: (setting) => settings.knows(setting),
    notices: (properties, mode) => settings.notices(properties, mode),
    create: (properties, context = QUIET) => {
      const values = settings.read(properties, context)
      const notices = context.omitsNotices === true ? [] : settings.notices(properties, context)
      for (const { kind, message } of notices) {
        if (kind === 'removed') warnOnce(context, message)
        else context.warn(message)
      }
      return create(values, context, settings.effective(properties, context))
    },
  }
}

/** Validates an optional setting that is a Java regular expression. */
export function checkRegex(name: string): SettingOptions['check'] {
  return (value) => (value === null ? null : regexProblem(name, value))
}
