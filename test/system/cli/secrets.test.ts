// The audit of every output. Each secret contains "canary", and no output may contain that word.
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { inspect } from 'node:util'
import { Kafka, logLevel, type KafkaConfig } from 'kafkajs'
import { afterAll, expect, it, onTestFinished, vi } from 'vitest'
import { BenchSession } from '../../../bench/cluster/session.ts'
import { startCluster, type Cluster } from '../../../fixture/index.ts'
import { ConfigResourceType } from '../../../src/client/index.ts'
import { kafkette, kafketteWith } from '../../support/process/cli-process.ts'
import { wordsOf } from '../../support/process/command-words.ts'
import { parsePage } from '../../support/replay-file.ts'

const PLUGINS = fileURLToPath(new URL('../../support/connect/leaky-plugin.ts', import.meta.url))
const JAAS =
  'org.apache.kafka.common.security.plain.PlainLoginModule required user_a="canary-jaas";'
const PRIVATE_KEY = '-----BEGIN PRIVATE KEY----- canary-key -----END PRIVATE KEY-----'
const TOKEN = 'canary-token'
const headers = { authorization: `Bearer ${TOKEN}`, 'content-type': 'application/json' }
const directory = mkdtempSync(join(tmpdir(), 'kafkette-audit-'))
afterAll(() => rmSync(directory, { recursive: true }))

function write(name: string, text: string): string {
  writeFileSync(join(directory, name), text)
  return join(directory, name)
}

const leaksIn = (output: unknown): readonly string[] =>
  inspect(output, { depth: null, maxArrayLength: null, maxStringLength: null }).match(
    /.{0,80}canary.{0,20}/g,
  ) ?? []
const outcomeOf = (work: Promise<unknown>): Promise<unknown> =>
  work.catch((error: unknown) => error)

const SINK = {
  'connector.class': 'test.LeakySink',
  topics: 'in',
  pin: 'canary-pin',
  account: `id-\${file:${write('provided', 'account=canary-provided')}:account}`,
  database: 'postgres://app:canary-url@db/orders',
}
const WORKER = {
  'plugin.path': PLUGINS,
  'config.providers': 'file',
  'config.providers.file.class': 'org.apache.kafka.common.config.provider.FileConfigProvider',
  'key.converter': 'StringConverter',
  'value.converter': 'StringConverter',
}

/** Sends secrets in requests that the brokers accept, reject and forward to the controller. */
async function useBrokers(k: Cluster): Promise<readonly unknown[]> {
  const config = {
    ...(k.clientConfig('kafkajs') as KafkaConfig),
    logLevel: logLevel.NOTHING,
    retry: { retries: 0 },
  }
  const admin = new Kafka(config).admin()
  const stranger = new Kafka({
    ...config,
    sasl: { mechanism: 'plain', username: 'alice', password: 'canary-wrong' },
  }).admin()
  const results = [await outcomeOf(stranger.connect())]
  const configs = {
    'ssl.key.password': 'canary-key-password',
    'ssl.keystore.key': PRIVATE_KEY,
    'sasl.jaas.config': JAAS,
  }
  for (const [key, value] of Object.entries(configs)) {
    for (const name of [key, `listener.name.other.${key}`]) {
      const resources = [
        { type: ConfigResourceType.BROKER, name: '1', configEntries: [{ name, value }] },
      ]
      results.push(await outcomeOf(admin.alterConfigs({ validateOnly: false, resources })))
      results.push(
        await outcomeOf(
          k.admin.configs.alter({ type: ConfigResourceType.BROKER, name: '1' }, [
            { name, value, operation: 0 },
          ]),
        ),
      )
    }
  }
  await Promise.all([admin.disconnect(), stranger.disconnect()])
  return [
    ...results,
    await k.admin.configs.describe({ type: ConfigResourceType.BROKER, name: '1' }),
  ]
}

