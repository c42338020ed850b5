// The input of the sink comparison. Each topic has its own settings, through topic.override.
import type { ConnectorSettings } from '../../../fixture/index.ts'
import { ALL_TYPES, PACKAGE } from './mongo-setup.ts'

type Text = string | null

export interface TopicCase {
  readonly settings?: ConnectorSettings
  readonly records: readonly (readonly [key: Text, value: Text])[]
}

const id = (name: string) => ({
  'document.id.strategy': `${PACKAGE}.sink.processor.id.strategy.${name}Strategy`,
})
const model = (name: string, setting = 'writemodel.strategy') => ({
  [setting]: `${PACKAGE}.sink.writemodel.strategy.${name}Strategy`,
})
const chain = (...names: string[]) => ({
  'post.processor.chain': names.map((name) => `${PACKAGE}.sink.processor.${name}`).join(),
})
const handler = (name: string) => ({ 'change.data.capture.handler': `${PACKAGE}.sink.cdc.${name}` })
const values = (...texts: Text[]) => texts.map((text) => [null, text] as const)
const embedded = (op: string, field: string, text: string) => JSON.stringify({ op, [field]: text })

const DELETES = { 'delete.on.null.values': true }
const KEYED = { ...id('ProvidedInKey'), ...DELETES }
const UNORDERED = { ...KEYED, 'bulk.write.ordered': false }
const put = (key: number, value = '{n: 1}') => [`{_id: ${key}}`, value] as const
const remove = (key: number) => [`{_id: ${key}}`, null] as const
const NESTED = `{_id: 1, a: {x: 1, y: {z: 1}}, b: {x: 1, y: 2}, c: {d: {e: 1}}, list: [{x: 1, y: 2}, 3],
  pre1: {x: 1}, pre2: 1, s: {t: 1}, other: 1}`
const UUID = '00112233-4455-6677-8899-aabbccddeeff'
const BY_VALUE = {
  ...id('PartialValue'),
  'value.projection.type': 'AllowList',
  'value.projection.list': 'k.a,n',
}
const BY_KEY = {
  ...id('PartialKey'),
  'document.id.strategy.partial.key.projection.type': 'blocklist',
  'document.id.strategy.partial.key.projection.list': 'noise',
}
const SERIES = {
  'timeseries.timefield': 't',
  'timeseries.timefield.auto.convert': true,
  'bulk.write.ordered': false,
}

