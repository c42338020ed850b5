// Fails on purpose, after it has used the registry of a cluster in vitest's main process.
import './install-mock.mjs'
import { registrySerde } from 'kafkette/streams/registry'
import { expect, test } from 'vitest'

test('registers a schema', async () => {
  const url = process.env.SCHEMA_REGISTRY_URL
  const serde = registrySerde({ url, schema: '"string"', maxRetries: 0 })
  await serde.prepare({ topic: 'orders', isKey: false, isWriter: true })

  expect.fail(['schema', 'registered'].join(' '))
})
