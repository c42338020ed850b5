// Installs npm packages that only one suite or benchmark needs, so that `npm ci` need not.
import { createHash } from 'node:crypto'
import { cpSync, existsSync, readFileSync, realpathSync, writeFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import { LaunchedProcess } from './process/launched-process.ts'

// npm rejects the lock file if its prefix contains a symbolic link.
export const NODE_MODULES: string = realpathSync(join(import.meta.dirname, '../node_modules'))

/** Returns the prefix for the package.json and package-lock.json in the directory `manifests`. */
export function npmPrefix(manifests: string): string {
  const lock = readFileSync(join(manifests, 'package-lock.json'))
  const hash = createHash('sha256').update(lock).digest('hex').slice(0, 12)
  return join(NODE_MODULES, '.cache', basename(manifests), hash)
}

/** Runs `npm ci` once for each version of the lock file, and returns the prefix. */
export async function installNpmPackages(manifests: string): Promise<string> {
  const prefix = npmPrefix(manifests)
  const marker = join(prefix, 'installed')
  if (existsSync(marker)) return prefix
  cpSync(manifests, prefix, { recursive: true })
  const flags = ['--ignore-scripts', '--no-audit', '--no-fund', '--prefer-offline']
  await using npm = new LaunchedProcess(['npm', 'ci', '--prefix', prefix, ...flags], {
    cwd: prefix,
  })
  await npm.succeeded()
  writeFileSync(marker, '')
  return prefix
}
