import { existsSync, readdirSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { argv, env } from 'node:process'
import { BUILT_PROGRAMS_VARIABLE } from '../../src/real/program-url.ts'
import { DIST, ROOT } from './manifest.ts'

const SOURCES = [
  'src',
  'broker',
  'platform',
  'connect',
  'connectors',
  'failures',
  'fixture',
  'containers',
  'dashboard',
  'scenarios',
  'teaching',
  'bench',
  'cli',
  'tools/build',
]
const SETTINGS = ['package.json', 'package-lock.json', 'tsconfig.base.json', 'tsconfig.build.json']
/** The build writes this file last. */
export const NOTICES: string = join(DIST, 'THIRD-PARTY-NOTICES.txt')

/** tools/build/plain-bundle.ts writes this file last. */
export const PLAIN_BUNDLE_STAMP: string = join(DIST, '.plain-bundle')

export const SOURCE_MAIN: string = join(ROOT, 'cli/main.ts')

/**
 * The CLI's entry point: the built one if no source is newer, or else the source. The build starts
 * several times faster, because Node has no modules to resolve and no types to strip.
 */
export function currentMain(): string {
  return isBuildCurrent() ? join(DIST, 'cli/main.js') : SOURCE_MAIN
}

/** Makes the processes that a test run starts load faster. Call it in the vitest config. */
export function speedUpProcesses(): void {
  env['NODE_COMPILE_CACHE'] ??= join(ROOT, 'node_modules/.cache/node-compile')
  // In watch mode, the build would become stale during the run.
  if (argv.includes('run') && isBuildCurrent()) useBuiltPrograms()
}

/** Makes the sources start their child processes from `dist`. */
export function useBuiltPrograms(): void {
  env[BUILT_PROGRAMS_VARIABLE] = '1'
}

/** Each kind of build writes one of these files last, so an interrupted build does not count. */
export function hasBundle(): boolean {
  return existsSync(PLAIN_BUNDLE_STAMP) || existsSync(NOTICES)
}

/** Whether `dist` is complete and newer than every source. */
export function isBuildCurrent(): boolean {
  return isNewerThanSources(NOTICES)
}

/** Also notices a deleted source, because that changes its folder. */
export function isNewerThanSources(output: string): boolean {
  const builtMs = statSync(output, { throwIfNoEntry: false })?.mtimeMs ?? 0
  const isOlder = (...path: string[]): boolean => statSync(join(ROOT, ...path)).mtimeMs < builtMs
  return (
    [...SETTINGS, ...SOURCES].every((path) => isOlder(path)) &&
    SOURCES.every((folder) =>
      readdirSync(join(ROOT, folder), { recursive: true, encoding: 'utf8' }).every((file) =>
        isOlder(folder, file),
      ),
    )
  )
}
