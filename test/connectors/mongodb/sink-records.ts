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
