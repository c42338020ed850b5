import { existsSync, readFileSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'
import { ConfigError } from '../../../src/base/errors.ts'

/** The fields of a package.json, and the directory that contains it. */
export interface PackageScope {
  readonly directory: string
  readonly name?: string
  readonly version?: string
  readonly type?: string
  readonly scripts?: Readonly<Record<string, string>>
}

/** Finds the nearest package.json. As in Node, the search ends at a node_modules directory. */
export function findPackage(
  directory: string,
  cache = new Map<string, PackageScope | null>(),
): PackageScope | null {
  const known = cache.get(directory)
  if (known !== undefined) return known
  if (basename(directory) === 'node_modules') return null

  const parent = dirname(directory)
  const scope = readPackage(directory) ?? (parent === directory ? null : findPackage(parent, cache))
  cache.set(directory, scope)
  return scope
}

function readPackage(directory: string): PackageScope | null {
  const file = join(directory, 'package.json')
  if (!existsSync(file)) return null

  try {
    return { ...(JSON.parse(readText(file)) as object), directory }
  } catch (error) {
    throw new ConfigError(`Cannot read ${file}: ${(error as Error).message}`)
  }
}

/** Reads a UTF-8 file without its byte order mark. */
export function readText(file: string): string {
  return readFileSync(file, 'utf8').replace(/^\uFEFF/, '')
}

export function isDependency(path: string): boolean {
  return /[\\/]node_modules[\\/]/.test(path)
}
