// A consumer that exits with 0, as kafka-python's does after `consumer_timeout_ms`.
import { it } from 'vitest'
import { runScenario } from '../../scenarios/chaos/index.ts'

async function run(handler: string) {
  const code = `const kafka = new (require('kafkajs').Kafka)({ brokers: process.env.KAFKA_BOOTSTRAP_SERVERS.split(',') })
    const consumer = kafka.consumer({ groupId: 'job', maxWaitTimeInMs: 100 })
    const store = ({ value }) => fetch(process.env.SINK_URL, { method: 'POST', body: value })
    const finish = () => consumer.disconnect().then(() => process.exit(0))
    consumer.subscribe({ topics: ['orders'], fromBeginning: true }).then(() => consumer.run({ eachMessage: ${handler} }))`

  const { runs } = await runScenario(
    {
      cluster: { brokers: 1 },
      app: { command: [process.execPath, '-e', code] },
      input: 'orders',
      baseline: true,
      // Only a restarted process joins again, so the run cannot end before the first one has exited.
      faults: [{ fault: 'kill', target: 'app', after: 'JoinGroup', timeout: '60s' }],
      expect: { sink: { http: 0 }, guarantee: 'at-least-once' },
    },
    { shrink: 0 },
  )
  return runs[0]!
}

it.concurrent('is restarted without a fault if it has committed its records', async ({
  expect,
}) => {
  const { verdict, error, warnings } = await run(`({ message }) => {
    globalThis.timer ??= setTimeout(finish, 200)
    return store(message)
  }`)

  expect({ verdict, error }).toEqual({ verdict: 'pass', error: null })
  expect(warnings).toContainEqual(expect.stringContaining('restarts it after exit code 0'))
})

it.concurrent('is a setup error if it has failed on its first record', async ({ expect }) => {
  const { error } = await run('() => process.exit(0)')

  expect(error).toContain('exited with code 0 before the first fault')
})
