import { existsSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { describe, expect, it } from 'vitest'
import { eventually } from '../../support/eventually.ts'
import { testCluster } from '../../support/fixture/fixture-clients.ts'
import { scrape } from '../../support/fixture/scraped-metrics.ts'
import { CliProcess, kafkette, kafketteWith } from '../../support/process/cli-process.ts'
import { runKafkette } from '../../support/process/command-run.ts'
import { clientOf, CLUSTER_ID, ServerFolder } from '../../support/process/server-files.ts'

const BANNER = /metrics at (\S+)/
const LOADED_MODULES = fileURLToPath(
  new URL('../../support/fixture/loaded-modules.ts', import.meta.url),
)

function writeWorkerFile(
  { path }: ServerFolder,
  command: string,
  bootstrapServers: string,
): string {
  const file = join(path, 'worker.properties')
  const topics = ['config', 'offset', 'status'].map(
    (name) => `${name}.storage.topic=${name}\n${name}.storage.replication.factor=1`,
  )
  const storage =
    command === 'connect-standalone'
      ? [`offset.storage.file.filename=${join(path, 'offsets')}`]
      : ['group.id=workers', ...topics]
  writeFileSync(
    file,
    `bootstrap.servers=${bootstrapServers}
    listeners=http://127.0.0.1:0
    key.converter=StringConverter
    value.converter=StringConverter
    ${storage.join('\n')}`,
  )
  return file
}

async function metricsUrlOf(command: CliProcess): Promise<string> {
  return (JSON.parse((await command.text(/^.*\n/))[0]) as { metricsUrl: string }).metricsUrl
}

describe('--metrics-port', () => {
  it('is in the JSON and the banner of start', async () => {
    await using json = kafkette('start', '--port', '0', '--metrics-port', '0', '--json')
    await using plain = kafkette('start', '--port', '0', '--metrics-port', '0')
    for (const url of [await metricsUrlOf(json), (await plain.text(BANNER))[1]]) {
      expect((await scrape(url)).values('kafka_brokers')).toEqual([1])
    }
    await Promise.all([json.stop(), plain.stop()])
  })

  it('gives the URL to the command of start', async () => {
    const script = 'fetch(process.env.KAFKETTE_METRICS_URL).then((r) => r.text()).then(console.log)'
    await using start = kafkette(
      'start',
      '--metrics-port',
      '0',
      '--',
      process.execPath,
      '-e',
      script,
    )
    expect((await start.end()).stdout).toContain('\nkafka_brokers 1\n')
  })

  it('makes two servers report each cluster-wide series once', async () => {
    using folder = new ServerFolder()
    const files = await folder.combined(2)
    const flags = ['--metrics-port', '0', '--json']
    const start = (index: number): CliProcess =>
      kafketteWith({ CLUSTER_ID }, 'server', files[index]!.path, ...flags)
    await using first = start(0)
    await using second = start(1)
    const urls = await Promise.all([first, second].map(metricsUrlOf))
    const admin = clientOf(files).admin()
    await admin.createTopics([{ name: 'orders', assignments: [[1, 2]] }])
    await admin.close()
    await eventually(async () => {
      const both = await Promise.all(urls.map(scrape))
      const values = (name: string): readonly number[] =>
        both.flatMap((each) => each.values(name, { node: '' }))
      expect(values('kafka_server_replicamanager_partitioncount')).toEqual([1, 1])
      expect(values('kafka_server_replicamanager_leadercount')).toEqual([1, 0])
      expect(values('kafka_brokers')).toEqual([2])
      expect(values('kafka_topic_partition_in_sync_replica')).toEqual([2])
      expect(values('kafka_topic_partition_current_offset')).toEqual([0])
    })
  })

  it.each(['connect-standalone', 'connect-distributed'])('works with %s', async (command) => {
    using folder = new ServerFolder()
    const k = await testCluster({ leaks: 'ignore' })
    await using worker = kafkette(
      command,
      writeWorkerFile(folder, command, k.bootstrapServers),
      '--metrics-port',
      '0',
    )
    const metrics = await scrape((await worker.text(BANNER))[1])
    expect(metrics.values('kafka_connect_worker_connector_count', { worker: '' })).toEqual([0])
    worker.kill('SIGTERM')
    expect((await worker.end()).code).toBe(0)
  })

  it.each([
    ['start', 1],
    ['server', 1],
    ['connect-standalone', 2],
    ['connect-distributed', 2],
  ])('makes %s exit with one message if the port is in use', async (command, code) => {
    using folder = new ServerFolder()
    const k = await testCluster({ metrics: true })
    const { port } = new URL(k.metricsUrl!)
    const [server] = await folder.combined(1)
    const args = { start: ['--port', '0'], server: [server!.path, '--format'] }[command]
    await using failed = kafkette(
      command,
      ...(args ?? [writeWorkerFile(folder, command, k.bootstrapServers)]),
      '--metrics-port',
      port,
    )
    expect(await failed.end()).toMatchObject({
      code,
      stdout: '',
      stderr: expect.stringMatching(
        new RegExp(`^\\w+: The metrics server cannot listen on port ${port} .*\n  hint: .*\n$`),
      ),
    })
    expect(existsSync(server!.directory)).toBe(false)
    expect(await k.admin.listTopics()).toEqual([])
  })

  it.each([
    [['--metrics-port', '70000'], 'Expected an integer from 0 to 65535'],
    [['--metrics-host', '0.0.0.0'], '--metrics-host requires --metrics-port'],
    [['--metrics-port', '0', '--allowed-host', 'http://a'], 'Expected a host name'],
  ])('server rejects %j', async (flags, message) => {
    const result = await runKafkette('server', 'server.properties', ...flags)
    expect(result).toMatchObject({ code: 1, stderr: expect.stringContaining(message) })
  })
})

it('loads the metrics server, its libraries and the client only on demand', async () => {
  const loadedWith = async (options: object): Promise<string> => {
    await using script = new CliProcess(LOADED_MODULES, [JSON.stringify(options)])
    return (await script.end()).stdout
  }
  const without = await loadedWith({})
  const withMetrics = await loadedWith({ metrics: true })
  expect(without).toContain('fixture/start-cluster.ts')
  expect(without).not.toContain('src/client/index.ts')
  for (const part of ['fixture/metrics/', '/prom-client/', '/fastify/']) {
    expect(withMetrics).toContain(part)
    expect(without).not.toContain(part)
  }
})
