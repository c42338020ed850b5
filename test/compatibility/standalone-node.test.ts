// The sample is the directory of `storage format --standalone` and `server`, after one record for
// "orders". That release ran such a quorum as static, so its log and snapshots have no voters.
import { expect, it } from 'vitest'
import { findFreePort } from '../../src/real/free-port.ts'
import { kafkette } from '../support/process/cli-process.ts'
import { runKafkette } from '../support/process/command-run.ts'
import { format, ServerFolder } from '../support/process/server-files.ts'
import { extract, NO_RETENTION, samplePath } from './sample.ts'

const HOST = '127.0.0.1'

it('opens a standalone node of ebabd2137 on other ports, and lets a controller join it', async () => {
  using folder = new ServerFolder()
  const [client, first, second] = [
    await findFreePort(HOST),
    await findFreePort(HOST),
    await findFreePort(HOST),
  ]
  const common = { ...NO_RETENTION, 'controller.quorum.bootstrap.servers': `${HOST}:${first}` }
  const stored = folder.write(1, client, {
    ...common,
    'process.roles': 'broker,controller',
    listeners: `PLAINTEXT://${HOST}:${client},CONTROLLER://${HOST}:${first}`,
  })
  const added = folder.write(2, second, {
    ...common,
    'process.roles': 'controller',
    'controller.quorum.auto.join.enable': 'true',
    listeners: `CONTROLLER://${HOST}:${second}`,
  })
  extract(samplePath('ebabd2137', 'standalone-node.json.gz'), stored.directory)
  await format(added, '--no-initial-controllers')

  await using one = kafkette('server', stored.path)
  await using two = kafkette('server', added.path)
  await Promise.all([one, two].map((server) => server.text(/^ready/m)))

  const server = ['--bootstrap-server', `${HOST}:${client}`]
  const quorum = await runKafkette('metadata-quorum', ...server, 'describe', '--status')
  expect(quorum.stdout).toMatch(new RegExp(`CurrentVoters:.*:${first}".*:${second}"`))
  expect((await runKafkette('get-offsets', ...server, '--topic', 'orders')).stdout).toBe(
    'orders:0:1\n',
  )
})
