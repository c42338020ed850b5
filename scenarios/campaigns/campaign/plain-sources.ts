import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { stripTypeScriptTypes } from 'node:module'
import { dirname, join, relative } from 'node:path'
import { fileURLToPath } from 'node:url'
import { removeTree } from '../../../src/real/remove-files.ts'

const ROOT = fileURLToPath(new URL('../../..', import.meta.url))
const FOLDERS = [
  'src',
  'broker',
  'connect',
  'failures/faults',
  'failures/history',
  'dashboard/model',
  'dashboard/frames',
  'scenarios/simulator',
  'scenarios/sandbox',
  'scenarios/campaigns',
] as const
/** Inside node_modules, so that the copies can resolve packages. */
const PLACE = join(ROOT, 'node_modules', '.cache', 'kafkette-sim')
const TYPESCRIPT_IMPORT = /((?:from|import)\s*\(?\s*['"]\.[^'"]*)\.ts(['"])/g

/** The sources as JavaScript, in a folder of this process. */
export interface PlainSources extends Disposable {
  /** Returns the path of a source file's copy. */
  pathOf(file: string): string
}

/**
 * Copies all sources without types. Node's type stripping needs WebAssembly, which `--jitless`
 * disables.
 */
export function plainSources(): PlainSources {
  const folder = join(PLACE, String(process.pid))
  for (const top of FOLDERS) {
    for (const name of readdirSync(join(ROOT, top), { recursive: true, encoding: 'utf8' })) {
      if (name.endsWith('.ts')) copyPlain(join(top, name), folder)
    }
  }
  // The copies select their platform code through the same `imports`.
  const { imports } = JSON.parse(readFileSync(join(ROOT, 'package.json'), 'utf8')) as {
    readonly imports: object
  }
  const manifest = JSON.stringify({ type: 'module', imports })
  writeFileSync(join(folder, 'package.json'), manifest.replaceAll('.ts"', '.js"'))
  return {
    pathOf: (file) => join(folder, plainName(relative(ROOT, file))),
    [Symbol.dispose]: () => removeTree(folder),
  }
}

function copyPlain(file: string, folder: string): void {
  const source = stripTypeScriptTypes(readFileSync(join(ROOT, file), 'utf8'))
  const target = join(folder, plainName(file))
  mkdirSync(dirname(target), { recursive: true })
  writeFileSync(target, source.replaceAll(TYPESCRIPT_IMPORT, '$1.js$2'))
}

function plainName(file: string): string {
  return file.replace(/\.ts$/, '.js')
}
