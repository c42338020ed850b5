// Moves optional features out of the bundler's chunks. Each feature of a chunk becomes a script with
// one function, which takes the chunk's top-level names that it uses and returns those that others
// use. The chunk gets a loader, and every use of such a name becomes `loader().name`.
import { posix } from 'node:path'
import { parseAst } from 'rolldown/parseAst'
import { CACHE_LOADER, SCRIPT_ARGUMENTS, scriptSource } from './cacheable-chunk.ts'
import {
  declaredNames,
  freeReferences,
  type Reference,
  type SyntaxNode,
} from './free-references.ts'

/** Code by file name, which is relative to `dist` and has forward slashes. */
export type Files = ReadonlyMap<string, string>
/** The optional feature that a source file belongs to, if any. */
export type FeatureOf = (sourcePath: string) => string | undefined

/** The part of one feature that is in one chunk. */
interface Script {
  readonly feature: string
  readonly loader: string
  readonly statements: string[]
  readonly parameters: Set<string>
  readonly results: Set<string>
}

interface OptionalName {
  readonly script: Script
  /** The name in the script, which an importing chunk may know by another. */
  readonly name: string
}

interface Statement {
  readonly node: SyntaxNode
  readonly sourcePath: string
  /** Undefined if the statement stays in its chunk. */
  readonly script: Script | undefined
}

interface Chunk {
  readonly file: string
  readonly code: string
  readonly imports: readonly Import[]
  readonly exports: readonly Specifier[]
  readonly statements: readonly Statement[]
  readonly scripts: readonly Script[]
  /** By local name: the chunk's own, and later those that it imports. */
  readonly optional: Map<string, OptionalName>
}

interface Specifier {
  readonly local: string
  readonly external: string
}

interface Import {
  readonly node: SyntaxNode
  readonly source: string
  /** Null for a default or namespace import. */
  readonly specifiers: readonly Specifier[] | null
}

const MARKER = '$sourceFile'
const LIST = 'tools/build/optional-code.ts'

/**
 * Turns the bundler's comment before each source file into a statement. Its last pass would drop
 * the comment, and would inline a constant from one file into another.
 */
export function markSourceFiles(code: string, sourcePaths: ReadonlySet<string>): string {
  const marked = code.replaceAll(/^\/\/ (.+)$/gm, (comment, path: string) =>
    sourcePaths.has(path) ? `${MARKER}(${JSON.stringify(path)});` : comment,
  )
  if (marked === code) throw new Error('Expected a comment before each source file in the chunk')
  return marked
}

/** Returns the new scripts and the changed chunks. Only chunks with marked files are split. */
export function splitOptionalCode(files: Files, featureOf: FeatureOf): Files {
  const chunks = new Map<string, Chunk>()
  const parse = (file: string, code: string): void =>
    void chunks.set(file, parseChunk(file, code, featureOf, chunks.size))
  for (const [file, code] of files) if (code.includes(`${MARKER}(`)) parse(file, code)
  const hosts = [...chunks.keys()].map((file) => posix.basename(file))
  for (const [file, code] of files) {
    if (!chunks.has(file) && hosts.some((host) => code.includes(host))) parse(file, code)
  }
  // Rewriting a chunk collects the names that it needs from the scripts of other chunks.
  const bodies = [...chunks.values()].map((chunk) => ({
    chunk,
    body: [...rewriteImports(chunk, chunks), ...rewriteStatements(chunk), rewriteExports(chunk)],
  }))
  const output = new Map<string, string>()
  for (const { chunk, body } of bodies) {
    if (chunk.optional.size === 0 && !chunk.code.includes(MARKER)) continue
    const hashbang = /^#!.*/.exec(chunk.code) ?? []
    output.set(chunk.file, `${[...hashbang, ...loaders(chunk), ...body].join('\n')}\n`)
    for (const script of chunk.scripts) {
      const { statements, parameters, results } = script
      const source = scriptSource(
        statements.join('\n'),
        [...parameters],
        `{${[...results].join()}}`,
      )
      output.set(scriptFile(chunk, script), source)
    }
  }
  return output
}

function parseChunk(file: string, code: string, featureOf: FeatureOf, id: number): Chunk {
  const imports: Import[] = []
  const exports: Specifier[] = []
  const statements: Statement[] = []
  const scripts = new Map<string, Script>()
  const optional = new Map<string, OptionalName>()
  let sourcePath = ''
  let current: Script | undefined
  for (const node of parseAst(code).body as unknown as readonly SyntaxNode[]) {
    const text = code.slice(node.start, node.end)
    if (node.type === 'ImportDeclaration') {
      const { value } = node['source'] as { value: string }
      imports.push({ node, source: value, specifiers: specifiersOf(node, 'imported') })
    } else if (/^export \{[^}]*\};$/.test(text)) {
      exports.push(...(specifiersOf(node, 'exported') ?? []))
    } else if (text.startsWith(`${MARKER}(`)) {
      sourcePath = JSON.parse(text.slice(MARKER.length + 1, text.lastIndexOf(')'))) as string
      const feature = featureOf(sourcePath)
      current = feature === undefined ? undefined : (scripts.get(feature) ?? newScript(feature, id))
      if (current !== undefined) scripts.set(current.feature, current)
    } else {
      // `import()` reads a module's namespace from the chunk. Its getters load the script.
      const script = /^var \S+ = .{0,20}__exportAll\(/.test(text) ? undefined : current
      statements.push({ node, sourcePath, script })
      if (script === undefined) continue
      for (const name of declaredNames(node)) optional.set(name, { script, name })
    }
  }
  return { file, code, imports, exports, statements, scripts: [...scripts.values()], optional }
}