/** Keys and values are strings. */
export const TEXT_CASES: Readonly<Record<string, TopicCase>> = {
  types: {
    records: [
      ['not a document', ALL_TYPES],
      ...values('{n: 1}', 'oops', '[1]', '{_id: 3} rest', '\uFEFF{_id: 4}'),
      ['{}', null],
      [null, null],
    ],
  },
  'dotted.name': {
    settings: {
      collection: 'renamed',
      ...id('KafkaMetaData'),
      ...chain('KafkaMetaAdder', 'NullFieldValueRemover'),
    },
    records: values('{a: null, b: [{c: null}, null]}'),
  },
  fullKey: {
    settings: { ...id('FullKey'), ...DELETES },
    records: [
      ['{k: 1}', '{n: 1}'],
      ['{k: 2}', '{n: 2}'],
      ['{k: 1}', null],
      [null, '{n: 3}'],
    ],
  },
  inKey: {
    settings: {
      ...id('ProvidedInKey'),
      ...DELETES,
      ...model('UpdateOneDefault'),
      'document.id.strategy.overwrite.existing': true,
    },
    records: [
      ['{_id: 1}', '{_id: 9, a: 1}'],
      ['{_id: 1}', '{b: 2}'],
      ['{_id: 2}', '{b: 2}'],
      ['{_id: 2}', null],
      ['{_id: null}', '{}'],
    ],
  },
  uuidInValue: {
    settings: {
      ...id('UuidProvidedInValue'),
      'document.id.strategy.overwrite.existing': true,
      ...model('UpdateOneTimestamps'),
    },
    records: values(
      `{_id: "${UUID}", a: 1}`,
      `{_id: "${UUID.replaceAll('-', '')}", b: 1}`,
      '{_id: "x"}',
    ),
  },
  uuid: {
    settings: { ...id('Uuid'), 'document.id.strategy.uuid.format': 'binary' },
    records: values('{n: 1}'),
  },
  business: {
    settings: { ...BY_VALUE, ...model('ReplaceOneBusinessKey') },
    records: values('{k: {a: 1, b: 1}, n: 1}', '{k: {a: 1, b: 2}, n: 1}', '{_id: 1}'),
  },
  stamped: {
    settings: { ...BY_VALUE, ...model('UpdateOneBusinessKeyTimestamp') },
    records: values('{n: 1, a: 1}', '{n: 1, b: 1}'),
  },
  tombstones: {
    settings: {
      ...BY_KEY,
      ...DELETES,
      ...model('ReplaceOneBusinessKey'),
      ...model('DeleteOneTombstoneBusinessKey', 'delete.writemodel.strategy'),
    },
    records: [
      ['{k: 1, noise: 1}', '{k: 1}'],
      ['{k: 2}', '{k: 2}'],
      ['{k: 3}', '{k: 3}'],
      ['{k: 1, noise: 2}', null],
    ],
  },
  ordered: {
    settings: { ...model('InsertOneDefault'), 'max.batch.size': 3 },
    records: values('{_id: 1}', '{_id: 1}', '{_id: 2}', '{_id: 3}'),
  },
  unordered: {
    settings: { ...model('InsertOneDefault'), 'bulk.write.ordered': false },
    records: values('{_id: 1}', '{_id: 1}', '{_id: 2}'),
  },
  recreated: { settings: UNORDERED, records: [remove(1), put(1)] },
  sequence: {
    settings: KEYED,
    records: [
      put(1),
      put(1, '{n: 2}'),
      put(2),
      remove(2),
      remove(3),
      put(3),
      remove(3),
      put(3, '{n: 3}'),
    ],
  },
  allowed: {
    settings: {
      ...chain('AllowListValueProjector'),
      'value.projection.list': '_id, a.**, b.x, c.*, list.y, pre*, s, *.t',
    },
    records: values(NESTED),
  },
  blocked: {
    settings: {
      ...chain('BlockListValueProjector'),
      'value.projection.list': 'a.*, b.x, c.**, list.y, pre*, s.*.t',
    },
    records: values(NESTED),
  },
  renamers: {
    settings: {
      ...chain(
        'field.renaming.RenameByMapping',
        'field.renaming.RenameByRegExp',
        'WhitelistKeyProjector',
        'DocumentIdAdder',
      ),
      ...id('FullKey'),
      'key.projection.list': 'id',
      'field.renamer.mapping':
        '[{"oldName": "key.k", "newName": "id"}, {"oldName": "value.a", "newName": "z"}, {"oldName": "value.b", "newName": "c"}]',
      'field.renamer.regexp': String.raw`[{"regexp": "^value\\.z\\..*$", "pattern": "_(.)", "replace": "-$1"}]`,
    },
    records: [['{k: 1, j: 2}', '{a: {x_y: 1, w: 2}, b: 1, c: 2, d_e: 3}']],
  },
  mapped: {
    settings: {
      'namespace.mapper': `${PACKAGE}.sink.namespace.mapping.FieldPathNamespaceMapper`,
      'namespace.mapper.key.collection.field': 'to.name',
    },
    records: [
      ['{to: {name: "target"}}', '{_id: 1}'],
      ['{to: 1}', '{_id: 2}'],
      ['{to: {name: ""}}', '{_id: 3}'],
    ],
  },
  series: {
    settings: {
      ...SERIES,
      'timeseries.metafield': 'm',
      'timeseries.granularity': 'hours',
      'timeseries.expire.after.seconds': 1_500_000_000,
    },
    records: values(
      ...[
        '1700000000000',
        '"2023-01-02"',
        '"2023-01-03T03:04:05.123Z"',
        '"2023-01-04 03:04:05.123456 +0100"',
        '"2023-01-05T03:04:05+01:00[Europe/Paris]"',
        '"2023-01-06T03:04"',
        '"2023-01-07T03:04:05.123456789Z"',
        '"2023-01-08T24:00:00"',
        '"2023-02-30"',
      ].map((time, index) => `{_id: ${index}, t: ${time}, m: ${index}}`),
    ),
  },
  formatted: {
    settings: {
      ...SERIES,
      'timeseries.timefield.auto.convert.date.format': "d MMM yy 'at' HH:mm[:ss]",
      'timeseries.timefield.auto.convert.locale.language.tag': 'en',
    },
    records: values('{_id: 1, t: "5 Mar 21 at 13:04"}'),
  },
  changes: {
    settings: handler('mongodb.ChangeStreamHandler'),
    records: values(
      ...[1, 2, 3].map(
        (n) =>
          `{operationType: "insert", documentKey: {_id: ${n}}, fullDocument: {_id: ${n}, a: 1, b: 1}}`,
      ),
      '{operationType: "update", documentKey: {_id: 1}, updateDescription: {updatedFields: {"c.d": 1.5}, removedFields: ["a"], truncatedArrays: []}}',
      '{operationType: "update", documentKey: {_id: 2}, fullDocument: {_id: 2, z: 1}}',
      '{operationType: "update", documentKey: {_id: 9}, fullDocument: {_id: 9}}',
      '{operationType: "update", documentKey: {_id: 2}, fullDocument: null}',
      ...['truncatedArrays', 'disambiguatedPaths'].map(
        (name) =>
          `{operationType: "update", documentKey: {_id: 1}, updateDescription: {updatedFields: {e: 1}, removedFields: [], ${name}: null}}`,
      ),
      '{operationType: "delete", documentKey: {_id: 3}}',
      '{operationType: "drop"}',
      null,
    ),
  },
  rows: {
    settings: handler('debezium.rdbms.postgres.PostgresHandler'),
    records: [
      ['{id: 1}', '{op: "r", after: {id: 1, n: 1}}'],
      ['{id: 1}', '{op: "u", after: {id: 1, n: 2}}'],
      ['{id: 2}', '{op: "c", after: {id: 2, n: 1}}'],
      ['{id: 2}', '{op: "d"}'],
      ['{id: 2}', null],
      ...values(
        '{op: "c", after: {n: 5}}',
        '{op: "u", before: {n: 5}, after: {n: 6}}',
        '{op: "d", before: null}',
        '{op: "t"}',
        '{ddl: "x"}',
      ),
    ],
  },
  documents: {
    settings: handler('debezium.mongodb.ChangeStreamHandler'),
    records: [
      ['{id: "1"}', embedded('c', 'after', '{"_id": 1, "n": {"$numberLong": "1"}}')],
      ['{id: "\\"a\\""}', embedded('u', 'after', '{"_id": "a", "n": 2}')],
      ['{id: "2"}', embedded('r', 'after', '{"_id": 2}')],
      ['{id: "2"}', '{op: "d"}'],
      ['{id: "2"}', null],
      [null, '{op: "d"}'],
    ],
  },
  patches: {
    settings: handler('debezium.mongodb.MongoDbHandler'),
    records: [
      ['{id: "1"}', embedded('u', 'patch', '{"_id": 1, "n": 1}')],
      ['{id: "1"}', embedded('u', 'patch', '{"$v": 1, "$set": {"m": 2}}')],
      ['{id: "1"}', embedded('u', 'after', '{"_id": 1}')],
    ],
  },
}

