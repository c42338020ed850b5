import { expect, it } from 'vitest'
import { ENTRY_POINTS, manifest } from '../../../tools/build/manifest.ts'

const RELEASED_SUBPATHS = [
  'connect',
  'connect/testing',
  'jest',
  'lesson',
  'node-test',
  'scenario',
  'streams',
  'streams/registry',
  'testcontainers',
  'vitest',
  'vitest/setup',
]

it('keeps every import path that a release has exported', () => {
  const specifiers = ['kafkette', ...RELEASED_SUBPATHS.map((subpath) => `kafkette/${subpath}`)]

  expect(ENTRY_POINTS.map(({ specifier }) => specifier)).toEqual(specifiers)
  expect(Object.keys(manifest.typesVersions['*'])).toEqual(RELEASED_SUBPATHS)
})
