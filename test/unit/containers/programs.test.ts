// The decisions that the programs of an init script make without a connection.
import { describe, expect, it } from 'vitest'
import { redirectOf } from '../../../containers/programs/http/transfer.ts'
import { translateOldOptions } from '../../../cli/container-tools/old-options.ts'
import { UnsupportedCall } from '../../../containers/model/program.ts'
import { ConfigError } from '../../../src/base/errors.ts'
import { InitContainer } from '../../support/process/init-container.ts'

const container = new InitContainer()
container.files.set('file', 'a\r\nb\n')

// A denial becomes a response with status 403, which here shows the method and the body.
container.destinations.set('web:80', {
  kind: 'connect',
  address: { host: 'unused.invalid', port: 0 },
  translate: (method, body) => {
    throw new ConfigError(`${method} ${String(body)}`)
  },
})

describe('curl and wget', () => {
  it.each([
    ['curl -d @file -d c web', 'POST ab&c'],
    ['curl --data-binary @file web', 'POST a\r\nb\n'],
    ['curl --json @file -XPATCH web', 'PATCH a\r\nb\n'],
    ['curl --data-raw @file web', 'POST @file'],
    ["curl --data-urlencode 'a=b c' web", 'POST a=b+c'],
    ['curl -T file web', 'PUT a\r\nb\n'],
    ['wget -O- --content-on-error --post-data=a web', 'POST a'],
  ])('%s sends %j, and reports the rejection', async (line, message) => {
    const run = await container.run(line)
    expect(JSON.parse(run.out)).toMatchObject({ message })
    expect(run).toMatchObject({ change: 'connectors', failure: expect.stringContaining('403') })
  })

  it.each([
    [301, '/next', 'GET', 'secret'],
    [303, '/next', 'GET', 'secret'],
    [307, '/next', 'POST', 'secret'],
    [307, '//other/', 'POST', undefined],
  ])('continue a POST after %i to %s with %s', (status, location, method, authorization) => {
    const post = {
      url: new URL('http://web'),
      method: 'POST',
      headers: { authorization: 'secret' },
    }
    const next = redirectOf(post, { status, headers: { location } } as never)
    expect([next?.method, next?.headers?.['authorization']]).toEqual([method, authorization])
  })
})

it.each([
  ['curl -d a web', { exitCode: 0 }],
  ['curl -f --retry 2 -d a web', { exitCode: 22, out: '', sleepsMs: [] }],
  ['curl --retry 2 web:81', { exitCode: 7, sleepsMs: [] }],
  ['curl --retry 3 --retry-connrefused web:81', { sleepsMs: [1000, 2000, 4000] }],
  ['curl -d @absent web', { exitCode: 26, warnings: [expect.stringContaining('no request')] }],
  ['curl -d a web/v3/clusters/c/acls', { change: 'acls' }],
  ['curl -d a web/v1/security/users', { change: 'users' }],
  ['curl -d a web/connector-plugins/a/config/validate', { change: undefined }],
  ['wget --post-data=a web', { exitCode: 8 }],
  ['nc -zv web 80', { exitCode: 0 }],
  ['nc -z -w1 web 81', { exitCode: 1 }],
  ['dub wait web 80 5', { exitCode: 0 }],
  ['wait-for-port --host=web 80', { exitCode: 0 }],
  ['wait-for web:81 -- go', { exitCode: 1, commands: [] }],
  ['wait-for-it web:81 -- go -x', { exitCode: 0, commands: [['go', '-x']] }],
  ['wait-for-it -s web:81 -- go', { exitCode: 124, commands: [] }],
  ['dockerize -wait tcp://web:81 -timeout 1m30s go', { commands: [], sleepsMs: [90_000] }],
])('%s ends with %j', async (line, result) => {
  expect(await container.run(line)).toMatchObject(result)
})

it.each([
  ['kafka-topics --list', 1, undefined],
  ['kafka-topics --create --topic a', 1, 'topics'],
  ['kafka-acls --add --topic a --allow-principal User:a', 1, 'acls'],
  ['kafka-acls --remove --force --topic a', 1, 'acls'],
  ['kafka-configs --alter --user a --delete-config SCRAM-SHA-256', 1, 'users'],
  ['kafka-configs --alter --topic a --delete-config retention.ms', 1, 'configs'],
  ['kafka-console-producer --topic a', 0, 'records'],
  ['kafka-console-producer --topic a --sync', 1, 'records'],
])('without a broker, %s exits with %i and fails to change %s', async (line, exitCode, change) => {
  expect(await container.run(`${line} --bootstrap-server kafka:1`, { stdin: 'a\n' })).toMatchObject(
    { exitCode, change },
  )
})

it.each(['nc -z db 5432', 'curl -f db/health', 'wget --spider db/x'])(
  '%s assumes that a skipped service is ready, and says so',
  async (line) => {
    expect(await container.run(line)).toMatchObject({
      exitCode: 0,
      warnings: [expect.stringContaining('db')],
    })
  },
)

it.each([
  ['6.2.0', 'topics --zookeeper zk', 'topics --bootstrap-server own'],
  ['latest', 'topics --zookeeper zk', 'topics --bootstrap-server own'],
  ['7.0.1', 'topics --zookeeper zk', 'topics --zookeeper zk'],
  ['7.9.0', 'console-producer --broker-list=a', 'console-producer --bootstrap-server=a'],
  ['8.0.0', 'console-producer --broker-list=a', 'console-producer --broker-list=a'],
  [
    '6.2.0',
    'topics --zookeeper zk --alter --topic t --config a=b,c',
    'configs --bootstrap-server own --alter --topic t --add-config=a=[b,c]',
  ],
])('in cp-kafka:%s, %s runs as %s', (tag, line, translated) => {
  const superUser = { properties: { 'bootstrap.servers': 'own' } }
  const call = {
    image: `confluentinc/cp-kafka:${tag}`,
    resolve: () => ({ kind: 'zookeeper', superUser }),
  }
  const [tool = '', ...args] = line.split(' ')

  const { runs } = translateOldOptions(call as never, { tool, args })
  expect(runs.map((run) => [run.tool, ...run.args].join(' '))).toEqual([translated])
})

it.each([
  ['kafka-acls --bootstrap-server db:9092 --add --topic a --allow-principal User:a', true],
  ['rpk acl create --allow-role a', true],
  ['rpk security role create a', true],
  ['kafka-topics --bootstrap-server a.invalid:9092 --list', false],
  ['rpk topic list -X unknown=1', false],
  ['kcat -b kafka -t a -X transactional.id=a', false],
])('stops at %s, which concerns security: %s', async (line, concernsSecurity) => {
  const run = container.run(line, { stdin: '1\n' })
  await expect(run).rejects.toThrow(UnsupportedCall)
  await expect(run).rejects.toMatchObject({ concernsSecurity })
})

it.each([
  'curl example.invalid',
  'curl file:///file',
  'curl --proxy web web',
  'curl -w %{certs} web:81',
  'curl web/{a}',
  'curl db/topics.txt',
  'curl -d a db/health',
  'wget -r web',
  'nc -l 80',
  'nc -z example.invalid 80',
  'wait-for-it -t 0 web:81',
])('does not guess the result of %s', async (line) => {
  await expect(container.run(line)).rejects.toThrow(UnsupportedCall)
})
