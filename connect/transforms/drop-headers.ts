import { ConfigDef, setting, type Config } from '../../src/base/config-def.ts'
import type { ConnectRecord, Transform } from '../api/plugin-types.ts'
import { transformPlugin } from './side.ts'
import { nonEmpty } from './transform-settings.ts'

/** `DropHeaders`: removes all headers of the given names. */
export const dropHeadersPlugin = transformPlugin(
  'DropHeaders',
  new ConfigDef([
    nonEmpty(
      setting('headers', 'list', undefined, {
        importance: 'high',
        documentation: 'Names of the headers to remove.',
      }),
    ),
  ]),
  (config) => new DropHeaders(config),
)

class DropHeaders implements Transform {
  readonly #names: ReadonlySet<string>

  constructor(config: Config) {
    this.#names = new Set(config.list('headers'))
  }

  apply<R extends ConnectRecord>(record: R): R {
    const headers = record.headers.filter(({ key }) => !this.#names.has(key))
    return headers.length === record.headers.length ? record : { ...record, headers }
  }
}
