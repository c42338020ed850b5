import { readFileSync } from 'node:fs'
import { expect, it } from 'vitest'
import { apiCoverage } from '../../../tools/api-coverage.ts'
import { apiRoutes } from '../../../tools/api-routes.ts'

it('documents every API from the handlers themselves', () => {
  const file = new URL('../../../docs/reference/api-coverage.md', import.meta.url)
  expect(readFileSync(file, 'utf8')).toBe(apiCoverage())
})

it('routes every API with the versions and listeners of its handler', () => {
  const file = new URL('../../../broker/api/index.ts', import.meta.url)
  expect(readFileSync(file, 'utf8')).toBe(apiRoutes())
})
