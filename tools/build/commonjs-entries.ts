import { writeFileSync } from 'node:fs'
import { join, posix } from 'node:path'
import { build } from 'rolldown'
import { DIST, ENTRY_POINTS, ROOT } from './manifest.ts'

const LOADER = 'src/real/native-require'

/** Writes a `.cjs` file beside each entry point that re-exports the ES module. */
export async function writeCommonJsEntries(): Promise<void> {
  await build({
    input: join(ROOT, `${LOADER}.ts`),
    platform: 'node',
    output: { file: join(DIST, `${LOADER}.cjs`), format: 'cjs' },
  })
  for (const { path } of ENTRY_POINTS.filter(({ hasCommonJs }) => hasCommonJs)) {
    const lines = [
      "'use strict'",
      `const { requireNatively } = require('./${posix.relative(posix.dirname(path), LOADER)}.cjs')`,
      `module.exports = requireNatively(__dirname + '/${posix.basename(path)}.js')`,
    ]
    writeFileSync(join(DIST, `${path}.cjs`), `${lines.join('\n')}\n`)
  }
}
