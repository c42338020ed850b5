// Each test has its own cache directory, so that server-stop cannot find any other server.
import { readdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { findFreePort } from '../../../src/real/free-port.ts'
import { eventually } from '../../support/eventually.ts'
import { kafketteWith } from '../../support/process/cli-process.ts'
import { format, ServerFolder, type ServerFile } from '../../support/process/server-files.ts'

async function start(folder: ServerFolder, file: ServerFile) {
  await format(file)
  const server = kafketteWith({ XDG_CACHE_HOME: folder.path }, 'kafka-server-start.sh', file.path)
  await server.text(/^ready/m)
  return server
}

function stop(folder: ServerFolder, args: readonly string[] = [], signal = '') {
  const env = { XDG_CACHE_HOME: folder.path, SIGNAL: signal }
  return kafketteWith(env, 'kafka-server-stop.sh', ...args).end()
}

const NONE = { code: 1, stdout: '', stderr: 'No kafka server to stop\n' }

describe('kafkette server-stop', () => {
  it('stops the selected nodes, and brokers before controllers', async () => {
    using folder = new ServerFolder()
    const files: ServerFile[] = []
    for (const [index, role] of ['controller', 'broker', 'broker'].entries()) {
      const port = await findFreePort()
      files.push(
        folder.write(index + 1, port, {
          'process.roles': role,
          listeners: `${role === 'broker' ? 'PLAINTEXT' : 'CONTROLLER'}://127.0.0.1:${port}`,
          'controller.quorum.voters': `1@127.0.0.1:${files[0]?.port ?? port}`,
        }),
      )
    }
    await using controller = await start(folder, files[0]!)
    await using two = await start(folder, files[1]!)
    await using three = await start(folder, files[2]!)

    expect(await stop(folder, ['--process-role=broker,controller'])).toMatchObject(NONE)
    expect((await stop(folder, ['--node-id=3'])).stdout).toBe('stopped node 3 (broker)\n')
    expect(await stop(folder)).toMatchObject({
      code: 0,
      stdout: 'stopped node 2 (broker)\nstopped node 1 (controller)\n',
    })

    for (const server of [controller, two, three]) {
      const { code, stdout } = await server.end()
      expect(code).toBe(0)
      expect(stdout).toContain('stopping (server-stop)')
    }
    expect(readdirSync(join(folder.path, 'kafkette/servers'))).toEqual([])
  })

  it('stops a broker that is still looking for its controllers', async () => {
    using folder = new ServerFolder()
    const file = folder.write(1, 0, {
      'process.roles': 'broker',
      listeners: `PLAINTEXT://127.0.0.1:${await findFreePort()}`,
      'controller.quorum.bootstrap.servers': `127.0.0.1:${await findFreePort()}`,
    })
    await format(file)
    await using server = kafketteWith({ XDG_CACHE_HOME: folder.path }, 'server', file.path)

    await eventually(async () => expect((await stop(folder)).code).toBe(0))
    expect((await server.end()).code).toBe(0)
  })

  it('kills a node with SIGNAL=KILL, and then forgets it', async () => {
    using folder = new ServerFolder()
    await using server = await start(folder, (await folder.combined(1))[0]!)

    expect((await stop(folder, [], 'HUP')).stderr).toMatch(/^SIGNAL must be TERM, INT or KILL/)
    expect((await stop(folder, ['--process-role', 'controller,broker'], 'KILL')).code).toBe(0)
    expect((await server.end()).stdout).not.toContain('stopping')

    expect(await stop(folder)).toMatchObject(NONE)
    expect(readdirSync(join(folder.path, 'kafkette/servers'))).toEqual([])
  })

  it('does not keep a node from starting if the cache directory is unusable', async () => {
    using folder = new ServerFolder()
    writeFileSync(join(folder.path, 'kafkette'), '')
    await using server = await start(folder, (await folder.combined(1))[0]!)
    expect((await server.text(/server-stop will not find .*/, 'stderr'))[0]).toContain('XDG_CACHE')
  })
})
