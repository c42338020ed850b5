import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'

export interface LockFile {
  readonly packages: Readonly<Record<string, { readonly version: string }>>
}

export function readLockFile(root: string): LockFile {
  return JSON.parse(readFileSync(join(root, 'package-lock.json'), 'utf8')) as LockFile
}

/** The build bundles what is installed, but the audit reads the lock file, so they must agree. */
export function findOutdatedPackages(root: string): readonly string[] {
  return Object.entries(readLockFile(root).packages).flatMap(([path, { version: locked }]) => {
    const file = join(root, path, 'package.json')
    // The empty path is Kafkette itself. The addons of other platforms are not installed.
    if (path === '' || !existsSync(file)) return []

    const { version } = JSON.parse(readFileSync(file, 'utf8')) as { readonly version: string }
    return version === locked ? [] : `${path} is ${version} instead of ${locked}; run "npm ci"`
  })
}
