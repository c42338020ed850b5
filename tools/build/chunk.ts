// A chunk of the bundler's output. It is parsed once. The passes share its syntax tree, and record
// their edits by position in the bundler's code, from which the source maps follow.
import MagicString from 'magic-string'
import { posix } from 'node:path'
import { parseSync, type ParseResult } from 'rolldown/utils'
import { escapeNonAscii } from './ascii.ts'
import type { SyntaxNode } from './syntax-tree.ts'

/** By file name, which is relative to `dist` and has forward slashes. */
export type Chunks = ReadonlyMap<string, Chunk>

export interface Specifier {
  readonly local: string
  /** The name in the other module, or `*` for its namespace. */
  readonly external: string
}

export interface Import {
  readonly source: string
  readonly specifiers: readonly Specifier[]
}

/** An `import()` of another chunk. The range covers its argument and the closing parenthesis. */
interface ImportCall {
  file: string
  readonly start: number
  readonly end: number
}

export interface ChunkStatement {
  readonly node: SyntaxNode
  /** The start of the white space and comments before the node. */
  readonly from: number
}

/** A file in `dist`, whose text is an edited copy of a chunk's. */
export interface OutputFile {
  readonly file: string
  readonly chunk: Chunk
  readonly text: MagicString
}

/** A module without its imports. */
interface Body {
  /** Generated lines before the statements. */
  header: string[]
  statements: readonly ChunkStatement[]
  /** Generated lines after the statements. */
  footer: string[]
  exports: readonly Specifier[]
}

/** A script cannot use `import.meta` and `import()`, so it receives them as parameters. */
export const IMPORT_META = '$importMeta'
const IMPORT_CALL = '$import'
export const SCRIPT_PARAMETERS: readonly string[] = [IMPORT_META, IMPORT_CALL]

export class Chunk {
  readonly file: string
  readonly text: MagicString
  imports: readonly Import[]
  /** The `export ... from` statements. Each `local` is the name that this chunk exports. */
  readonly reexports: readonly Import[]
  readonly importCalls: readonly ImportCall[]
  readonly #parsed: ParseResult
  #body: Body | undefined

  constructor(file: string, code: string) {
    this.file = file
    this.text = escapeNonAscii(new MagicString(code))

    this.#parsed = parseSync(file, code, { sourceType: 'module', preserveParens: false })
    const [error] = this.#parsed.errors
    if (error !== undefined) throw new Error(`Cannot parse ${file}: ${error.message}`)

    this.imports = this.#parsed.module.staticImports.map(({ moduleRequest, entries }) => ({
      source: moduleRequest.value,
      specifiers: entries.map(({ localName, importName: { name, kind } }) => ({
        local: localName.value,
        external: name ?? (kind === 'Default' ? 'default' : '*'),
      })),
    }))

    this.reexports = readReexports(this.#parsed)
    this.importCalls = this.#parsed.module.dynamicImports.flatMap(({ moduleRequest, end }) => {
      const { start } = moduleRequest
      const source = /^"(\.[^"]+)"$/.exec(code.slice(start, moduleRequest.end))?.[1]
      return source === undefined ? [] : { file: this.resolve(source), start, end }
    })
  }

  /** Copying the syntax tree from the native parser is slow, and most chunks do not need it. */
  get body(): Body {
    this.#body ??= readBody(this.#parsed)
    return this.#body
  }

  /** The file that a relative specifier names. */
  resolve(specifier: string): string {
    return posix.join(posix.dirname(this.file), specifier)
  }

  /** The inverse of `resolve`. */
  specifierOf(file: string): string {
    return `./${posix.relative(posix.dirname(this.file), file)}`
  }

  printModule(): MagicString {
    if (this.#body === undefined) return this.text

    const { header, statements, footer, exports } = this.#body
    const hashbang = /^#!.*/.exec(this.text.original) ?? []
    const names = exports.map(({ local, external }) => `${local} as ${external}`)
    return keepOnly(this.text.clone(), statements)
      .prepend([...hashbang, ...this.imports.flatMap(printImport), ...header, ''].join('\n'))
      .append(['', ...footer, `export { ${names.join(', ')} };\n`].join('\n'))
  }

  /** Prints statements for the body of a function that takes `SCRIPT_PARAMETERS`. */
  printForScript(statements: readonly ChunkStatement[]): MagicString {
    const text = this.text.clone()
    const { importMetas, dynamicImports } = this.#parsed.module
    for (const { start, end } of importMetas) text.update(start, end, IMPORT_META)
    for (const { start } of dynamicImports) text.update(start, start + 'import'.length, IMPORT_CALL)

    return keepOnly(text, statements)
  }
}

/** The parentheses make V8 compile the function eagerly instead of parsing it twice. */
export function wrapInFunction(
  body: MagicString,
  parameters: Iterable<string>,
  results: Iterable<string>,
): MagicString {
  return body
    .prepend(`(function(${[...SCRIPT_PARAMETERS, ...parameters].join()}){`)
    .append(`\nreturn {${[...results].join()}}})`)
}

function readReexports({ module }: ParseResult): readonly Import[] {
  // The parser also lists an import statement if the module exports one of its names.
  const importStarts = new Set(module.staticImports.map(({ start }) => start))

  return module.staticExports.flatMap(({ start, entries }) => {
    const source = entries[0]?.moduleRequest?.value
    if (source === undefined || importStarts.has(start)) return []

    const specifiers = entries.map(({ exportName, importName }) => ({
      local: exportName.name ?? '*',
      external: importName.name ?? '*',
    }))
    return { source, specifiers }
  })
}

function readBody({ program }: ParseResult): Body {
  const statements: ChunkStatement[] = []
  const exports: Specifier[] = []
  let from = program.hashbang?.end ?? 0
  for (const node of program.body) {
    if (node.type === 'ExportNamedDeclaration' && !node.source && !node.declaration) {
      for (const { local, exported } of node.specifiers) {
        exports.push({ local: getName(local), external: getName(exported) })
      }
    } else if (node.type !== 'ImportDeclaration') {
      statements.push({ node: node as unknown as SyntaxNode, from })
    }
    from = node.end
  }
  return { header: [], statements, footer: [], exports }
}

function getName({ type, name }: { readonly type: string; readonly name?: string }): string {
  if (name === undefined) throw new Error(`Expected an identifier, found a ${type}`)
  return name
}

function printImport({ source, specifiers }: Import): readonly string[] {
  const all = specifiers.map(({ local, external }) => `${external} as ${local}`)
  const namespaces = all.filter((each) => each.startsWith('*'))
  const names = all.filter((each) => !each.startsWith('*'))
  return [...namespaces, `{ ${names.join(', ')} }`].map(
    (clause) => `import ${clause} from ${JSON.stringify(source)};`,
  )
}

function keepOnly(text: MagicString, statements: readonly ChunkStatement[]): MagicString {
  let end = 0
  for (const { from, node } of statements) {
    text.remove(end, from)
    end = node.end
  }
  return text.remove(end, text.original.length)
}