/** Returns the errors, statuses and dead letters of connectors that quote their secrets. */
async function useConnect(k: Cluster): Promise<readonly unknown[]> {
  const { connect } = k
  const deadLetters = {
    transforms: 'a',
    'transforms.a.type': 'test.LeakyTransform',
    'transforms.a.pin': 'canary-transform',
    'transforms.a.account': SINK.account,
    'errors.tolerance': 'all',
    'errors.log.enable': true,
    'errors.deadletterqueue.topic.name': 'dead',
    'errors.deadletterqueue.topic.replication.factor': 1,
    'errors.deadletterqueue.context.headers.enable': true,
  }
  const failures = await Promise.all(
    ['validate', 'report', 'connector', 'task'].map((fails) =>
      outcomeOf(connect.run({ ...SINK, name: fails, fails })),
    ),
  )
  for (const failure of failures) expect(String(failure)).toContain('denied: [hidden] id-${file:')
  await connect.run({ ...SINK, ...deadLetters, name: 'inline' })
  await connect.run({ ...SINK, ...deadLetters, name: 'thread', 'task.isolation': 'thread' })
  const letters = await k.read('dead', { count: 2 })
  expect(JSON.stringify(letters)).toContain('denied: [hidden]')
  // The metrics server rejects the sink's requests, and quotes their path.
  const http = {
    'connector.class': 'HttpSink',
    name: 'http',
    topics: 'in',
    'http.api.url': `${k.metricsUrl}/canary-path?key=canary-query`,
  }
  const sinks = await Promise.all([
    outcomeOf(connect.run({ ...http, headers: 'X-Key:canary-header' })),
    outcomeOf(connect.run({ ...http, name: 'bad-header', headers: 'canary-header' })),
    outcomeOf(connect.run({ ...http, name: 'bad-url', 'http.api.url': SINK.database })),
    outcomeOf(
      connect.run({ name: 'no-class', 'db.password': 'canary-name', account: SINK.account }),
    ),
  ])
  await expect.poll(async () => (await connect.status('http')).tasks[0]?.state).toBe('FAILED')
  await connect.request('PUT', 'connectors/connector/stop')
  const resetOffsets = async (): Promise<string> =>
    String(await outcomeOf(connect.request('DELETE', 'connectors/connector/offsets')))
  await expect.poll(resetOffsets).not.toContain('STOPPED')
  const { database: _, ...validated } = SINK
  const validation = await connect.request(
    'PUT',
    'connector-plugins/test.LeakySink/config/validate',
    validated,
  )
  return [
    failures,
    letters,
    sinks,
    validation,
    await resetOffsets(),
    await connect.request('GET', 'connectors?expand=status'),
  ]
}

it('keeps secrets out of the logs, events, errors and HTTP responses of a cluster', async () => {
  const stderr = vi.spyOn(process.stderr, 'write').mockReturnValue(true)
  const warnings = vi.spyOn(process, 'emitWarning').mockReturnValue()
  onTestFinished(() => void vi.restoreAllMocks())
  const events: unknown[] = []
  await using k = await startCluster({
    security: { users: { alice: 'canary-user' } },
    properties: { 'ssl.key.password': 'canary-static' },
    topics: { in: { records: ['a'] }, dead: {} },
    connect: { properties: WORKER },
    dashboard: { token: TOKEN },
    metrics: true,
    logLevel: 'trace',
    leaks: 'ignore',
    onEvent: (event) => events.push(event),
  })
  const results = [await useBrokers(k), await useConnect(k)]
  const paths = [
    '',
    '/api/connectors',
    '/api/requests',
    '/control',
    '/control/events',
    '/control/requests',
  ]
  for (const url of [k.metricsUrl!, ...paths.map((path) => k.dashboardUrl + path)]) {
    const response = await fetch(url, { headers })
    expect([url, response.status]).toEqual([url, 200])
    results.push([await response.text()])
  }
  for (const body of [
    '{"config": {"db.password": canary}}',
    '{"config": [{"db.password": "canary"}]}',
  ]) {
    const response = await fetch(`${k.dashboardUrl}/control/connect/connectors/a`, {
      method: 'PUT',
      headers,
      body,
    })
    results.push([await response.text()])
  }
  const stream = (await fetch(`${k.dashboardUrl}/api/stream`, { headers })).body!
  let frame = ''
  for await (const chunk of stream.pipeThrough(new TextDecoderStream())) {
    frame += chunk
    if (/data: .*\n\n/.test(frame)) break
  }
  expect(frame).toContain('task.failed')
  expect(stderr.mock.calls.join()).toContain('denied: [hidden]')
  const requests = await k.requests()
  expect(requests.map(({ api }) => api)).toContain('AlterConfigs')
  expect(
    leaksIn([results, frame, events, requests, k.env, stderr.mock.calls, warnings.mock.calls]),
  ).toEqual([])
})