/** The result for a record depends on the others in its batch. */
export const BATCH_CASES: Readonly<Record<string, TopicCase>> = {
  dollar: {
    settings: { ...KEYED, 'max.batch.size': 3 },
    records: [put(1), put(2, '{$schema: 1}'), put(3), put(4, '{a: {$b: 1}, $ref: 1}')],
  },
  zeroByte: {
    settings: { ...KEYED, 'max.batch.size': 2 },
    records: [put(1), put(2, String.raw`{a: {"b\u0000": 1}}`), put(3)],
  },
  earlierCommands: {
    settings: KEYED,
    records: [put(1), remove(9), put(2), put(3, '{$schema: 1}'), remove(1)],
  },
  laterCommands: { settings: KEYED, records: [put(1), put(2, '{_id: [1]}'), put(3), remove(1)] },
  regrouped: {
    settings: UNORDERED,
    records: [put(1), put(2), put(3, '{_id: [1]}'), remove(1), put(1)],
  },
  deletesFirst: { settings: UNORDERED, records: [remove(2), put(1), remove(1)] },
  noOperators: {
    settings: handler('debezium.mongodb.MongoDbHandler'),
    records: ['{"_id": 1}', '{"$set": {"a": 1}}', '{"b": 1}'].map((patch) => [
      '{id: "1"}',
      embedded('u', 'patch', patch),
    ]),
  },
}

export const CASTS = {
  transforms: 'cast,insert,rename,mask',
  'transforms.cast.type': 'org.apache.kafka.connect.transforms.Cast$Value',
  'transforms.cast.spec': 'a:int8,b:int16,c:int32,d:int64,e:float32,f:float64',
  'transforms.insert.type': 'org.apache.kafka.connect.transforms.InsertField$Value',
  'transforms.insert.partition.field': 'partition',
  'transforms.insert.offset.field': 'offset',
  'transforms.rename.type': 'org.apache.kafka.connect.transforms.ReplaceField$Value',
  'transforms.rename.renames': 'c:renamed',
  'transforms.mask.type': 'org.apache.kafka.connect.transforms.MaskField$Value',
  'transforms.mask.fields': 'b',
}

export const CAST_CASES: Readonly<Record<string, TopicCase>> = {
  cast: {
    records: values(
      '{"_id": 1, "a": 1, "b": 2, "c": 3, "d": 4.5, "e": 19.99, "f": 6}',
      '{"_id": 2, "more": [-0.0, 1e20, 9007199254740993, 9007199254740992.0, 19.99, -0]}',
      '{"_id": {"$oid": "0123456789abcdef01234567"}}',
    ),
  },
}

