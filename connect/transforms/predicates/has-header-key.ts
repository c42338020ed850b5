import { ConfigDef } from '../../../src/base/config-def.ts'
import { required } from '../transform-settings.ts'
import { predicatePlugin } from './predicate-plugin.ts'

/** `HasHeaderKey`: true for records with a header of that name. */
export const hasHeaderKeyPlugin = predicatePlugin(
  'HasHeaderKey',
  new ConfigDef([required('name', 'string', 'medium', 'Name of the header.', 'non-empty string')]),
  (config) => {
    const name = config.string('name')
    return { test: ({ headers }) => headers.some(({ key }) => key === name) }
  },
)
