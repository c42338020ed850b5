import { readFileSync, writeFileSync } from 'node:fs'
import { join, posix } from 'node:path'
import { parseAst } from 'rolldown/parseAst'

// Node's compile cache stores an ES module before it runs, without its lazily compiled functions.
// A script can be cached after it has run. So a chunk becomes a script with one function, which
// returns its exports. Scripts get their imports from each other through src/real/code-cache.ts,
// which is faster than Node's module loader. A module in the chunk's place serves other importers.

export const CACHE_LOADER = 'src/real/code-cache'

/** Syntax that scripts lack. Each parameter is as long as its keyword, so node positions hold. */
const MODULE_SYNTAX = [
  { type: 'MetaProperty', keyword: 'import.meta', parameter: '$importMeta', value: 'import.meta' },
  { type: 'ImportExpression', keyword: 'import', parameter: '$impor', value: '(id) => import(id)' },
] as const
export const SCRIPT_ARGUMENTS: readonly string[] = MODULE_SYNTAX.map(({ value }) => value)

export interface AstNode {
  readonly type: string
  readonly start: number
  readonly end: number
  readonly name?: string
  readonly left?: AstNode
  readonly argument?: AstNode
}

type Statement = ReturnType<typeof parseAst>['body'][number]
type ImportDeclaration = Extract<Statement, { type: 'ImportDeclaration' }>

/** File names are relative to `dist` and have forward slashes. */
export interface Chunks {
  /** These and everything that they import become scripts. */
  readonly cached: readonly string[]
  /** The chunk with the code of `CACHE_LOADER`. */
  readonly loader: string
  /** Entry points. Those that only re-export from scripts get them without importing a module. */
  readonly entries: readonly string[]
}

interface Module {
  readonly file: string
  readonly text: string
  readonly body: readonly Statement[]
  readonly imports: readonly ImportDeclaration[]
  readonly exports: readonly { readonly local: string; readonly external: string }[]
}

/** Splits chunks in place. */
export function makeCacheable(dist: string, chunks: Chunks): void {
  const loader = readModule(dist, chunks.loader)
  // The bundler has renamed the exports of the loader's chunk.
  const renamed = loader.exports.map(({ local, external }) => `${external}:$loader.${local}`)
  const scripts = new Set(chunks.cached)
  for (const file of scripts) {
    const module = readModule(dist, file)
    const origins = module.imports.map((node) => {
      const { value } = node.source
      // On an old Node, importing a name that does not exist yet would hide the version check.
      if (value.startsWith('node:')) return `process.getBuiltinModule('${value}')`
      if (!value.startsWith('.')) {
        throw new Error(`${file} cannot be cached because it imports "${value}". Use lazyPackage`)
      }
      if (importedFile(file, node) === `${CACHE_LOADER}.js`) return '$loader'
      if (importedFile(file, node) === loader.file) return `{${renamed.join()}}`
      scripts.add(importedFile(file, node))
      return `$link('${value}')`
    })
    writeFileSync(join(dist, file.replace(/\.js$/, '.cjs')), linkedScript(module, origins))
    const names = module.exports.map(({ external }) => external)
    const lines = [
      importLoader(file, loader),
      `const { ${names.map((name) => `${name}: $${name}`).join(', ')} } = ${linkCall(posix.basename(file))}`,
      `export { ${names.map((name) => `$${name} as ${name}`).join(', ')} }`,
    ]
    writeFileSync(join(dist, file), `${lines.join('\n')}\n`)
  }
  for (const file of chunks.entries) linkEntry(dist, readModule(dist, file), scripts, loader)
}

function readModule(dist: string, file: string): Module {
  const text = readFileSync(join(dist, file), 'utf8')
  const { body } = parseAst(text)
  const imports = body.filter((node) => node.type === 'ImportDeclaration')
  const exports = body
    .flatMap((node) => (node.type === 'ExportNamedDeclaration' ? node.specifiers : []))
    .map(({ local, exported }) => ({ local: getName(local), external: getName(exported) }))
  return { file, text, body, imports, exports }
}

