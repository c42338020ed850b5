import {
  createServerDirectory,
  ExternalServer,
  PASSWORD,
} from '../../../fixture/launch/servers/external-server.ts'
import { findFreePort } from '../../../src/real/free-port.ts'

/** Needs the "redis-server" package. */
export async function startRedis() {
  const port = await findFreePort()
  const address = ['--bind', '127.0.0.1', '--port', String(port)]
  return await ExternalServer.start({
    name: 'Redis',
    port,
    directory: createServerDirectory('redis'),
    command: ['redis-server', ...address, '--save', '', '--requirepass', PASSWORD],
    isReady: ({ stdout }) => stdout.includes('Ready to accept connections'),
  })
}
