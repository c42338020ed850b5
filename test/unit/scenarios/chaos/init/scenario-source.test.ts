import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, afterEach, expect, it, vi } from 'vitest'
import type {
  InitOptions,
  ApplicationObservation,
} from '../../../../../scenarios/chaos/init/observation.ts'
import { generateScenario } from '../../../../../scenarios/chaos/init/scenario-source.ts'
import { loadGenerated } from './load-generated.ts'

const directory = mkdtempSync(join(tmpdir(), 'kafkette-source-'))
afterAll(() => rmSync(directory, { recursive: true }))
afterEach(() => vi.unstubAllEnvs())

const RELAY: ApplicationObservation = {
  input: 'orders',
  reads: ['orders'],
  writes: ['invoices'],
  topics: ['orders', 'invoices'],
  match: 'key',
  outputs: [{ topic: 'invoices', match: 'key' }],
  isTransactional: false,
  hasCommitted: true,
}
let count = 0

function generate(
  options: Partial<InitOptions>,
  seen: Partial<ApplicationObservation> = {},
  paths = {},
) {
  const file = join(directory, `${(count += 1)}.mjs`)
  const generated = generateScenario(
    { command: ['./app'], cluster: {}, ...options },
    { ...RELAY, ...seen },
    { file, ...paths },
  )
  return { ...generated, load: () => loadGenerated(file, generated.source) }
}

it('expects exactly-once delivery from a transactional application, and creates its other topics', async () => {
  const scenario = await generate({}, { isTransactional: true, topics: ['orders', 'rates'] }).load()
  expect(scenario.expect).toEqual({ output: 'invoices', guarantee: 'exactly-once' })
  expect(scenario.topics).toEqual({ rates: {} })
})

it('keeps observed text as text', async () => {
  const text = '"\'`${1}*/\n\u2028\\'
  const match = 'header:"`${1}\\'
  const outputs = [{ topic: 'invoices', match } as const]
  const scenario = await generate({ command: [text], env: { [text]: text } }, { outputs }).load()
  expect(scenario).toMatchObject({
    app: { command: [text], env: { [text]: text } },
    expect: { outputMatch: match },
  })
})

it('reads secrets from the environment', async () => {
  const { source, steps, load } = generate({
    command: ['./app', '--token', 'canary-1', '--login', 'ada/canary-3'],
    env: { DATABASE_URL: 'postgres://shop:canary-2@db/shop', MODE: 'fast' },
    cluster: {
      security: { users: { ada: 'canary-3' } },
      properties: { 'ssl.key.password': 'canary-4' },
    },
  })
  expect(source + steps.join()).not.toContain('canary')
  const names = steps.map((step) => /variable (\w+)/.exec(step)![1]!)
  for (const name of names) vi.stubEnv(name, `<${name}>`)
  expect(await load()).toMatchObject({
    cluster: { security: { users: { ada: '<ADA_PASSWORD>' } } },
    app: { env: { DATABASE_URL: '<DATABASE_URL>', MODE: 'fast' } },
  })
})

it('refers to the files of records and schemas', async () => {
  const paths = { records: join(directory, 'a #.jsonl'), valueSchema: join(directory, 'a.avsc') }
  writeFileSync(paths.records, '{"key":1,"value":2}')
  writeFileSync(paths.valueSchema, '"long"')
  const valueSchema = { schema: '"long"', schemaType: 'AVRO' } as const
  const { input } = await generate({ cluster: { registry: true }, valueSchema }, {}, paths).load()
  expect(input).toMatchObject({ topic: 'orders', records: [{ key: '1', value: 2 }], valueSchema })
})

it.each([
  ['sink', { writes: [], outputs: [] }],
  ['workload', { input: null, reads: [] }],
])('does not load until the %s is filled in', async (name, seen) => {
  const { steps, load } = generate({}, seen)
  expect(steps).toEqual([expect.stringContaining(`Fill in the ${name}`)])
  await expect(load()).rejects.toThrow(`Replace fillIn("${name}")`)
})
