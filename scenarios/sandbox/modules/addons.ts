// Decides how a native addon is simulated. An addon that is not listed here ends the run.
import { createRequire } from 'node:module'
import type { ProcessContext } from '../process/context.ts'
import type { PackageScope } from './package-scope.ts'

type Exports = Readonly<Record<string, unknown>>
type Method = (...args: unknown[]) => unknown

export interface Addon {
  /** The real exports, which the host has loaded. */
  readonly exports: Exports
  /** The member of `FileSystem.modulesFor` that keeps the addon to the service's copy of the files. */
  readonly adapter: string | null
}

/** Checksums and codecs. The result of each synchronous call depends only on its arguments. */
const PURE_ADDONS =
  /^(@node-rs\/(crc32|xxhash)|(@napi-rs\/)?snappy|(@antoniomuso\/)?lz4-napi|msgpackr-extract)(-(linux|darwin|win32)-[\w-]+)?$/
/** A package's loader selects its binary, and may start a child process to identify the C library. */
const LOADER = /[\\/](?:node-)?index\.c?js$/

/** The addons that use files, by package, with the file at which the host takes over. */
const FILE_ADDONS = new Map([
  ['better-sqlite3', /better_sqlite3\.node$|[\\/]prebuilds[\\/][\w-]+\.node$/],
  ['fs-native-extensions', LOADER],
  ['lmdb', LOADER],
])

/** Returns null if the file is an ordinary module, or an addon that cannot be simulated. */
export function loadAddon(path: string, scope: PackageScope | null): Addon | null {
  const name = scope?.name ?? ''
  const isPure = PURE_ADDONS.test(name) && (LOADER.test(path) || path.endsWith('.node'))
  if (!isPure && !FILE_ADDONS.get(name)?.test(path)) return null

  return { exports: createRequire(path)(path) as Exports, adapter: isPure ? null : name }
}

/** A process's version of an addon, in which nothing runs on the thread pool. */
export function adaptAddon(
  { exports, adapter }: Addon,
  path: string,
  host: Pick<ProcessContext, 'builtin' | 'escape'>,
): unknown {
  if (adapter !== null) return (host.builtin(adapter) as Method)(exports)

  const copy = { ...exports }
  for (const name of Object.keys(exports)) {
    const synchronous = exports[`${name}Sync`] as Method | undefined
    if (synchronous !== undefined) copy[name] = async (...args: unknown[]) => synchronous(...args)
    else if (!/Sync$|^(crc32c?|xxh\d+|extractStrings)$/i.test(name)) {
      copy[name] = function () {
        host.escape(`a native addon (${name} of ${path})`)
      }
    }
  }
  return copy
}
