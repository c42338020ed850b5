import { ConfigDef } from '../../../src/base/config-def.ts'
import { predicatePlugin } from './predicate-plugin.ts'

/** `RecordIsTombstone`: true for records whose value is null. */
export const recordIsTombstonePlugin = predicatePlugin(
  'RecordIsTombstone',
  new ConfigDef([]),
  () => ({ test: ({ value }) => value === null }),
)
