import { existsSync, readFileSync } from 'node:fs'
import { dirname, join } from 'node:path'

export interface InstalledPackage {
  readonly folder: string
  readonly name: string
  readonly version: string
  /** An SPDX expression. */
  readonly license?: string | undefined
}

/** The packages in node_modules that these files belong to. */
export function findPackages(files: readonly string[]): readonly InstalledPackage[] {
  const folders = files
    .filter((file) => /[\\/]node_modules[\\/]/.test(file))
    .map((file) => packageFolder(dirname(file)))

  return [...new Set(folders)].map((folder) => {
    const text = readFileSync(join(folder, 'package.json'), 'utf8')
    const { name, version, license } = JSON.parse(text) as InstalledPackage
    return { folder, name, version, license }
  })
}

/** Skips the versionless package.json files that some packages have in subfolders. */
function packageFolder(folder: string): string {
  const file = join(folder, 'package.json')
  const isPackage = existsSync(file) && readFileSync(file, 'utf8').includes('"version"')
  return isPackage ? folder : packageFolder(dirname(folder))
}