export const SCHEMALESS_CASES: Readonly<Record<string, TopicCase>> = {
  plain: {
    settings: id('FullKey'),
    records: [
      [
        '{"tenant": "a", "id": 1, "region": "eu"}',
        '{"zebra": 1, "2": 1.0, "1": [1.0, 2, {"b": 1e3, "a": null}], "__proto__": {"x": 9223372036854775807}, "date": {"$date": 1}}',
      ],
      [null, '"{n: NumberLong(1)}"'],
      [null, '[1]'],
    ],
  },
}

const logical = (name: string, type: string) => ({
  type,
  name: `org.apache.kafka.connect.data.${name}`,
})
const FIELDS: readonly (readonly [string, object, unknown])[] = [
  ['_id', { type: 'int8' }, 1],
  ['long', { type: 'int64' }, 1],
  ['float', { type: 'float' }, 0.1],
  ['double', { type: 'double' }, 1],
  ['bytes', { type: 'bytes' }, 'AQID'],
  ['absent', { type: 'string', optional: true, default: 'none' }, null],
  ['nothing', { type: 'string', optional: true }, null],
  ['price', { ...logical('Decimal', 'bytes'), parameters: { scale: '2' } }, '/2o='],
  ['day', logical('Date', 'int32'), 2],
  ['time', logical('Time', 'int32'), 3],
  ['at', { type: 'array', items: logical('Timestamp', 'int64') }, [4]],
  [
    'map',
    { type: 'map', keys: { type: 'string' }, values: { type: 'int16' } },
    { zebra: 1, ant: 2, moth: 3 },
  ],
]

const decimal = (scale: number) => ({
  ...logical('Decimal', 'bytes'),
  parameters: { scale: String(scale) },
})
/** A schema, and values as JSON text. */
const TYPED_VALUES: readonly (readonly [object, string])[] = [
  [{ type: 'int8' }, '-128'],
  [{ type: 'int16' }, '32767'],
  [{ type: 'int32' }, '-2147483648'],
  [{ type: 'int64' }, '0 9007199254740993 -9223372036854775808'],
  [{ type: 'float' }, '19.99 2 -0.0 1.4e-45 16777217'],
  [{ type: 'double' }, '19.99 2 -0.0 4.9e-324 1e400'],
  [{ type: 'boolean' }, 'false'],
  [{ type: 'string' }, String.raw`"" "\u0000😀"`],
  [{ type: 'bytes' }, '"" "AQID/w=="'],
  [decimal(2), `"AMg=" "AA==" 19.990 ${'1'.repeat(35)} 1${'0'.repeat(40)}`],
  [decimal(-3), '"/w=="'],
  [logical('Date', 'int32'), '-719162 2932896'],
  [logical('Time', 'int32'), '86399999'],
  [logical('Timestamp', 'int64'), '-1 253402300799999'],
  [{ type: 'int64', name: 'io.debezium.time.MicroTimestamp' }, '1700000000000001'],
  [{ type: 'int32', optional: true }, 'null'],
  [{ type: 'int32', optional: true, default: 7 }, 'null'],
  [{ type: 'map', keys: { type: 'int32' }, values: { type: 'int32' } }, '[[1,2]] []'],
  [{ type: 'struct', fields: [{ field: 'n', type: 'float' }] }, '{"n":19.99}'],
]

/** Each value as a field, an array item and a map value, and in a map that is the whole value. */
export function typeCases(): Record<string, TopicCase> {
  const envelope = (schema: object, payload: string) =>
    `{"schema": ${JSON.stringify(schema)}, "payload": ${payload}}`

  const texts = TYPED_VALUES.flatMap(([schema, list]) => {
    const map = { type: 'map', keys: { type: 'string' }, values: schema }
    const fields = [
      { field: 'field', ...schema },
      { field: 'array', type: 'array', items: schema },
      { field: 'map', ...map },
    ]
    return list
      .split(' ')
      .flatMap((value) => [
        envelope(
          { type: 'struct', fields },
          `{"field": ${value}, "array": [${value}], "map": {"k": ${value}}}`,
        ),
        envelope(map, `{"k": ${value}}`),
      ])
  })
  return {
    typed: { settings: { ...id('KafkaMetaData'), 'max.batch.size': 1 }, records: values(...texts) },
  }
}

export const SCHEMA_CASES: Readonly<Record<string, TopicCase>> = {
  struct: {
    records: values(
      JSON.stringify({
        schema: { type: 'struct', fields: FIELDS.map(([field, schema]) => ({ field, ...schema })) },
        payload: Object.fromEntries(FIELDS.map(([field, , value]) => [field, value])),
      }),
    ),
  },
}
