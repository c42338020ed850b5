import { execFileSync } from 'node:child_process'
import { copyFileSync, globSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { DIST, ENTRY_POINTS, ROOT } from './manifest.ts'

const TYPES = join(DIST, 'types')
const RELATIVE_IMPORT = /(?:from |import ?\(?)['"](\.[^'"]*)\.[jt]s['"]/g

/**
 * Writes the declarations as CommonJS, which both module systems can import, plus an ES module copy
 * of each entry point. A class therefore has one type, however it is imported.
 */
export function writeDeclarations(): void {
  const tsc = join(ROOT, 'node_modules/typescript/bin/tsc')
  execFileSync(process.execPath, [tsc, '-p', 'tsconfig.build.json'], {
    cwd: ROOT,
    stdio: 'inherit',
  })
  removeUnreachable()
  writeFileSync(join(TYPES, 'package.json'), '{ "type": "commonjs" }\n')
  for (const { path } of ENTRY_POINTS) {
    copyFileSync(join(TYPES, `${path}.d.ts`), join(TYPES, `${path}.d.mts`))
  }
}

function removeUnreachable(): void {
  const reachable = new Set(ENTRY_POINTS.map(({ path }) => join(TYPES, `${path}.d.ts`)))
  // Iterating over a Set also visits the entries added along the way.
  for (const file of reachable) {
    for (const [, target] of readFileSync(file, 'utf8').matchAll(RELATIVE_IMPORT)) {
      reachable.add(join(dirname(file), `${target}.d.ts`))
    }
  }
  for (const file of globSync('**/*.d.ts', { cwd: TYPES })) {
    if (!reachable.has(join(TYPES, file))) rmSync(join(TYPES, file))
  }
}
