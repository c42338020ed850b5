import type { KeyObject } from 'node:crypto'
import { findFreePort } from '../../src/real/free-port.ts'
import { createServerDirectory, ExternalServer, USER } from './external-server.ts'
import { installSnowflakeDriver, pythonProgram, serverFile } from './server-software.ts'

/** A Snowflake emulator for snowflake-sdk. USER logs in with the private half of `publicKey`. */
export async function startFakesnow(publicKey: KeyObject): Promise<ExternalServer> {
  await installSnowflakeDriver()
  const port = await findFreePort()
  const key = publicKey.export({ format: 'der', type: 'spki' }).toString('base64')
  const python = await pythonProgram('python')
  return await ExternalServer.start({
    name: 'fakesnow',
    port,
    directory: createServerDirectory('fakesnow'),
    command: [python, serverFile('fakesnow-server.py'), String(port), USER, key],
    isReady: ({ stdout }) => stdout.includes('fakesnow is ready'),
  })
}
