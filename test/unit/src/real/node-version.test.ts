import { expect, it } from 'vitest'
import { describeUnsupportedNode } from '../../../../src/real/node-version.ts'

it.each(['22.18.0', '23.8.0', '24.0.0', '26.1.0'])('accepts Node %s', (version) => {
  expect(describeUnsupportedNode(version)).toBeNull()
})

it.each([
  ['20.20.2', '22.18'],
  ['22.17.1', '22.18'],
  ['23.5.0', '23.8'],
])('rejects Node %s and requires %s', (version, required) => {
  expect(describeUnsupportedNode(version)).toBe(
    `Kafkette requires Node ${required} or newer, but this is Node ${version}.`,
  )
})
