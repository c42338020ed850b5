import { test } from 'node:test'
import { KafkaContainer } from 'kafkette/testcontainers'
import cases from './cases.cjs'

async function start() {
  const container = await new KafkaContainer('confluentinc/cp-kafka:7.9.0').start()
  const bootstrapServers = `localhost:${container.getMappedPort(9093)}`
  return { bootstrapServers, stop: () => container.stop() }
}

test('fails-stopped', () => cases.failOnOwnCluster(start, 'stopped'))

test('fails-running', async (t) => {
  const k = await start()
  t.after(() => k.stop())
  await cases.fail(k, 'running')
})
