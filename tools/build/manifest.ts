import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { dirname, join, relative, sep } from 'node:path'
import { fileURLToPath } from 'node:url'

export const ROOT: string = fileURLToPath(new URL('../..', import.meta.url))
export const DIST: string = join(ROOT, 'dist')

/** A file's path in the repository, with forward slashes on every platform. */
export function sourcePath(file: string): string {
  return relative(ROOT, file).replaceAll(sep, '/')
}

/** Writes a file, and creates its directory if necessary. */
export function writeOutput(file: string, text: string): void {
  mkdirSync(dirname(file), { recursive: true })
  writeFileSync(file, text)
}

interface Target {
  readonly types: string
  readonly default: string
}

interface Manifest {
  readonly name: string
  readonly version: string
  readonly types: string
  readonly files: readonly string[]
  readonly typesVersions: { readonly '*': Readonly<Record<string, readonly string[]>> }
  readonly dependencies: Readonly<Record<string, string>>
  readonly devDependencies: Readonly<Record<string, string>>
  /** The devDependencies that the package bundles, by their names on npm. The rest are tools. */
  readonly bundledLibraries: readonly string[]
  readonly optionalDependencies: Readonly<Record<string, string>>
  readonly peerDependencies: Readonly<Record<string, string>>
  readonly imports: Readonly<Record<string, { readonly browser: string; readonly default: string }>>
  readonly exports: Readonly<
    Record<string, string | { readonly require?: Target; readonly default: Target }>
  >
}

export interface EntryPoint {
  /** The name that users import, such as `kafkette/vitest`. */
  readonly specifier: string
  /** The path without an extension, which is the same in the repository and in `dist`. */
  readonly path: string
  readonly hasCommonJs: boolean
}

export const manifest = JSON.parse(readFileSync(join(ROOT, 'package.json'), 'utf8')) as Manifest

const INSTALLED = Object.keys({ ...manifest.dependencies, ...manifest.peerDependencies })
/** Optional native addons, which the bundled koffi and msgpackr try to load. */
const OPTIONAL_ADDON = /^(@koromix\/|msgpackr-extract$)/

/** Whether the built package leaves an import to Node instead of bundling it. */
export function isExternal(specifier: string): boolean {
  return (
    specifier.startsWith('node:') ||
    OPTIONAL_ADDON.test(specifier) ||
    INSTALLED.some((name) => `${specifier}/`.startsWith(`${name}/`))
  )
}

export const ENTRY_POINTS: readonly EntryPoint[] = Object.entries(manifest.exports).flatMap(
  ([subpath, conditions]) =>
    typeof conditions === 'string'
      ? []
      : {
          specifier: `${manifest.name}${subpath.slice(1)}`,
          path: conditions.default.default.slice('./dist/'.length, -'.js'.length),
          hasCommonJs: conditions.require !== undefined,
        },
)