it.for(['stray', 'connector'])(
  'keeps secrets out of the output of a standalone worker: %s',
  async (fails) => {
    await using k = await startCluster({ topics: { in: {} }, leaks: 'ignore' })
    const file = (name: string, settings: object): string =>
      write(
        name,
        Object.entries(settings)
          .map((entry) => entry.join('=').replaceAll('\\', '/'))
          .join('\n'),
      )
    await using worker = kafkette(
      'connect-standalone',
      file('worker.properties', {
        ...WORKER,
        'bootstrap.servers': k.bootstrapServers,
        listeners: 'http://127.0.0.1:0',
        'offset.storage.file.filename': join(directory, 'offsets'),
      }),
      file('sink.properties', { ...SINK, name: 'sink', fails }),
    )
    await worker.text(fails === 'stray' ? /uncaught error.*denied/ : /^error: .*denied/m, 'stderr')
    expect(leaksIn(worker.output)).toEqual([])
  },
)

it('takes the secrets of "start" from files and variables, and passes the token to the command', async () => {
  const code = `
    const { KAFKETTE_CONTROL_URL: url, KAFKETTE_CONTROL_TOKEN: token } = process.env
    const get = (headers) => fetch(url + '/clients/kafkajs', { headers })
    const { sasl } = await (await get({ authorization: 'Bearer ' + token })).json()
    console.log((await get({})).status, sasl.username, sasl.password.length)`
  const flags = [
    '--user-file',
    write('users', 'alice:canary-user'),
    '--token-file',
    write('token', TOKEN),
  ]
  const env = { KAFKETTE_SETTINGS: 'ssl.key.password=canary-setting' }
  await using cli = kafketteWith(
    env,
    'start',
    '--control-port',
    '0',
    '--dashboard',
    '--log-level',
    'trace',
    ...flags,
    '--',
    process.execPath,
    '--input-type=module',
    '-e',
    code,
  )
  expect(await cli.end()).toMatchObject({ code: 0, stdout: '401 alice 11\n' })
  expect(leaksIn(cli.output)).toEqual([])
})

it.for([
  'start --user canary',
  'start --usr=alice:canary',
  'storage format -c a -t b SCRAM-SHA-256=[name=a,password=canary]',
  'start --set ssl.key.password:canary',
  'server absent.properties --override ssl.key.password:canary',
])('does not quote the secret in a mistyped "%s"', async (line) => {
  const { code, stderr } = await kafkette(...wordsOf(line)).end()
  expect(code).toBeGreaterThan(0)
  expect(stderr).toMatch(/expected|unknown option|too many arguments/)
  expect(leaksIn(stderr)).toEqual([])
})

it('keeps secrets out of the reports and the replay of "chaos"', async () => {
  const [junit, html] = [join(directory, 'junit.xml'), join(directory, 'replay.html')]
  const app = write(
    'app.cjs',
    'console.log("denied:", process.argv[3], process.env.DB_PASSWORD); process.exit(3)',
  )
  await using cli = kafketteWith(
    { DB_PASSWORD: 'canary-variable' },
    ...'chaos --input a --output b --brokers 1 --json --set ssl.key.password=canary-set'.split(' '),
    '--set-file',
    write('settings', `sasl.jaas.config=${JAAS}`),
    '--junit',
    junit,
    '--html',
    html,
    '--',
    process.execPath,
    app,
    '--password',
    'canary-argument',
    SINK.database,
  )
  const { stdout } = await cli.end()
  expect(stdout).toContain('denied: [hidden] [hidden]')
  expect(stdout).toContain("--set 'ssl.key.password=[hidden]' --set-file")
  const page = readFileSync(html, 'utf8')
  const recording = JSON.stringify(parsePage(page).recording)
  expect(recording).toContain('[hidden]')
  expect(leaksIn([cli.output, readFileSync(junit, 'utf8'), page, recording])).toEqual([])
})

it('keeps secrets out of a benchmark report', async () => {
  const hooks = { version: '1', signal: new AbortController().signal, progress: () => undefined }
  const session = await BenchSession.open({ runs: 1, set: { 'sasl.jaas.config': JAAS } }, hooks)
  expect(session.report('startup', []).settings.brokerProperties).toMatchObject({
    'sasl.jaas.config': '[hidden]',
  })
})
