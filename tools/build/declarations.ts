import { execFileSync } from 'node:child_process'
import { copyFileSync, existsSync, globSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { DIST, ENTRY_POINTS, isExternal, ROOT } from './manifest.ts'

const TYPES = join(DIST, 'types')
const RELATIVE_IMPORT = /(?:from |import ?\(?)['"](\.[^'"]*)\.[jt]s['"]/g
const PACKAGE_IMPORT = /(?:from |import ?\(?)['"]([^.'"][^'"]*)['"]/g

/**
 * Writes the declarations, unless the build has them. They are CommonJS, which both module systems
 * can import, plus an ES module copy of each entry point. A class therefore has one type, however
 * it is imported.
 */
export function addDeclarations(): void {
  const marker = join(TYPES, 'package.json')
  if (existsSync(marker)) return
  const tsc = join(ROOT, 'node_modules/typescript/bin/tsc')
  execFileSync(process.execPath, [tsc, '-p', 'tsconfig.build.json'], {
    cwd: ROOT,
    stdio: 'inherit',
  })
  removeUnreachable()
  rejectBundledImports()
  for (const { path } of ENTRY_POINTS) {
    copyFileSync(join(TYPES, `${path}.d.ts`), join(TYPES, `${path}.d.mts`))
  }
  writeFileSync(marker, '{ "type": "commonjs" }\n')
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

/** A user has no declarations for a library that the package bundles. */
function rejectBundledImports(): void {
  for (const file of globSync('**/*.d.ts', { cwd: TYPES })) {
    const text = readFileSync(join(TYPES, file), 'utf8')

    for (const [, specifier = ''] of text.matchAll(PACKAGE_IMPORT)) {
      if (isExternal(specifier)) continue
      throw new Error(
        `The public types reach ${file}, which imports "${specifier}". Users do not have that ` +
          'package. Import the public name from its own file instead of an index.ts.',
      )
    }
  }
}
