import { ConfigDef } from '../../src/base/config-def.ts'
import { transformPlugin } from './side.ts'

/** `Filter`: drops every record. It is meant to be used with a predicate. */
export const filterPlugin = transformPlugin('Filter', new ConfigDef([]), () => ({
  apply: () => null,
}))
