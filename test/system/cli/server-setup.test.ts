import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { closeSync, openSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { findFreePort } from '../../../src/real/free-port.ts'
import { kafketteWith, MAIN } from '../../support/process/cli-process.ts'
import { runKafkette } from '../../support/process/command-run.ts'
import { eventually } from '../../support/eventually.ts'
import { CLUSTER_ID, ServerFolder } from '../../support/process/server-files.ts'

it('suggests --standalone for a dynamic quorum, and formats it when CLUSTER_ID is set', async () => {
  using folder = new ServerFolder()
  const port = await findFreePort('127.0.0.1')
  const { path } = folder.write(1, port, {
    'process.roles': 'controller',
    'controller.quorum.bootstrap.servers': `127.0.0.1:${port}`,
    listeners: `CONTROLLER://127.0.0.1:${port}`,
  })
  expect((await runKafkette('server', path)).stderr).toContain(`-c ${path} --standalone\n`)
  await using server = kafketteWith({ CLUSTER_ID }, 'server', '--log-level', 'info', path)
  expect((await server.text(/of cluster (\S+)/))[1]).toBe(CLUSTER_ID)
  await server.text(/INFO {2}broker-1 quorum\.elected/, 'stderr')
})

it.skipIf(process.platform === 'win32')('ignores SIGHUP when started as by nohup', async () => {
  using folder = new ServerFolder()
  const [file] = await folder.combined(1)
  const log = join(folder.path, 'nohup.out')
  const fd = openSync(log, 'w')
  using server = spawn(process.execPath, [MAIN, 'server', '--format', file!.path], {
    stdio: ['ignore', fd, fd],
  })
  closeSync(fd)
  await eventually(() => expect(readFileSync(log, 'utf8')).toContain('ready'))
  server.kill('SIGHUP')
  server.kill('SIGTERM')
  expect(await once(server, 'exit')).toEqual([0, null])
  expect(readFileSync(log, 'utf8')).toContain('stopping (SIGTERM)')
})

it.each([
  ['server -daemon server.properties', '-daemon is not supported'],
  ['server x --overide a=b', 'Did you mean: --override?'],
  ['server x --log-level debgu', 'did you mean "debug"?'],
  ['storage fromat -c x', 'did you mean "format"?'],
  ['help topcs', 'Did you mean topics?'],
  ['start --isolation proces', 'did you mean "process"?'],
  ['connect-standalone --log-levle=info x', 'did you mean "--log-level"?'],
])('explains the mistake in "%s"', async (line, hint) => {
  const { code, stderr } = await runKafkette(...line.split(' '))
  expect(stderr).toContain(hint)
  expect(code).not.toBe(0)
})
