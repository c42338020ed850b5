import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { ROOT } from '../../tools/build/manifest.ts'

// Reading .gitignore instead of running git lets the tests run in a source archive and under Wine.
const IGNORED = ['.git', ...readFileSync(join(ROOT, '.gitignore'), 'utf8').split('\n')]
  .filter((line) => line !== '' && !line.startsWith('#'))
  .map(parseIgnoreRule)

const FILES = walk('').sort()

/**
 * The files that .gitignore does not exclude, with forward slashes. They are selected by git
 * pathspecs, which may use `*` and the prefix `:!` or `:(glob)`.
 */
export function listFiles(...pathspecs: string[]) {
  const included = pathspecs.filter((each) => !each.startsWith(':!')).map(parsePathspec)
  const excluded = pathspecs.filter((each) => each.startsWith(':!')).map(parsePathspec)

  return FILES.filter(
    (file) => (included.length === 0 || matchesAny(file, included)) && !matchesAny(file, excluded),
  )
}

function matchesAny(path: string, patterns: readonly RegExp[]) {
  return patterns.some((pattern) => pattern.test(path))
}

function parsePathspec(pathspec: string) {
  const wildcard = pathspec.startsWith(':(glob)') ? '[^/]*' : '.*'
  return new RegExp(`^${translate(pathspec.replace(/^:(!|\(glob\))/, ''), wildcard)}(/|$)`)
}

function parseIgnoreRule(rule: string) {
  const start = /\/./.test(rule) ? '^' : '(^|/)'
  return new RegExp(`${start}${translate(rule, '[^/]*')}$`)
}

function translate(glob: string, wildcard: string) {
  if (/[^\w.*/-]|\*\*/.test(glob)) {
    throw new Error(`Expected a pattern with only names, "/" and "*", but found "${glob}"`)
  }

  return glob
    .replaceAll(/^\/|\/$/g, '')
    .replaceAll('.', '\\.')
    .replaceAll('*', wildcard)
}

function walk(prefix: string): string[] {
  return readdirSync(join(ROOT, prefix), { withFileTypes: true }).flatMap((entry) => {
    const path = prefix + entry.name
    if (matchesAny(path, IGNORED)) return []

    return entry.isDirectory() ? walk(`${path}/`) : [path]
  })
}
