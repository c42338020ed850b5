import { ConfigDef, setting, type Config } from '../../src/base/config-def.ts'
import type { ConnectRecord, Header, Transform } from '../api/plugin-types.ts'
import { parseHeaderText } from '../api/data/values.ts'
import { transformPlugin } from './side.ts'
import { nonNull } from './transform-settings.ts'

/** `InsertHeader`: appends a header with a literal value, whose type is inferred. */
export const insertHeaderPlugin = transformPlugin(
  'InsertHeader',
  new ConfigDef([
    nonNull(
      setting('header', 'string', undefined, {
        importance: 'high',
        documentation: 'Name of the header.',
      }),
    ),
    nonNull(
      setting('value.literal', 'string', undefined, {
        importance: 'high',
        documentation:
          'The header value. Numbers, booleans, dates, lists and maps are parsed as such.',
      }),
    ),
  ]),
  (config) => new InsertHeader(config),
)

class InsertHeader implements Transform {
  readonly #header: Header

  constructor(config: Config) {
    const key = config.string('header')
    this.#header = { key, ...parseHeaderText(config.string('value.literal')) }
  }

  apply<R extends ConnectRecord>(record: R): R {
    return { ...record, headers: [...record.headers, this.#header] }
  }
}
