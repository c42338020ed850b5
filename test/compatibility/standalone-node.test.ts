// See write-node-sample.ts. ebabd2137 ran such a quorum as static, so its log and snapshots have no
// voters. Later samples name the voter with the port that it had.
import { expect, it } from 'vitest'
import { findFreePort } from '../../src/real/free-port.ts'
import { kafkette } from '../support/process/cli-process.ts'
import { runKafkette } from '../support/process/command-run.ts'
import { format, ServerFolder } from '../support/process/server-files.ts'
import { extract, NO_RETENTION, releasesSince, samplePath } from './sample.ts'

const HOST = '127.0.0.1'

it.each(releasesSince('ebabd2137'))(
  'opens a standalone node of %s on other ports, and lets a controller join it',
  async (release) => {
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
    extract(samplePath(release, 'standalone-node.json.gz'), stored.directory)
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
  },
)
