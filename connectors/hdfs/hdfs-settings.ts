import {
  ConnectorSettings,
  regexProblem,
  type SettingProblem,
  type SettingTable,
  type ValuesOf,
} from '../../connect/api/index.ts'
import { JavaPattern } from '../../src/base/patterns/java-pattern.ts'
import { HDFS_FORMAT_SETTINGS } from '../storage/formats/format-settings.ts'
import { checkDirectorySetting, checkStorage } from '../storage/storage-settings.ts'
import { findStorageRejections, STORAGE_SETTINGS } from '../storage/storage-settings.ts'
import { parseHdfsUrl } from './hdfs-address.ts'

const SETTINGS = {
  'hdfs.url': {
    type: 'string',
    default: null,
    importance: 'high',
    documentation: 'The NameNode, as an hdfs://, webhdfs:// or swebhdfs:// URL.',
  },
  'store.url': {
    type: 'string',
    default: null,
    importance: 'high',
    documentation: 'The same as hdfs.url. It takes precedence.',
  },
  'logs.dir': {
    type: 'string',
    default: 'logs',
    check: checkDirectorySetting,
    documentation: 'The directory that records the stored offset of each Kafka partition.',
  },
  'topic.capture.groups.regex': {
    type: 'string',
    default: null,
    importance: 'low',
    check: (value) => (value === null ? null : regexProblem('topic.capture.groups.regex', value)),
    documentation:
      'A pattern that every topic matches. ${1} in topics.dir and logs.dir is its first group.',
  },
  ...HDFS_FORMAT_SETTINGS,
  ...STORAGE_SETTINGS,
} as const satisfies SettingTable

export type HdfsValues = ValuesOf<typeof SETTINGS>

export const hdfsSettings = new ConnectorSettings({
  javaPlugin: "Confluent's HDFS sink 10.2.17",
  settings: SETTINGS,
  removed: { 'scrub.invalid.names': null },
  ineffective: [
    {
      names: 'hadoop.conf.dir hadoop.home',
      reason: "WebHDFS uses the server's replication and block size.",
    },
    {
      names: 'hive.metastore.uris hive.conf.dir hive.home hive.database hive.table.name',
      reason: 'It applies only to Hive integration.',
    },
    {
      names:
        'connect.hdfs.principal connect.hdfs.keytab hdfs.namenode.principal kerberos.ticket.renew.period.ms',
      reason: 'It applies only to Kerberos.',
    },
    {
      names: 'file.delim',
      reason: `As in Confluent's HDFS sink, file names use "+".`,
      accepted: ['+'],
    },
    {
      names: 'parquet.codec',
      reason: "As in Confluent's HDFS sink, Parquet uses Snappy.",
      accepted: ['snappy'],
    },
    { names: 'schema.cache.size', reason: 'The setting is named schemas.cache.config.' },
    {
      names: 'confluent.license confluent.topic confluent.topic.*',
      reason: 'There is no license.',
    },
  ],
  unsupported: [
    { names: 'hive.integration', reason: 'Create the Hive table yourself.', accepted: ['false'] },
    {
      names: 'hdfs.authentication.kerberos',
      reason: 'Only simple authentication is available.',
      accepted: ['false'],
    },
    {
      names: 'storage.class',
      reason: 'Only HdfsStorage is available.',
      accepted: [
        'io.confluent.connect.hdfs.storage.HdfsStorage',
        'io.confluent.connect.hdfs3.storage.HdfsStorage',
      ],
    },
  ],
  rejectedByJava: (values) => findStorageRejections(values),
  check: (values) => [
    ...checkUrl(values),
    ...checkStorage(values),
    ...checkColons(values),
    ...checkVariables(values),
  ],
})

export function urlSettingOf(values: HdfsValues): 'store.url' | 'hdfs.url' {
  return (values['store.url'] ?? '') === '' ? 'hdfs.url' : 'store.url'
}

function checkUrl(values: HdfsValues): SettingProblem[] {
  const name = urlSettingOf(values)
  if (parseHdfsUrl(values[name] ?? '') !== null) return []
  const message = `${name} must be hdfs://HOST:PORT, webhdfs://HOST:PORT or swebhdfs://HOST:PORT, with an optional path.`
  return [{ name, message }]
}

function checkColons(values: HdfsValues): SettingProblem[] {
  return (['topics.dir', 'logs.dir', 'directory.delim'] as const)
    .filter((name) => values[name].includes(':'))
    .map((name) => ({
      name,
      message: `${name} must not contain ":", which HDFS forbids in paths.`,
    }))
}

function checkVariables(values: HdfsValues): SettingProblem[] {
  const regex = values['topic.capture.groups.regex']
  const groupCount = regex === null ? -1 : new JavaPattern(regex).groupCount
  return (['topics.dir', 'logs.dir'] as const).flatMap((name) =>
    [...values[name].matchAll(/\$\{([^}]*)\}/g)]
      .filter(
        ([, key = '']) => key !== 'topic' && !(/^\d+$/.test(key) && Number(key) <= groupCount),
      )
      .map(([variable]) => ({
        name,
        message: `${name} contains ${variable}, which is neither \${topic} nor a group of topic.capture.groups.regex.`,
      })),
  )
}
