// What Docker Compose and the libraries that start it need: volumes, and socat for published ports.
import { once } from 'node:events'
import { connect, createServer, type AddressInfo } from 'node:net'
import { expect, it, onTestFinished } from 'vitest'
import { kafkaOf } from '../../support/client/kafkajs.ts'
import { hostConfig, startDocker } from '../../support/compose/docker-client.ts'

const IMAGE = 'apache/kafka:4.0.0'
const TOPICS = '/opt/kafka/bin/kafka-topics.sh --bootstrap-server localhost:9092'

it("keeps a broker's topics in a named volume, until the volume is removed", async () => {
  const { run, exec, call } = await startDocker()
  const mount = hostConfig('', [], { Binds: ['data:/tmp/kraft-combined-logs'] })
  const inNewContainer = async (script: string) => {
    await run('kafka', IMAGE, {}, mount)
    const { output } = await exec('kafka', script)
    await call('POST /containers/kafka/stop')
    await call('DELETE /containers/kafka')
    return output.trim()
  }

  expect(await inNewContainer(`${TOPICS} --create --topic orders`)).toContain('Created')
  expect(await inNewContainer(`${TOPICS} --list`)).toBe('orders')

  expect(await call('DELETE /volumes/data')).toMatchObject({ status: 204 })
  expect(await inNewContainer(`${TOPICS} --list`)).toBe('')
})

it('forwards the ports of socat to other containers, and not to this machine', async () => {
  const { run, exec, call, portOf, printed } = await startDocker()
  let connections = 0
  const outside = createServer(() => (connections += 1)).listen(0, '127.0.0.1')
  onTestFinished(() => void outside.close())
  await once(outside, 'listening')

  const targets = [
    'kafka-1:9092',
    `host.docker.internal:${(outside.address() as AddressInfo).port}`,
  ]
  const script = targets
    .map((target, index) => `socat TCP-LISTEN:${2000 + index},fork,reuseaddr TCP:${target}`)
    .join(' & ')
  await call('POST /networks/create', { Name: 'shop' })
  await run('shop-kafka-1', IMAGE, {}, hostConfig('shop'))
  await run(
    'ambassador',
    'alpine/socat:1.7.4.3-r0',
    {},
    {
      Entrypoint: ['/bin/sh'],
      Cmd: ['-c', script],
      ...hostConfig('shop', [2000, 2001], { Links: ['shop-kafka-1:kafka-1'] }),
    },
  )

  const bootstrapServers = `localhost:${await portOf('ambassador', 2000)}`
  const admin = kafkaOf({ bootstrapServers }).admin()
  onTestFinished(() => admin.disconnect())
  await admin.connect()
  expect((await admin.describeCluster()).brokers).toHaveLength(1)
  expect(await exec('ambassador', 'grep -c :07D0 /proc/net/tcp')).toMatchObject({ output: '1\n' })

  expect(await exec('ambassador', 'nc -z kafka-1 9092')).toMatchObject({ exitCode: 0 })

  const socket = connect(await portOf('ambassador', 2001), '127.0.0.1')
  await new Promise((resolve) => socket.on('error', resolve).on('close', resolve).resume())
  expect(connections).toBe(0)
  expect(printed.at(-1)).toContain('socat can forward only to a container')
})

it('logs the topics that an image creates, but not again after a restart', async () => {
  const { run, logs, call } = await startDocker()
  const env = {
    KAFKA_ZOOKEEPER_CONNECT: 'localhost:2181',
    KAFKA_ADVERTISED_HOST_NAME: 'kafka',
    KAFKA_CREATE_TOPICS: 'orders:2:1',
  }
  const count = async (text: string) => (await logs('kafka')).split(text).length - 1
  await run('kafka', 'wurstmeister/kafka', env)
  await expect.poll(() => count('Created topic orders.')).toBe(1)
  expect(await count('Log loaded for partition orders-1 with initial high watermark 0')).toBe(1)

  await call('POST /containers/kafka/restart')
  await expect.poll(() => count('started (kafka.server.KafkaServer)')).toBe(2)
  expect([await count('Created topic'), await count('Log loaded')]).toEqual([1, 2])
})
