// An upgrade of `kafkette server` processes, with the commands that an operator uses for Kafka.
import { expect, it } from 'vitest'
import { runFeatures } from '../../../cli/commands/features.ts'
import { findFreePort } from '../../../src/real/free-port.ts'
import { eventually } from '../../support/eventually.ts'
import { kafkette, type CliProcess } from '../../support/process/cli-process.ts'
import { format, ServerFolder, type ServerFile } from '../../support/process/server-files.ts'
import { runWith } from '../../support/process/tool-run.ts'

const HOST = '127.0.0.1'
const READY = /^ready /m

function run(file: ServerFile, release: string): CliProcess {
  return kafkette('server', file.path, '--override', `kafkette.protocol.version=${release}`)
}

async function stop(server: CliProcess): Promise<void> {
  server.kill('SIGTERM')
  await server.end()
}

function features({ port }: ServerFile, line: string) {
  return runWith(runFeatures, `--bootstrap-server ${HOST}:${port} ${line}`)
}

async function levelsOf(file: ServerFile): Promise<Record<string, string>> {
  const { out } = await features(file, 'describe')
  const rows = out.matchAll(/^Feature: (\S+) .* FinalizedVersionLevel: (\S+)/gm)
  return Object.fromEntries([...rows].map(([, name = '', level = '']) => [name, level]))
}

it('keeps the levels of 3.9 until `features upgrade`, and then rejects that release', async () => {
  using folder = new ServerFolder()
  const [file] = (await folder.combined(1)) as [ServerFile]
  const formatted = await format(file, '--release-version', '3.9')
  expect(formatted.stdout).toContain('with metadata.version 3.9-IV0.')

  await using upgraded = run(file, '4.3')
  await upgraded.text(READY)
  expect(await levelsOf(file)).toMatchObject({
    'metadata.version': '3.9-IV0',
    'group.version': '0',
  })
  const dryRun = await features(file, 'upgrade --release-version 4.3 --dry-run')
  expect(dryRun.out).toContain('metadata.version can be upgraded to 30.')
  await stop(upgraded)

  await using rolledBack = run(file, '3.9')
  await rolledBack.text(READY)
  await stop(rolledBack)

  await using final = run(file, '4.3')
  await final.text(READY)
  const outcome = await features(file, 'upgrade --release-version 4.0')
  expect(outcome.code).toBe(0)
  expect(outcome.out.trimEnd().split('\n')).toEqual([
    'group.version was upgraded to 1.',
    'kraft.version was upgraded to 1.',
    'metadata.version was upgraded to 25.',
    'transaction.version was upgraded to 2.',
  ])

  expect(await features(file, 'upgrade --release-version 4.2')).toMatchObject({ code: 0 })
  expect(await features(file, 'downgrade --release-version 4.0')).toMatchObject({ code: 0 })
  expect(await levelsOf(file)).toMatchObject({
    'metadata.version': '4.0-IV3',
    'group.version': '1',
    'kraft.version': '1',
    'share.version': '0',
  })
  await stop(final)

  await using tooOld = run(file, '3.9')
  expect(await tooOld.end()).toMatchObject({
    code: 1,
    stderr: expect.stringContaining('finalized metadata.version=25, but Kafka 3.9 supports'),
  })

  await using oldest = run(file, '4.0')
  await oldest.text(READY)
  await stop(oldest)
})

it('rejects the new levels while a standby controller runs the old release', async () => {
  using folder = new ServerFolder()
  const ports: number[] = []
  while (ports.length < 4) ports.push(await findFreePort(HOST))
  const [brokerPort, ...controllerPorts] = ports as [number, number, number, number]
  const quorum = {
    'controller.quorum.voters': controllerPorts.map((port, id) => `${id}@${HOST}:${port}`).join(),
  }
  const [first, second, third] = controllerPorts.map((port, id) =>
    folder.write(id, port, {
      ...quorum,
      'process.roles': 'controller',
      listeners: `CONTROLLER://${HOST}:${port}`,
    }),
  ) as [ServerFile, ServerFile, ServerFile]
  const broker = folder.write(3, brokerPort, {
    ...quorum,
    'process.roles': 'broker',
    listeners: `PLAINTEXT://${HOST}:${brokerPort}`,
  })
  for (const file of [first, second, third, broker]) await format(file, '-r', '3.9')

  await using servers = new AsyncDisposableStack()
  const started = [first, second, broker].map((file) => servers.use(run(file, '4.4')))
  await Promise.all(started.map((server) => server.text(READY)))

  const standby = servers.use(run(third, '3.9'))
  await standby.text(READY)
  const upgrade = 'upgrade --feature metadata.version=30'
  await eventually(async () => {
    const { out } = await features(broker, `${upgrade} --dry-run`)
    expect(out).toMatch(/ontroller 2 only supports versions 1-21/)
  })

  await stop(standby)
  await servers.use(run(third, '4.4')).text(READY)
  await eventually(async () => expect((await features(broker, upgrade)).code).toBe(0))
  await eventually(async () => expect((await levelsOf(broker))['metadata.version']).toBe('4.3-IV0'))
})
