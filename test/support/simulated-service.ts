// Small kafkajs services for the simulated search.
import { mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { onTestFinished } from 'vitest'
import type { SimulatedScenario, SimulationOptions } from '../../scenarios/chaos/index.ts'
import { simulate } from '../../scenarios/chaos/simulation/simulate.ts'
import { ROOT } from '../../tools/build/manifest.ts'

const LIBRARY = `import { Kafka } from 'kafkajs'
const { KAFKA_BOOTSTRAP_SERVERS, KAFKA_SASL_USERNAME: username, KAFKA_SASL_PASSWORD: password } = process.env
const sasl = username && { mechanism: 'scram-sha-256', username, password }
export const kafka = new Kafka({ brokers: KAFKA_BOOTSTRAP_SERVERS.split(','), sasl, logLevel: 0 })
export const producer = kafka.producer()
export const consumer = kafka.consumer({ groupId: 'billing' })
await producer.connect()
export const invoice = ({ key, value }) => ({ topic: 'invoices', messages: [{ key, value }] })
export async function consume(handle) {
  await consumer.subscribe({ topic: 'orders', fromBeginning: true })
  await consumer.run({ eachMessage: async ({ message, partition }) => handle(message, partition) })
}
export const exitOnCrash = () => consumer.on('consumer.crash', ({ payload }) => payload.restart || process.exit(1))`
export const IMPORTS = `import fs from 'node:fs'; import http from 'node:http'; import { kafka, producer, consumer, invoice, consume, exitOnCrash } from './library.mjs';`
export const RELAY = 'exitOnCrash(); await consume((order) => producer.send(invoice(order)))'

export function service(source: string, change: Partial<SimulatedScenario> = {}) {
  const cwd = mkdtempSync(join(tmpdir(), 'kafkette-simulation-'))
  onTestFinished(() => rmSync(cwd, { recursive: true }))
  symlinkSync(join(ROOT, 'node_modules'), join(cwd, 'node_modules'), 'junction')
  writeFileSync(join(cwd, 'library.mjs'), LIBRARY)
  writeFileSync(join(cwd, 'app.mjs'), IMPORTS + source)

  const run = async (options: SimulationOptions, more: Partial<SimulatedScenario> = {}) => {
    const scenario: SimulatedScenario = {
      app: { command: ['node', 'app.mjs'], cwd },
      input: 'orders',
      expect: { output: 'invoices', guarantee: 'at-least-once' },
      ...change,
      ...more,
    }
    const narrow = options.replay === undefined && {
      jobs: 1,
      pairs: 0,
      sample: 1,
      shrink: '5m' as const,
    }
    return (await simulate(scenario, { ...narrow, ...options })).runs[0]!
  }

  return { cwd, run }
}
