import { readFileSync } from 'node:fs'
import { expect, it } from 'vitest'
import { connectSettings } from '../../../../tools/connect-settings.ts'

it('the settings reference matches the definitions (run npm run generate to update it)', () => {
  const file = new URL('../../../../docs/reference/connect-settings.md', import.meta.url)
  expect(readFileSync(file, 'utf8')).toBe(connectSettings())
})
