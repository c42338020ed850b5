import { mkdtempSync, rmSync } from 'node:fs'
import { createRequire } from 'node:module'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { bundledLicenses } from '../../../tools/build/bundled-licenses.ts'
import { findPackages } from '../../../tools/build/bundled-packages.ts'
import { manifest } from '../../../tools/build/manifest.ts'
import {
  readSbom,
  rejectDevelopmentTools,
  toComponent,
  writeSbom,
} from '../../../tools/build/sbom.ts'

const { resolve } = createRequire(import.meta.url)
const packagesOf = (...names: string[]) => findPackages(names.map((name) => resolve(name)))

it('lists each version of a library once, under its name on npm', () => {
  const directory = mkdtempSync(join(tmpdir(), 'kafkette-sbom-'))
  onTestFinished(() => rmSync(directory, { recursive: true }))
  const found = packagesOf('events3', '@fastify/cors', import.meta.filename).map(toComponent)

  writeSbom(directory, [...found, ...found, toComponent({ name: 'events', version: '1.0.0' })])

  const { devDependencies } = manifest
  expect(readSbom(directory)).toMatchObject([
    {
      purl: `pkg:npm/%40fastify/cors@${devDependencies['@fastify/cors']}`,
      licenses: [{ expression: 'MIT' }],
    },
    { purl: 'pkg:npm/events@1.0.0' },
    { purl: devDependencies['events3']!.replace('npm:', 'pkg:npm/') },
  ])
})

it('rejects a development tool, but not a listed library or its dependencies', () => {
  expect(() => rejectDevelopmentTools(packagesOf('fastify', 'avvio'))).not.toThrow()
  expect(() => rejectDevelopmentTools(packagesOf('fast-check'))).toThrow('tool fast-check')
})

it('has the licenses of the jq release that jq-wasm contains', () => {
  const notices = bundledLicenses([resolve('jq-wasm')])

  const [, version] = manifest.devDependencies['jq-wasm']!.split('-jq-')
  expect(notices).toContain(`\njq ${version} (`)
  for (const holder of ['Stephen Dolan', 'K.Kosako', 'International Business Machines', 'Lucent'])
    expect(notices).toContain(holder)
  expect(bundledLicenses([resolve('fastify')])).not.toContain('Stephen Dolan')
})
