// Runs a scenario with an HTTP workload, a dependency proxy and an HTTP sink, and prints what the
// mock saw of them. The service has no mock.
import { assertScenario } from 'kafkette/scenario'

const { seen } = await import('./install-mock.mjs')

await assertScenario({
  cluster: { brokers: 1 },
  app: { command: [process.execPath, 'service.mjs'], env: { MOCK: '' } },
  workload: { url: 'http://127.0.0.1:{port}/orders' },
  dependencies: { API_URL: process.env.SERVICE_URL },
  faults: [{ fault: 'dependency', target: 'API_URL', effect: 'reset-after' }],
  expect: { sink: { http: 0 }, guarantee: 'at-least-once' },
})

console.log(`own traffic: [${[...new Set(seen)].join()}]`)
