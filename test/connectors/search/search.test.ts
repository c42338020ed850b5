// Both connectors run against one OpenSearch node, because starting it takes most of the time.
import { env } from 'node:process'
import { afterAll, beforeAll, describe } from 'vitest'
import { documentCases } from './document-cases.ts'
import { errorCases } from './error-cases.ts'
import { recordedCases } from './recorded-cases.ts'
import { crashCases, transportCases } from './transport-cases.ts'
import { SearchSetup } from './search-setup.ts'

env['TZ'] = 'Pacific/Chatham'

const setup = new SearchSetup()
beforeAll(() => setup.start())
afterAll(() => setup.stop())

describe.concurrent('documents', () => {
  documentCases(setup)
})
describe.concurrent('bad records', () => {
  errorCases(setup)
})
describe.concurrent('requests', () => {
  transportCases(setup)
})
describe.concurrent("Confluent's recorded results", () => {
  recordedCases(setup)
})
describe('overload and crashes', () => {
  crashCases(setup)
})
