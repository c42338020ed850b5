import { expect, it } from 'vitest'
import { ConnectorRequests } from '../../../containers/init/connector-request.ts'
import { plan } from '../../support/compose/offline-plan.ts'
import { kraftService } from '../../support/compose/project-folder.ts'

const SOURCE = { 'connector.class': 'FileStreamSource' }
const services = {
  kafka: kraftService(9092),
  db: { image: 'postgres', hostname: 'alias.invalid', ports: ['15432:5432'] },
  cache: { image: 'redis' },
  connect: {
    image: 'confluentinc/cp-kafka-connect',
    volumes: ['./m:/m'],
    extra_hosts: ['cache:192.0.2.1'],
    environment: {
      CONNECT_BOOTSTRAP_SERVERS: 'kafka:19092',
      CONNECT_GROUP_ID: 'connect',
      CONNECT_CONFIG_STORAGE_TOPIC: 'configs',
      CONNECT_OFFSET_STORAGE_TOPIC: 'offsets',
      CONNECT_STATUS_STORAGE_TOPIC: 'statuses',
      CONNECT_KEY_CONVERTER: 'org.apache.kafka.connect.json.JsonConverter',
      CONNECT_VALUE_CONVERTER: 'org.apache.kafka.connect.json.JsonConverter',
      CONNECT_CONFIG_PROVIDERS: 'file,env',
      CONNECT_CONFIG_PROVIDERS_FILE_CLASS: 'FileConfigProvider',
      CONNECT_CONFIG_PROVIDERS_ENV_CLASS: 'EnvVarConfigProvider',
      URL: 'jdbc:sqlite:/m/a',
    },
  },
}

/** JSON doubles the backslashes of a Windows path. */
const withSlashes = (text: string) => text.replaceAll(/\\+/g, '/')

/** Starts no server. In the result, `~` is the project's folder. */
async function translate(config: object | string, method = 'PUT', trustConnectors = false) {
  const files = { 'm/a': 'near=db\nfar=a.invalid\npath=/m/a' }
  const planned = await plan(services, files, { trustConnectors })
  const requests = new ConnectorRequests(planned, planned.servers[1]!, () => undefined)

  const body = Buffer.from(typeof config === 'string' ? config : JSON.stringify(config))
  const sent = decodeURIComponent(String(requests.translate(method, body)))
  return withSlashes(sent).replaceAll(withSlashes(planned.scratch), '~')
}

it.each<[object | string, string]>([
  [{ config: { ...SOURCE, file: '/m/a' } }, '"~/m/a"'],
  [{ ...SOURCE, file: '${file:/m/a:path}' }, '"~/m/a"'],
  ['{"file":"/m/a","n":9007199254740993}', '"~/files-connect/m/a","n":"9007199254740993"'],
  [{ 'connection.url': 'jdbc:sqlite:/a?b=c' }, 'jdbc:sqlite:~/files-connect/a?b=c'],
  [{ 'connection.url': '${env:URL}' }, 'jdbc:sqlite:~/files-connect/m/a'],
  [{ 'connection.url': 'jdbc:postgresql://db/a?b=c,d&SslKey=%2Fm/a' }, 'b=c,d&SslKey=~/m/a'],
  [{ 'connection.uri': 'mongodb://u:p@db:1,db:2/?tlsCAFile=/b' }, '=~/files-connect/b'],
  [{ 'database.hostname': '${file:/m/a:near}' }, '${file:~/m/a:near}'],
  [{ 'database.hostname': 'host.docker.internal', 'database.port': 15_432 }, '15432'],
  [
    { password: '${dir:/m:a}${dir:/m:absent}${env:C}' },
    '${dir:~/m:a}${dir:~/mounts-connect/m:absent}${env:C}',
  ],
  ['{"file": }', '{"file": }'],
])('gives a worker its own paths for %j', async (config, sent) => {
  expect(await translate(config)).toContain(sent)
})

it.each<[object, string]>([
  [{ 'http.api.url': 'http://db@a.invalid/' }, 'PUT'],
  [{ 'connection.url': 'http://db:5432,http://localhost:1' }, 'PUT'],
  [{ 'connection.url': 'jdbc:postgresql:shop' }, 'PUT'],
  [{ 'value.converter.schema.registry.url': 'http://alias.invalid' }, 'PUT'],
  [{ 'database.hostname': '${file:/m/a:far}' }, 'PUT'],
  [{ 'database.hostname': '${vault:host}' }, 'PUT'],
  [{ 'database.hostname': 'host.docker.internal', 'database.port': 1 }, 'PUT'],
  [{ 'producer.override.sasl.oauthbearer.token.endpoint.url': 'file:///private' }, 'PUT'],
  [{ 'connector.class': 'S3SinkConnector', 'store.url': 'http://db:5432' }, 'PUT'],
  [{ 'schema.string': '{"options": {"file": "/private", "encoding": "json"}}' }, 'PUT'],
  [{ 'connection.url': 'http://cache:6379' }, 'PUT'],
  [{ 'connector.class': 'MongoSinkConnector' }, 'PUT'],
  [{ 'connection.uri': 'mongodb://db/?proxyHost=a.invalid' }, 'PUT'],
  [{ 'connection.url': 'http://db:5432' }, 'PATCH'],
  [{ 'connector.class': 'FileStreamSink' }, 'PATCH'],
])('needs consent for %j', async (config, method) => {
  await expect(translate(config, method)).rejects.toThrow('--trust-connectors')
  expect(await translate(config, method, true)).toContain(Object.keys(config)[0])
})
