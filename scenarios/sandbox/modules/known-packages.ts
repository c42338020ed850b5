// Packages that the loader treats specially, to support their addons or to start a process faster.
import { createRequire } from 'node:module'
import type { PackageScope } from './package-scope.ts'

type Exports = Readonly<Record<string, unknown>>
type Method = (...args: unknown[]) => unknown

/** Checksums and codecs. The result of each synchronous call depends only on its arguments. */
const PURE_ADDONS =
  /^(@node-rs\/(crc32|xxhash)|(@napi-rs\/)?snappy|(@antoniomuso\/)?lz4-napi)(-(linux|darwin|win32)-[\w-]+)?$/

/** Loading these CommonJS packages has no side effects, and their importers rarely use them. */
const DEFERRED_PACKAGES = new Set(['ajv', 'ajv-draft-04', 'avsc', 'mnemonist'])

export function isDeferred(scope: PackageScope | null): boolean {
  return DEFERRED_PACKAGES.has(scope?.name ?? '')
}

/**
 * The host loads a pure addon, together with the generated `index.js` that selects its binary, because
 * that script may start a child process to identify the C library.
 */
export function loadPureAddon(path: string, scope: PackageScope | null): Exports | null {
  const isPure = PURE_ADDONS.test(scope?.name ?? '') && /([\\/]index\.js|\.node)$/.test(path)
  return isPure ? (createRequire(path)(path) as Exports) : null
}

/** A process's copy of a pure addon, in which nothing runs on the thread pool. */
export function copyAddon(addon: Exports, escape: (name: string) => never): Exports {
  const copy = { ...addon }
  for (const name of Object.keys(addon)) {
    const synchronous = addon[`${name}Sync`] as Method | undefined
    if (synchronous !== undefined) copy[name] = async (...args: unknown[]) => synchronous(...args)
    else if (!/Sync$|^(crc32c?|xxh\d+|(De)?compressor)$/i.test(name)) {
      copy[name] = function () {
        escape(name)
      }
    }
  }
  return copy
}

const COMPILE_LATER = `
function $$compileLater(schema) {
  let compiled
  return function validate(data) {
    compiled ??= ajv.compile(schema)
    const isValid = compiled(data)
    validate.errors = compiled.errors
    return isValid
  }
}`

/**
 * While it loads, @platformatic/kafka compiles about 40 JSON schemas, which takes over 100 ms. Only a
 * client with `strict: true` uses any of them, so each is compiled at its first use instead.
 */
export function patchSource(path: string, scope: PackageScope | null, source: string): string {
  if (scope?.name !== '@platformatic/kafka' || !path.endsWith('options.js')) return source

  const declaration = /(?<=^export const \w+Validator = )ajv\.compile\(/gm
  return source.replaceAll(declaration, () => '$$compileLater(') + COMPILE_LATER
}
