import { readdirSync } from 'node:fs'
import { beforeAll, describe, expect, it } from 'vitest'
import { UserProject } from './support/user-project.ts'
import { pinned } from './support/workspace.ts'

const CHAOS = 'npx kafkette chaos --simulate --input orders --output invoices --no-baseline'
const SEARCH = `${CHAOS} --pairs 0 --jobs 1 --sample 2 --shrink 0s`
/** Only a replay prints the service's output. This one has another trace, which the report says. */
const REPLAY = `${CHAOS} --replay 10199901+2/stop@15/0000000000000000`

const RELAY = `import { Kafka } from 'kafkajs'

export async function relay({ log = () => {}, stop = () => {} } = {}) {
  const kafka = new Kafka({ brokers: process.env.KAFKA_BOOTSTRAP_SERVERS.split(','), logLevel: 0 })
  const consumer = kafka.consumer({ groupId: 'billing' })
  const producer = kafka.producer()
  process.once('SIGTERM', () => consumer.disconnect().then(stop).finally(() => process.exit()))

  await producer.connect()
  await consumer.subscribe({ topics: ['orders'], fromBeginning: true })
  await consumer.run({
    async eachMessage({ topic, partition, message: { key, value, offset } }) {
      if (process.env.BUG) await consumer.commitOffsets([{ topic, partition, offset: String(+offset + 1) }])
      await log('billing ' + key)
      await producer.send({ topic: 'invoices', messages: [{ key, value }] })
    },
  })
}
`

const LOGGED = `import { setTimeout } from 'node:timers/promises'
import pino from 'pino'
import { relay } from './relay.mjs'

const file = { target: 'pino/file', options: { destination: 'app.log' } }
const logger = pino({ transport: { targets: [{ target: 'pino-pretty' }, file] } })
if (process.env.BROKEN) {
  logger.error('a setting is missing')
  process.exit(3)
}

async function log(text) {
  for (let count = 0; count < Number(process.env.LINES); count++) {
    logger.info(text)
    await setTimeout(1)
  }
}
await relay({ log, stop: () => logger.info('stopped') })
`

const TRACING = `import { register } from 'node:module'
import { getNodeAutoInstrumentations } from '@opentelemetry/auto-instrumentations-node'
import { NodeSDK } from '@opentelemetry/sdk-node'

register('@opentelemetry/instrumentation/hook.mjs', import.meta.url)
new NodeSDK({ instrumentations: [getNodeAutoInstrumentations()] }).start()
`

const TRACED = `import { trace } from '@opentelemetry/api'
import { relay } from './relay.mjs'

async function log(text) {
  await new Promise((resolve) => setTimeout(resolve, 1))
  console.log(text, 'in the span', trace.getActiveSpan()?.name)
}
await relay({ log })
`

let project: UserProject

beforeAll(async () => {
  project = await UserProject.install([
    ...pinned('kafkajs', 'pino'),
    'pino-pretty@13.2.0',
    '@opentelemetry/auto-instrumentations-node@0.81.2',
    '@opentelemetry/sdk-node@0.223.3',
  ])
  project.write('relay.mjs', RELAY)
  project.write('logged.mjs', LOGGED)
  project.write('tracing.mjs', TRACING)
  project.write('traced.mjs', TRACED)
  // Only `require` passes through require-in-the-middle.
  project.write('traced.cjs', `require('kafkajs'); import('./traced.mjs')`)
})

describe("pino's transports", () => {
  const search = `${SEARCH} --faults app-kill -- node logged.mjs`

  it('pass with a correct service, with one crash point for the lines of a log', async () => {
    const countPoints = async (lines: number) => {
      const output = await project.run(`LINES=${lines} ${search}`)
      expect(output).toContain('verdict: pass')
      return Number(/Crash points: (\d+)/.exec(output)?.[1])
    }

    expect(await countPoints(3)).toBe((await countPoints(0)) + 1)
    expect(readdirSync(project.path)).not.toContain('app.log')
  })

  it('do not hide the writes between which a record is lost', async () => {
    const output = await project.run(`BUG=1 LINES=2 ${search}`, 1)
    expect(output).toMatch(/killed after relay\.mjs:13\b.* committed .*, before relay\.mjs:15\b/)
    expect(output).not.toContain('app.log')
    expect(output).toContain('The replay was exact')
  })

  it('write the last lines before an exit', async () => {
    expect(await project.run(`LINES=1 ${REPLAY} -- node logged.mjs`)).toMatch(/INFO.*: stopped/)
    expect(await project.run(`BROKEN=1 ${search}`, 2)).toMatch(/ERROR.*: a setting is missing/)
  })
})

describe('OpenTelemetry', () => {
  const required = '--require @opentelemetry/auto-instrumentations-node/register traced.cjs'
  const imported = '--import ./tracing.mjs traced.mjs'
  /** The simulated network has no collector at this address, and the timeout allows no retry. */
  const settings =
    'OTEL_NODE_RESOURCE_DETECTORS=env OTEL_LOG_LEVEL=error OTEL_EXPORTER_OTLP_TIMEOUT=100 OTEL_EXPORTER_OTLP_ENDPOINT=http://127.0.0.1:1'

  it.each([
    [required, 'http/protobuf'],
    [imported, 'grpc'],
  ])('instruments kafkajs with %s, and fails to export over %s', async (flags, protocol) => {
    const output = await project.run(
      `${settings} OTEL_EXPORTER_OTLP_PROTOCOL=${protocol} ${REPLAY} -- node ${flags}`,
    )
    expect(output).toContain('billing 10199901 in the span process orders')
    expect(output).toContain('The simulation does not have a connection to 127.0.0.1:1')
    expect(output).toContain('verdict: pass')
  })

  it('can be disabled', async () => {
    const output = await project.run(
      `${settings} OTEL_SDK_DISABLED=true ${REPLAY} -- node ${imported}`,
    )
    expect(output).toContain('billing 10199901 in the span undefined')
    expect(output).toContain('verdict: pass')
  })

  it('leaves a bug to be found and replayed exactly', async () => {
    const output = await project.run(
      `${settings} BUG=1 ${SEARCH} --faults app-kill -- node ${required}`,
      1,
    )
    expect(output).toContain('Cause: commit-before-processing')
    expect(output).toContain('The replay was exact')
  })
})