/** `origins` has an expression for the exports of each imported module. */
function linkedScript(module: Module, origins: readonly string[]): string {
  const { file, text, body, imports, exports } = module
  if (body.some((node) => node.type.startsWith('Export') && !isLinkage(node))) {
    throw new Error(`${file} cannot be cached because it has an export that is not a list of names`)
  }
  assertNeverAssigned(file, body, new Set(exports.map(({ local }) => local)))
  const names = imports.flatMap(({ specifiers }) => specifiers.map(({ local }) => local.name))
  const values = imports.flatMap(({ specifiers }, index) =>
    specifiers.map((each) =>
      each.type === 'ImportSpecifier' ? `$${index}.${getName(each.imported)}` : `$${index}`,
    ),
  )
  let code = text
  for (const { start, end } of body.filter(isLinkage).toReversed()) {
    code = code.slice(0, start) + code.slice(end)
  }
  const result = `{${exports.map(({ local, external }) => `${external}:${local}`).join()}}`
  const own = MODULE_SYNTAX.map(({ parameter }) => parameter)
  const links = origins.map((origin, index) => `const $${index}=${origin};`).join('')
  const call = `${functionSource(code, names, result)}(${[...own, ...values].join()})`
  return `'use strict';(function(${own.join()},$link,$loader){${links}return${call}})\n`
}

function linkEntry(
  dist: string,
  entry: Module,
  scripts: ReadonlySet<string>,
  loader: Module,
): void {
  const { file, text, body, imports } = entry
  const isLinked = (node: ImportDeclaration): boolean => scripts.has(importedFile(file, node))
  if (!body.every(isLinkage) || !imports.every(isLinked) || imports.length === 0) return
  const links = imports.map(({ source, specifiers }) => {
    const names = specifiers.map(
      (each) =>
        `${each.type === 'ImportSpecifier' ? getName(each.imported) : 'default'}: ${each.local.name}`,
    )
    return `const { ${names.join(', ')} } = ${linkCall(source.value)}`
  })
  const rest = text.slice(imports.at(-1)!.end)
  writeFileSync(join(dist, file), [importLoader(file, loader), ...links].join('\n') + rest)
}

function isLinkage(node: Statement): boolean {
  if (node.type !== 'ExportNamedDeclaration') return node.type === 'ImportDeclaration'
  return node.source === null && node.declaration === null
}

function importedFile(importer: string, { source }: ImportDeclaration): string {
  return posix.join(posix.dirname(importer), source.value)
}

function linkCall(specifier: string): string {
  return `linkChunk(new URL('${specifier}', import.meta.url).href)`
}

function importLoader(importer: string, { file, exports }: Module): string {
  const { external } = exports.find(({ local }) => local === 'linkChunk')!
  const path = posix.relative(posix.dirname(importer), file)
  return `import { ${external} as linkChunk } from './${path}'`
}

/** A script that evaluates to one function, which takes `SCRIPT_ARGUMENTS` and then the given names. */
export function scriptSource(code: string, names: readonly string[], result: string): string {
  return `'use strict';${functionSource(code, names, result)}\n`
}

/** The parentheses make V8 compile the function eagerly instead of parsing it twice. */
function functionSource(code: string, names: readonly string[], result: string): string {
  const parameters = [...MODULE_SYNTAX.map(({ parameter }) => parameter), ...names].join(',')
  const body = replaceModuleSyntax(code, parseAst(code).body).trimEnd()
  return `(function(${parameters}){${body}\nreturn ${result}})`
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
  names: ReadonlySet<string>,
): void {
  walk(body, ({ type, left, argument }) => {
    if (type !== 'AssignmentExpression' && type !== 'UpdateExpression') return
    const name = (left ?? argument)?.name
    if (name !== undefined && names.has(name)) {
      throw new Error(`${file} cannot be cached because it reassigns its export "${name}"`)
    }
  })
}

export function walk(value: unknown, visit: (node: AstNode) => void): void {
  if (typeof value !== 'object' || value === null) return
  if ('type' in value) visit(value as AstNode)
  for (const child of Object.values(value)) walk(child, visit)
}

function getName({ type, name }: AstNode): string {
  if (name === undefined) throw new Error(`Expected an identifier, found a ${type}`)
  return name
}
