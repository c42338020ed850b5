import { ConfigDef, setting } from '../../../src/base/config-def.ts'
import { predicatePlugin } from './predicate-plugin.ts'

/** `HasHeaderKey`: true for records with a header of that name. */
export const hasHeaderKeyPlugin = predicatePlugin(
  'HasHeaderKey',
  new ConfigDef([
    setting('name', 'string', undefined, {
      valid: 'non-empty string',
      documentation: 'Name of the header.',
    }),
  ]),
  (config) => {
    const name = config.string('name')
    return { test: ({ headers }) => headers.some(({ key }) => key === name) }
  },
)
