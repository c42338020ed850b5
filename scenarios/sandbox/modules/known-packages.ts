// Packages that the loader treats specially, to start a process faster.
import { hash } from 'node:crypto'
import { join } from 'node:path'
import { attempt } from '../../../src/base/attempt.ts'
import { CONTEXT } from './body-rewriter.ts'
import { readText, type PackageScope } from './package-scope.ts'

/** Loading these packages has no side effects, and their importers rarely use them. */
const DEFERRED_PACKAGES = new Set(['ajv', 'ajv-draft-04', 'avsc', 'mnemonist'])

const MIME_TYPES_VERSIONS = new Set(['2.1.35', '3.0.2'])

const PLATFORMATIC = '@platformatic/kafka'
/** Each of these files only defines the codec of one API version. */
const PLATFORMATIC_CODEC = /[\\/]dist[\\/]apis[\\/]\w+[\\/][\w-]+-v\d+\.js$/
/** The digest for version 2.12.1. */
const STATELESS_AJV_SETUP = '36fdac7b9e90b571fe85d2c49972ccf60d8079bd8e4da2da193f44a63c54bd68'

export function isDeferred(path: string, scope: PackageScope | null): boolean {
  if (scope?.name === PLATFORMATIC) return PLATFORMATIC_CODEC.test(path)
  return DEFERRED_PACKAGES.has(scope?.name ?? '')
}

/** Removes slow work from the loading of a package. Every line keeps its number. */
export function patchSource(path: string, scope: PackageScope | null, source: string): string {
  if (scope?.name === PLATFORMATIC && path.endsWith('options.js'))
    return deferValidators(source, scope)

  const isMimeTypes = scope?.name === 'mime-types' && MIME_TYPES_VERSIONS.has(scope.version ?? '')
  return isMimeTypes && path.endsWith('index.js') ? reuseMimeIndexes(source) : source
}

/**
 * mime-types, which express and axios load, spends about 8 ms on parsing and indexing its database. The
 * package only reads that database, so processes share it. Each gets a copy of the exported indexes.
 */
function reuseMimeIndexes(source: string): string {
  const patched = source
    .replace("require('mime-db')", (call) => `(${CONTEXT}.memo.get('db') ?? ${call})`)
    .replace(/^populateMaps\(/m, () => '$$copyMaps(')
  return `${patched}
    function $$copyMaps(extensions, types) {
      const { memo } = ${CONTEXT}
      if (!memo.has('db')) {
        populateMaps(extensions, types)
        memo.set('db', db).set('conflicts', JSON.stringify(exports._extensionConflicts))
        memo.set('extensions', Object.entries(extensions)).set('types', Object.entries(types))
      }
      for (const [type, list] of memo.get('extensions')) extensions[type] = list.slice()
      for (const [extension, type] of memo.get('types')) types[extension] = type
      if (memo.get('conflicts')) exports._extensionConflicts = JSON.parse(memo.get('conflicts'))
    }`
}

/**
 * While it loads, @platformatic/kafka compiles about 40 JSON schemas, which takes over 100 ms. Only a
 * client with `strict: true` uses any of them, so each is compiled at its first use instead.
 */
function deferValidators(source: string, scope: PackageScope): string {
  const declaration = /(?<=^export const \w+Validator = )ajv\.compile\(/gm
  return `${source.replaceAll(declaration, () => '$$compileLater(')}
    function $$compileLater(schema) {
      const cache = ${hasStatelessValidators(scope) ? `${CONTEXT}.memo` : 'new Map()'}
      let key
      return function validate(data) {
        key ??= JSON.stringify(schema)
        if (!cache.has(key)) cache.set(key, ajv.compile(schema))
        const isValid = cache.get(key)(data)
        validate.errors = cache.get(key).errors
        return isValid
      }
    }`
}

/** Processes may share validators if the Ajv options and custom keywords are the reviewed ones. */
function hasStatelessValidators({ directory }: PackageScope): boolean {
  const source = attempt(() => readText(join(directory, 'dist', 'utils.js')))
  const setup = source?.match(/^ajv\.[^]*?^\}\);|^.*new Ajv.*/gm) ?? []
  return hash('sha256', setup.join()) === STATELESS_AJV_SETUP
}
