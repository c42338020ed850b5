import { once } from 'node:events'
import { connect } from 'node:net'
import { connect as connectTls } from 'node:tls'
import { describe, expect, it, onTestFinished } from 'vitest'
import { startCluster, type Cluster } from '../../../fixture/index.ts'
import { sendBytes } from '../../support/client/raw-client.ts'

async function start(options: Parameters<typeof startCluster>[0] = {}): Promise<Cluster> {
  const cluster = await startCluster(options)
  onTestFinished(() => cluster.stop())
  return cluster
}

async function expectReason(cluster: Cluster, reason: string): Promise<void> {
  await expect
    .poll(() => JSON.stringify(cluster.events({ kind: 'connection.refused' })), { timeout: 10_000 })
    .toContain(reason)
}

describe('a rejected connection', () => {
  it.each([
    ['an HTTP request', Buffer.from('GET / HTTP/1.1\r\n\r\n')],
    ['invalid frame size -1', Buffer.from('ffffffff', 'hex')],
    ['32767', Buffer.from('0000000a7fff0000000000010000', 'hex')],
  ])('is closed without a reset, and the event mentions %s', async (reason, bytes) => {
    const cluster = await start()
    const { host, port } = cluster.broker(1)
    const socket = connect(port, host).resume()
    socket.write(bytes)
    expect(await once(socket, 'close')).toEqual([false])
    await expectReason(cluster, reason)
  })

  it('names a TLS handshake on a plaintext listener', async () => {
    const cluster = await start()
    const { host, port } = cluster.broker(1)
    await expect(once(connectTls(port, host), 'secureConnect')).rejects.toThrow(
      'before secure TLS connection',
    )
    await expectReason(cluster, 'TLS handshake on a plaintext listener')
  })

  it('names a plaintext client on a TLS listener', async () => {
    const cluster = await start({ security: { tls: true } })
    await sendBytes(cluster.broker(1), Buffer.from('0000000a00120000000000010000', 'hex'))
    await expectReason(cluster, 'the client is not using TLS')
    await expectReason(cluster, '"client":"127.0.0.1:')
  })
})
