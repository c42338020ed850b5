import { once } from 'node:events'
import { createServer, type AddressInfo, type Socket } from 'node:net'
import { describe, expect, it, onTestFinished } from 'vitest'
import { AppProcess } from '../../../../scenarios/chaos/app/app-process.ts'
import { findSocketOwner } from '../../../../scenarios/chaos/app/socket-owner.ts'
import { override } from '../../../support/ports/windows-fs.ts'
import { hasIpv6Loopback } from '../../../support/platform.ts'

describe.skipIf(process.platform === 'win32')('findSocketOwner', () => {
  it.each([
    { host: '127.0.0.1', wrapper: '' },
    ...(hasIpv6Loopback() ? [{ host: '::1', wrapper: '' }] : []),
    ...(process.platform === 'linux' ? [{ host: '127.0.0.1', wrapper: 'setsid' }] : []),
  ])('finds the stopped group of a client: %j', async ({ host, wrapper }) => {
    const server = createServer().listen(0, host)
    await once(server, 'listening')
    const { port } = server.address() as AddressInfo
    const command = `${wrapper} bash -c 'read _ < /dev/tcp/${host}/${port}' & wait`
    await using other = new AppProcess({ command: ['sleep', '600'] }, {})
    await using owner = new AppProcess({ command }, {})
    const [socket] = (await once(server, 'connection')) as [Socket]
    onTestFinished(() => void socket.destroy())
    server.close()
    owner.kill('SIGSTOP')
    expect(await findSocketOwner(socket.remotePort!, [other.pid, owner.pid])).toBe(owner.pid)
    expect(await findSocketOwner(socket.remotePort!, [other.pid])).toBeNull()
    expect(await findSocketOwner(port, [owner.pid])).toBeNull()

    override(process, { platform: 'win32' })
    expect(await findSocketOwner(socket.remotePort!, [owner.pid])).toBeNull()
  })
})