function newScript(feature: string, chunkId: number): Script {
  const loader = `$${feature.replaceAll('-', '_')}${chunkId}`
  return { feature, loader, statements: [], parameters: new Set(), results: new Set() }
}

function specifiersOf(node: SyntaxNode, external: 'imported' | 'exported'): Specifier[] | null {
  const all = node['specifiers'] as readonly Partial<Record<string, { name: string }>>[]
  if (all.some((specifier) => specifier[external] === undefined)) return null
  return all.map((each) => ({ local: each['local']!.name, external: each[external]!.name }))
}

/** Imports loaders instead of optional names. */
function rewriteImports(chunk: Chunk, chunks: ReadonlyMap<string, Chunk>): readonly string[] {
  return chunk.imports.map(({ node, source, specifiers }) => {
    const host = chunks.get(posix.join(posix.dirname(chunk.file), source))
    if (host === undefined || specifiers === null) return chunk.code.slice(node.start, node.end)
    const names = specifiers.map(({ local, external }) => {
      const exported = host.exports.find((each) => each.external === external)!
      const optional = host.optional.get(exported.local)
      if (optional === undefined || !host.scripts.includes(optional.script)) {
        return `${external} as ${local}`
      }
      chunk.optional.set(local, optional)
      return optional.script.loader
    })
    return `import { ${[...new Set(names)].join(', ')} } from ${JSON.stringify(source)};`
  })
}

/** Exports loaders instead of the chunk's optional names. A re-export has to load its script. */
function rewriteExports({ exports, optional, scripts }: Chunk): string {
  const lines: string[] = []
  const names = scripts.map(({ loader }) => loader)
  for (const { local, external } of exports) {
    const target = optional.get(local)
    if (target !== undefined && scripts.includes(target.script)) {
      // The bundler shortens the names that only its own import statements use.
      if (external !== local.replace(/\$\d+$/, '')) continue
      throw new Error(`"${local}" is read with import(), so its file cannot be in ${LIST}`)
    }
    if (target !== undefined) lines.push(`const ${local} = ${read(target)};`)
    names.push(`${local} as ${external}`)
  }
  return [...new Set(lines), `export { ${names.join(', ')} };`].join('\n')
}

/** Fills the chunk's scripts, and returns the statements that stay. */
function rewriteStatements(chunk: Chunk): readonly string[] {
  const staying: string[] = []
  const topLevel = new Set([
    ...chunk.imports.flatMap(({ node }) => importedNames(node)),
    ...chunk.statements.flatMap(({ node }) => declaredNames(node)),
  ])
  const isAffected = chunk.optional.size > 0
  const references = chunk.statements.map(({ node }) => (isAffected ? freeReferences(node) : []))
  const assigned = new Set(references.flat().flatMap((each) => (each.isAssigned ? each.name : [])))
  for (const [index, statement] of chunk.statements.entries()) {
    const { node, script, sourcePath } = statement
    let text = chunk.code.slice(node.start, node.end)
    for (const reference of references[index]!.toSorted((a, b) => b.start - a.start)) {
      const { name, start, end, isShorthand } = reference
      const target = chunk.optional.get(name)
      if (!topLevel.has(name) || target?.script === script) continue
      assertCanCross(chunk, statement, reference, assigned.has(name))
      script?.parameters.add(target?.script.loader ?? name)
      if (target === undefined) continue
      // The parentheses keep `new Name()` from constructing the loader.
      const value = `${isShorthand ? `${name}: ` : ''}(${read(target)})`
      text = text.slice(0, start - node.start) + value + text.slice(end - node.start)
    }
    const lines = script?.statements ?? staying
    const previous = chunk.statements[index - 1]?.sourcePath ?? ''
    lines.push(sourcePath === previous ? text : `// ${sourcePath}\n${text}`)
  }
  return staying
}

function importedNames(node: SyntaxNode): readonly string[] {
  return (node['specifiers'] as readonly { local: { name: string } }[]).map(
    ({ local }) => local.name,
  )
}

function read({ script, name }: OptionalName): string {
  script.results.add(name)
  return `${script.loader}().${name}`
}

function assertCanCross(
  chunk: Chunk,
  { script, sourcePath }: Statement,
  { name, isImmediate }: Reference,
  isAssigned: boolean,
): void {
  if (isAssigned) {
    throw new Error(
      `${sourcePath} uses "${name}", which is reassigned, across the boundary of an optional feature. Read it through a function, or change ${LIST}`,
    )
  }
  const target = chunk.optional.get(name)?.script
  if (
    script === undefined &&
    isImmediate &&
    target !== undefined &&
    chunk.scripts.includes(target)
  ) {
    throw new Error(
      `${sourcePath} reads "${name}" of the optional feature "${target.feature}" during import. Read it inside a function, or change ${LIST}`,
    )
  }
}

function loaders(chunk: Chunk): readonly string[] {
  if (chunk.scripts.length === 0) return []
  const up = posix.relative(posix.dirname(chunk.file), '.')
  return [
    `import { loadChunk as $loadChunk } from "${up}/${CACHE_LOADER}.js";`,
    `const $script = (file) => $loadChunk(new URL(file, import.meta.url), new URL("${up}/../", import.meta.url));`,
    ...chunk.scripts.map((script) => {
      const file = JSON.stringify(posix.basename(scriptFile(chunk, script)))
      const values = [...SCRIPT_ARGUMENTS, ...script.parameters].join(', ')
      const loaded = `${script.loader}Exports`
      return `let ${loaded};\nconst ${script.loader} = () => ${loaded} ??= $script(${file})(${values});`
    }),
  ]
}

/** The chunk's name has a hash of all its code, so a chunk never loads another build's script. */
function scriptFile({ file }: Chunk, { feature }: Script): string {
  return file.replace(/\.js$/, `.${feature}.cjs`)
}
