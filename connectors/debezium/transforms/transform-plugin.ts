import {
  CONNECT_VERSION,
  regexProblem,
  warnOnce,
  type ConnectorSettings,
  type ConnectRecord,
  type Properties,
  type SettingOptions,
  type SettingTable,
  type Transform,
  type TransformContext,
  type TransformPlugin,
  type ValuesOf,
} from '../../../connect/api/index.ts'
import { envelopeOf } from './change-events.ts'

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

/** Defines a transform that passes on every record that is not a change event. */
export function changeEventTransformPlugin<Table extends SettingTable>(
  ...definition: Parameters<typeof debeziumTransformPlugin<Table>>
): TransformPlugin {
  return Object.assign(debeziumTransformPlugin(...definition), { whyIgnored })
}

function whyIgnored(record: ConnectRecord): string | null {
  const { value, valueSchema } = record
  if (value === null || envelopeOf(record) !== null) return null

  const rule = 'changes only Debezium change events that have a schema, but'
  if (valueSchema === null) return `${rule} the value is schemaless`
  return valueSchema.name === 'Envelope'
    ? `${rule} the schema name has lost its package; with Protobuf, set enhanced.protobuf.schema.support=true`
    : `${rule} the value is not a change event`
}
