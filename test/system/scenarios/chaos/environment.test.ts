import { expect, it, onTestFinished } from 'vitest'
import { RunEnvironment } from '../../../../scenarios/chaos/environment.ts'

it('looks for a registry while no Connect worker is running', async ({ signal }) => {
  const cluster = { brokers: 1, connect: { workers: 1 } }
  const environment = new RunEnvironment({ cluster, faults: [], expect: [] })
  onTestFinished(() => environment.stop((error) => expect.unreachable(String(error))))
  await environment.start(1, signal, () => undefined)

  await environment.cluster.connect.worker(1).kill()

  expect(environment.loadSchemas('orders', [])).toBeNull()
})
