// MongoDB's connector's extension classes that have an equivalent here.
import { implementedClass, PACKAGE } from '../shared-settings.ts'

const CLASSES = {
  'sink.namespace.mapping': ['DefaultNamespaceMapper', 'FieldPathNamespaceMapper'],
  'sink.processor.id.strategy': [
    'BsonOidStrategy',
    'FullKeyStrategy',
    'KafkaMetaDataStrategy',
    'PartialKeyStrategy',
    'PartialValueStrategy',
    'ProvidedInKeyStrategy',
    'ProvidedInValueStrategy',
    'UuidProvidedInKeyStrategy',
    'UuidProvidedInValueStrategy',
    'UuidStrategy',
  ],
  'sink.writemodel.strategy': [
    'DefaultWriteModelStrategy',
    'DeleteOneBusinessKeyStrategy',
    'DeleteOneDefaultStrategy',
    'DeleteOneTombstoneBusinessKeyStrategy',
    'InsertOneDefaultStrategy',
    'ReplaceOneBusinessKeyStrategy',
    'ReplaceOneDefaultStrategy',
    'UpdateOneBusinessKeyTimestampStrategy',
    'UpdateOneDefaultStrategy',
    'UpdateOneTimestampsStrategy',
  ],
  'sink.processor': [
    'DocumentIdAdder',
    'AllowListKeyProjector',
    'AllowListValueProjector',
    'BlockListKeyProjector',
    'BlockListValueProjector',
    'WhitelistKeyProjector',
    'WhitelistValueProjector',
    'BlacklistKeyProjector',
    'BlacklistValueProjector',
    'KafkaMetaAdder',
    'NullFieldValueRemover',
    'field.renaming.RenameByMapping',
    'field.renaming.RenameByRegExp',
  ],
  'sink.cdc': [
    'mongodb.ChangeStreamHandler',
    'debezium.mongodb.ChangeStreamHandler',
    'debezium.mongodb.MongoDbHandler',
    'debezium.rdbms.RdbmsHandler',
    'debezium.rdbms.mysql.MysqlHandler',
    'debezium.rdbms.postgres.PostgresHandler',
  ],
} as const

export type SinkPackage = keyof typeof CLASSES
export type SinkClass<Package extends SinkPackage> = (typeof CLASSES)[Package][number]

/** Returns a class's name within its package. Throws `ConfigError` if it is not implemented. */
export function sinkClassOf<Package extends SinkPackage>(
  prefix: Package,
  className: string,
): SinkClass<Package> {
  return implementedClass<SinkClass<Package>>(className, prefix, CLASSES[prefix])
}

export function fullClassName<Package extends SinkPackage>(
  prefix: Package,
  name: SinkClass<Package>,
): string {
  return `${PACKAGE}.${prefix}.${name}`
}
