import { writeFileSync } from 'node:fs'
import { join, posix } from 'node:path'
import { build, type OutputChunk } from 'rolldown'
import { DIST, ENTRY_POINTS, ROOT } from './manifest.ts'

const LOADER = 'src/real/native-require'

/** Writes a `.cjs` file beside each entry point that re-exports the ES module. */
export async function writeCommonJsEntries(chunks: readonly OutputChunk[]): Promise<void> {
  await build({
    input: join(ROOT, `${LOADER}.ts`),
    platform: 'node',
    output: { file: join(DIST, `${LOADER}.cjs`), format: 'cjs' },
  })
  for (const { path } of ENTRY_POINTS.filter(({ hasCommonJs }) => hasCommonJs)) {
    const { exports } = chunks.find(({ name }) => name === path)!
    const lines = [
      "'use strict'",
      `const { requireNatively } = require('./${posix.relative(posix.dirname(path), LOADER)}.cjs')`,
      `const entry = requireNatively(__dirname + '/${posix.basename(path)}.js')`,
      "Object.defineProperty(exports, '__esModule', { value: true })",
      ...exports.map((name) => `exports.${name} = entry.${name}`),
    ]
    writeFileSync(join(DIST, `${path}.cjs`), `${lines.join('\n')}\n`)
  }
}
