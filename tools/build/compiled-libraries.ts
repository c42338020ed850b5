// C libraries that an npm package contains as WebAssembly, without their license texts.
// `licenses/` has the unchanged COPYING file of each release.
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import type { InstalledPackage } from './bundled-packages.ts'

export interface CompiledLibrary {
  readonly name: string
  readonly version: string
  /** An SPDX expression. */
  readonly license: string
  readonly purl: string
}

/** jq's licenses include those of decNumber, dtoa and parts of Heimdal and NetBSD. */
const IN_JQ_WASM: readonly CompiledLibrary[] = [
  {
    name: 'jq',
    version: '1.8.2',
    license: 'MIT AND ICU AND dtoa AND BSD-2-Clause',
    purl: 'pkg:github/jqlang/jq@jq-1.8.2',
  },
  {
    name: 'oniguruma',
    version: '6.9.10',
    license: 'BSD-2-Clause',
    purl: 'pkg:github/kkos/oniguruma@v6.9.10',
  },
]

export function findCompiledLibraries(
  packages: readonly InstalledPackage[],
): readonly CompiledLibrary[] {
  return packages.some(({ name }) => name === 'jq-wasm') ? IN_JQ_WASM : []
}

export function readLicense({ name }: CompiledLibrary): string {
  return readFileSync(join(import.meta.dirname, 'licenses', `${name}.txt`), 'utf8').trim()
}
