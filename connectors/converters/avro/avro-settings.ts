import type { SettingOptions, ValuesOf } from '../../../connect/api/index.ts'

/** The settings of Confluent's AvroData. The converter itself defines `schemas.cache.config`. */
export const AVRO_SETTINGS = {
  'enhanced.avro.schema.support': {
    type: 'boolean',
    default: false,
    documentation: 'Write enums as enums instead of strings, and name union fields by full name.',
  },
  'generalized.sum.type.support': {
    type: 'boolean',
    default: false,
    documentation: 'Describe enums and unions in the form that all schema formats share.',
  },
  'ignore.default.for.nullables': {
    type: 'boolean',
    default: false,
    documentation: 'Write null for an optional field that is null, instead of its default.',
  },
  'scrub.invalid.names': {
    type: 'boolean',
    default: false,
    documentation: 'Replace the characters that Avro does not allow in names.',
  },
  'connect.meta.data': {
    type: 'boolean',
    default: true,
    importance: 'low',
    documentation: 'Preserve Connect names, versions, docs and parameters as connect.* properties.',
  },
  'discard.type.doc.default': {
    type: 'boolean',
    default: false,
    importance: 'low',
    documentation: 'Deprecated. Map field docs to Connect docs, and discard enum defaults.',
  },
  'allow.optional.map.keys': {
    type: 'boolean',
    default: false,
    importance: 'low',
    documentation: 'Write a map with optional string keys as an Avro map. A null key is an error.',
  },
  'flatten.singleton.unions': {
    type: 'boolean',
    default: true,
    importance: 'low',
    documentation: 'Read a union that has one branch as that branch.',
  },
} as const satisfies Readonly<Record<string, SettingOptions>>

export type AvroSettings = ValuesOf<typeof AVRO_SETTINGS>
