import { readFileSync, writeFileSync } from 'node:fs'
import { dirname, join, posix } from 'node:path'
import { parseAst } from 'rolldown/parseAst'

// Node's compile cache stores an ES module before it runs, without its lazily compiled functions.
// A script can be cached after it has run. So a chunk is split into a script with one function, and
// a module that passes the imports to that function and exports its results.

export const CACHE_LOADER = 'src/real/code-cache'

/** Syntax that scripts lack. Each parameter is as long as its keyword, so node positions hold. */
const MODULE_SYNTAX = [
  { type: 'MetaProperty', keyword: 'import.meta', parameter: '$importMeta', value: 'import.meta' },
  { type: 'ImportExpression', keyword: 'import', parameter: '$impor', value: '(id) => import(id)' },
] as const
export const SCRIPT_ARGUMENTS: readonly string[] = MODULE_SYNTAX.map(({ value }) => value)

interface AstNode {
  readonly type: string
  readonly start: number
  readonly end: number
  readonly name?: string
  readonly left?: AstNode
  readonly argument?: AstNode
}

type Statement = ReturnType<typeof parseAst>['body'][number]
type ImportDeclaration = Extract<Statement, { type: 'ImportDeclaration' }>

/** Splits a chunk in place. `file` is relative to `dist` and has forward slashes. */
export function makeCacheable(dist: string, file: string): void {
  const path = join(dist, file)
  const text = readFileSync(path, 'utf8')
  const { body } = parseAst(text)
  const imports = body.filter((node) => node.type === 'ImportDeclaration')
  const exports = body.filter((node) => node.type === 'ExportNamedDeclaration')
  const imported = imports.flatMap(({ specifiers }) => specifiers.map(({ local }) => local.name))
  const exported = exports.flatMap(({ specifiers }) =>
    specifiers.map(({ local }) => getName(local)),
  )
  const results = [...new Set(exported)].filter((name) => !imported.includes(name))
  assertNeverAssigned(file, body, results)

  const slice = ({ start, end }: AstNode): string => text.slice(start, end)
  const up = posix.relative(posix.dirname(file), '.')
  const script = `${posix.basename(file, '.js')}.cjs`
  const values = [...SCRIPT_ARGUMENTS, ...imported]
  const module = [
    `import { loadChunk } from '${up}/${CACHE_LOADER}.js'`,
    ...imports.map((node) =>
      node.source.value.startsWith('node:') ? getBuiltin(node) : slice(node),
    ),
    `const $url = (path) => new URL(path, import.meta.url)`,
    `const $chunk = loadChunk($url('${script}'), $url('${up}/../'))`,
    `const [${results.join(', ')}] = $chunk(${values.join(', ')})`,
    ...exports.map(slice),
  ]
  writeFileSync(path, `${module.join('\n')}\n`)

  let code = text
  for (const node of [...imports, ...exports].sort((a, b) => b.start - a.start)) {
    code = code.slice(0, node.start) + code.slice(node.end)
  }
  writeFileSync(join(dirname(path), script), scriptSource(code, imported, `[${results.join()}]`))
}

/** A script with one function, which takes `SCRIPT_ARGUMENTS` and then the given names. */
export function scriptSource(code: string, names: readonly string[], result: string): string {
  const parameters = [...MODULE_SYNTAX.map(({ parameter }) => parameter), ...names].join(',')
  // The file works as a script, which evaluates to the function, and as a CommonJS module. The
  // parentheses make V8 compile the function eagerly instead of parsing it twice.
  const head = `'use strict';(typeof module==='object'?module:{}).exports=(function(${parameters}){`
  return `${head}${replaceModuleSyntax(code, parseAst(code).body).trimEnd()}\nreturn ${result}})\n`
}

/**
 * Replaces the import of a built-in module. On an old Node, importing a name that does not exist
 * yet would raise a SyntaxError before the version check could run.
 */
function getBuiltin({ source, specifiers }: ImportDeclaration): string {
  return specifiers
    .map((specifier) => {
      const member = specifier.type === 'ImportSpecifier' ? `.${getName(specifier.imported)}` : ''
      return `const ${specifier.local.name} = process.getBuiltinModule('${source.value}')${member}`
    })
    .join('\n')
}

function replaceModuleSyntax(text: string, body: readonly Statement[]): string {
  let code = text
  walk(body, ({ type, start }) => {
    const syntax = MODULE_SYNTAX.find((candidate) => candidate.type === type)
    // `new.target` is a MetaProperty too.
    if (syntax === undefined || !text.startsWith(syntax.keyword, start)) return
    code = code.slice(0, start) + syntax.parameter + code.slice(start + syntax.keyword.length)
  })
  return code
}

/** Exports are returned once, so importers would not see a later assignment. */
function assertNeverAssigned(
  file: string,
  body: readonly Statement[],
  names: readonly string[],
): void {
  walk(body, ({ type, left, argument }) => {
    if (type !== 'AssignmentExpression' && type !== 'UpdateExpression') return
    const name = (left ?? argument)?.name
    if (name !== undefined && names.includes(name)) {
      throw new Error(`${file} cannot be cached because it reassigns its export "${name}"`)
    }
  })
}

function walk(value: unknown, visit: (node: AstNode) => void): void {
  if (typeof value !== 'object' || value === null) return
  if ('type' in value) visit(value as AstNode)
  for (const child of Object.values(value)) walk(child, visit)
}

function getName({ type, name }: AstNode): string {
  if (name === undefined) throw new Error(`Expected an identifier, found a ${type}`)
  return name
}
