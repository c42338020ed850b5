import { expect, it } from 'vitest'
import { parseHdfsUrl } from '../../../../connectors/hdfs/hdfs-address.ts'
import { hdfsSettings } from '../../../../connectors/hdfs/hdfs-settings.ts'

it.each([
  ['hdfs://localhost:8020', 'http://localhost:9870', ''],
  ['hdfs://localhost:9000/a b/', 'http://localhost:9870', '/a b'],
  ['hdfs://localhost', 'http://localhost:9870', ''],
  ['hdfs://localhost:50070', 'http://localhost:50070', ''],
  ['webhdfs://[::1]:9000/data', 'http://[::1]:9000', '/data'],
  ['swebhdfs://localhost', 'https://localhost:9871', ''],
])('finds the HTTP address of %s', (url, origin, root) => {
  expect(parseHdfsUrl(url)).toEqual({ origin, root })
})

it.each([
  [{ 'hdfs.url': '' }, 'hdfs.url must be'],
  [{ 'store.url': 'file:///tmp' }, 'store.url must be'],
  [{ 'hdfs.url': 'hdfs://user:secret@localhost' }, 'hdfs.url must be'],
  [{ 'hive.integration': 'true' }, 'hive.integration is not supported'],
  [{ 'hdfs.authentication.kerberos': 'true' }, 'hdfs.authentication.kerberos is not supported'],
  [{ 'format.class': 'io.confluent.connect.hdfs.orc.OrcFormat' }, 'AvroFormat'],
  [{ 'topics.dir': 'hdfs://localhost/data' }, 'topics.dir must not contain ":"'],
  [{ 'logs.dir': '${1}' }, 'logs.dir contains ${1}'],
  [{ 'topics.dir': '${2}', 'topic.capture.groups.regex': '(a)' }, 'topics.dir contains ${2}'],
  [{ 'topic.capture.groups.regex': '(' }, 'Invalid regex'],
])('rejects %o', (settings, message) => {
  const base = { 'hdfs.url': 'hdfs://localhost:8020', 'flush.size': '1' }
  expect(() => hdfsSettings.read({ ...base, ...settings })).toThrow(message)
})
