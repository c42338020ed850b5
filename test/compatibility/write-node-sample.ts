// Adds to a sample the directory of `storage format --standalone` and `server`, after one record for
// "orders". It takes the arguments of write-sample.ts.
import { join } from 'node:path'
import { findFreePort } from '../../src/real/free-port.ts'
import { CliProcess } from '../support/process/cli-process.ts'
import { CLUSTER_ID, ServerFolder } from '../support/process/server-files.ts'
import { output, releaseMain, runRelease } from './release.ts'
import { archive, NO_RETENTION } from './sample.ts'

const HOST = '127.0.0.1'

using folder = new ServerFolder()
const [client, controller] = [await findFreePort(HOST), await findFreePort(HOST)]
const { path, directory } = folder.write(1, client, {
  ...NO_RETENTION,
  'controller.quorum.bootstrap.servers': `${HOST}:${controller}`,
  'process.roles': 'broker,controller',
  listeners: `PLAINTEXT://${HOST}:${client},CONTROLLER://${HOST}:${controller}`,
})
runRelease(['storage', 'format', '--standalone', '-t', CLUSTER_ID, '-c', path])

await using server = new CliProcess(releaseMain, ['server', path])
await server.text(/^ready/m)
const topic = ['--bootstrap-server', `${HOST}:${client}`, '--topic', 'orders']
runRelease(['topics', '--create', ...topic])
runRelease(['console-producer', ...topic], 'book\n')
await server.stop()

archive(directory, join(output, 'standalone-node.json.gz'))
