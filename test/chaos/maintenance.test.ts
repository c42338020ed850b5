// The complete rehearsal of `--faults maintenance`, in real time.
import { fileURLToPath } from 'node:url'
import { expect, it } from 'vitest'
import { MAINTENANCE_KINDS } from '../../scenarios/chaos/faults/fault-kinds.ts'
import { connectorFaults, connectorScenario, runScenario } from '../../scenarios/chaos/index.ts'
import type { MaintenanceKind } from '../../scenarios/chaos/index.ts'
import { rehearse, relay } from '../support/maintenance-relay.ts'

const STRING = 'org.apache.kafka.connect.storage.StringConverter'
const EVERY_KIND: MaintenanceKind[] = ['maintenance', 'replace-controller']
const NEEDS_SECURITY = ['rotate-certificates', 'rotate-password']
const WITHOUT_SECURITY = MAINTENANCE_KINDS.filter((kind) => !NEEDS_SECURITY.includes(kind)).sort()
const SECURE_RELAY = `import { readFileSync } from 'node:fs'
  import { Kafka } from 'kafkajs'
  const { env } = process
  const kafka = new Kafka({
    brokers: env.KAFKA_BOOTSTRAP_SERVERS.split(','),
    ssl: { ca: readFileSync(env.KAFKA_SSL_CA_LOCATION) },
    sasl: { mechanism: 'scram-sha-512', username: 'app', password: env.OWN_PASSWORD ?? env.KAFKA_SASL_PASSWORD },
  })
  const consumer = kafka.consumer({ groupId: 'billing', maxWaitTimeInMs: 100 })
  const producer = kafka.producer()
  consumer.on(consumer.events.CRASH, () => process.exit(1))
  await producer.connect()
  await consumer.subscribe({ topics: ['orders'], fromBeginning: true })
  await consumer.run({
    eachBatch: async ({ batch }) => {
      for (const { key, value } of batch.messages) await producer.send({ topic: 'invoices', messages: [{ key, value }] })
    },
  })`

const firedIn = ({ coverage = [] }: { coverage?: readonly { kind: string; fired: number }[] }) =>
  coverage.filter(({ fired }) => fired > 0).map(({ kind }) => kind)

function secured(env = {}) {
  const command = [process.execPath, '--input-type=module', '-e', SECURE_RELAY]
  const security = { tls: true, users: { app: 'secret' }, mechanisms: ['SCRAM-SHA-512'] } as const
  const cwd = fileURLToPath(new URL('.', import.meta.url))
  return { app: { command, cwd, env }, cluster: { security } }
}

it('a correct relay survives every operation', async () => {
  const run = await rehearse(EVERY_KIND, { app: relay({ 'client.rack': 'rack-1' }) })

  expect(run).toMatchObject({ verdict: 'pass', error: null })
  expect(firedIn(run)).toEqual(WITHOUT_SECURITY)
  expect(run.timeline).toContain('starts with release 3.9')
})

it('a relay that needs Kafka 4 is upgraded from a release that it supports', async () => {
  const run = await rehearse(['rolling-upgrade'], {
    app: relay({ 'group.protocol': 'consumer' }),
    timeout: '30s',
  })

  expect(run).toMatchObject({ verdict: 'pass', error: null })
  expect(run.timeline).toContain('did not work with Kafka 3.9')
  expect(firedIn(run)).toEqual(['rolling-upgrade'])
})

it('a command gets the rotated password, and fails if it has its own', async () => {
  const correct = await rehearse(['rotate-certificates', 'rotate-password'], secured())
  const fixed = await rehearse(['rotate-password'], {
    ...secured({ OWN_PASSWORD: 'secret' }),
    timeout: '15s',
  })

  expect(correct).toMatchObject({ verdict: 'pass', error: null })
  expect(firedIn(correct)).toEqual(NEEDS_SECURITY)
  expect(fixed.verdict).toBe('fail')
  expect(fixed.timeline).toContain('with the new password in KAFKA_SASL_PASSWORD')
})

it('a pipeline of connectors survives every operation', async () => {
  const scenario = await connectorScenario({
    connectors: [
      { name: 'lines', 'connector.class': 'FileStreamSource', topic: 'lines' },
      { name: 'copy', 'connector.class': 'FileStreamSink', topics: 'lines' },
    ],
    cluster: { connect: { properties: { 'key.converter': STRING, 'value.converter': STRING } } },
    faults: connectorFaults({ kinds: EVERY_KIND }),
  })
  const [run] = (await runScenario(scenario, { shrink: 0 })).runs

  expect(run).toMatchObject({ verdict: 'pass', error: null })
  expect(firedIn(run!)).toEqual(WITHOUT_SECURITY)
  expect(run?.checks[0]?.destroyed).toBeGreaterThan(0)
})
