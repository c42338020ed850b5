// Moves optional features out of the bundler's chunks. Each feature of a chunk becomes a script with
// one function, which takes the chunk's top-level names that it uses and returns those that others
// use. The chunk gets a loader, and every use of such a name becomes `loader().name`.
import MagicString from 'magic-string'
import { posix } from 'node:path'
import {
  IMPORT_META,
  SCRIPT_PARAMETERS,
  wrapInFunction,
  type Chunk,
  type Chunks,
  type OutputFile,
  type Specifier,
  type ChunkStatement,
} from './chunk.ts'
import { declaredNames, freeReferences, type Reference } from './free-references.ts'
import type { SyntaxNode } from './syntax-tree.ts'

/** The optional feature that a source file belongs to, if any. */
export type FeatureOf = (sourcePath: string) => string | undefined

/** The part of one feature that is in one chunk. */
interface Script {
  readonly feature: string
  readonly chunk: Chunk
  readonly loader: string
  readonly parameters: Set<string>
  readonly results: Set<string>
}

interface OptionalName {
  readonly script: Script
  /** The name in the script, which an importing chunk may know by another. */
  readonly name: string
}

interface PlacedStatement extends ChunkStatement {
  readonly sourcePath: string
  /** Undefined if the statement stays in its chunk. */
  readonly script: Script | undefined
}

/** The division of a chunk into scripts and the statements that stay. */
interface Split {
  readonly chunk: Chunk
  readonly statements: readonly PlacedStatement[]
  readonly scripts: readonly Script[]
  /** By local name: the chunk's own, and later those that it imports. */
  readonly optional: Map<string, OptionalName>
}

/** By file, and then by exported name. */
type OptionalExports = ReadonlyMap<string, ReadonlyMap<string, OptionalName | undefined>>

export const MARKER = '$sourceFile'
const LIST = 'tools/build/optional-code.ts'

/**
 * Turns the bundler's comment before each source file into a statement. Its last pass would drop
 * the comment, and would inline a constant from one file into another.
 */
export function markSourceFiles(code: string, sourcePaths: ReadonlySet<string>): MagicString {
  const marked = new MagicString(code).replaceAll(/^\/\/ (.+)$/gm, (comment, path: string) =>
    sourcePaths.has(path) ? `${MARKER}(${JSON.stringify(path)});` : comment,
  )
  if (!marked.hasChanged())
    throw new Error('Expected a comment before each source file in the chunk')
  return marked
}

export function isMarker(text: MagicString, { start }: SyntaxNode): boolean {
  return text.original.startsWith(`${MARKER}(`, start)
}

/**
 * Splits the chunks that have marked files, and returns the scripts. The chunk of each script must
 * then be made cacheable, which gives it the means to load scripts.
 */
export function splitOptionalCode(chunks: Chunks, featureOf: FeatureOf): readonly OutputFile[] {
  const marked = [...chunks.values()].filter(({ text }) => text.original.includes(`${MARKER}(`))
  const hosts = marked.map((chunk, id) => planSplit(chunk, featureOf, id))
  const exported = findOptionalExports(hosts)
  const importers = [...chunks.values()]
    .filter((chunk) => !marked.includes(chunk) && importsOptionalName(chunk, exported))
    .map((chunk, id) => planSplit(chunk, featureOf, hosts.length + id))

  // Rewriting a chunk collects the names that it needs from the scripts of other chunks.
  for (const split of [...hosts, ...importers]) {
    rewriteImports(split, exported)
    rewriteReferences(split)
    rewriteExports(split)
  }

  return hosts.flatMap(extractScripts)
}

function planSplit(chunk: Chunk, featureOf: FeatureOf, id: number): Split {
  const statements: PlacedStatement[] = []
  const scripts = new Map<string, Script>()
  const optional = new Map<string, OptionalName>()
  let sourcePath = ''
  let current: Script | undefined
  for (const { node, from } of chunk.body.statements) {
    const text = chunk.text.original.slice(node.start, node.end)
    if (isMarker(chunk.text, node)) {
      sourcePath = JSON.parse(text.slice(MARKER.length + 1, text.lastIndexOf(')'))) as string
      const feature = featureOf(sourcePath)
      current =
        feature === undefined ? undefined : (scripts.get(feature) ?? newScript(feature, chunk, id))
      if (current !== undefined) scripts.set(current.feature, current)
      continue
    }

    // `import()` reads a module's namespace from the chunk. Its getters load the script.
    const script = /^var \S+ = .{0,20}__exportAll\(/.test(text) ? undefined : current
    statements.push({ node, from, sourcePath, script })
    if (script === undefined) continue
    for (const name of declaredNames(node)) optional.set(name, { script, name })
  }
  return { chunk, statements, scripts: [...scripts.values()], optional }
}

function newScript(feature: string, chunk: Chunk, chunkId: number): Script {
  const loader = `$${feature.replaceAll('-', '_')}${chunkId}`
  return { feature, chunk, loader, parameters: new Set(), results: new Set() }
}

function findOptionalExports(hosts: readonly Split[]): OptionalExports {
  return new Map(
    hosts.map(({ chunk, optional }) => [
      chunk.file,
      new Map(chunk.body.exports.map(({ local, external }) => [external, optional.get(local)])),
    ]),
  )
}

function importsOptionalName(chunk: Chunk, exported: OptionalExports): boolean {
  return chunk.imports.some(({ source, specifiers }) => {
    const names = exported.get(chunk.resolve(source))
    return specifiers.some(({ external }) => names?.get(external) !== undefined)
  })
}

/** Imports loaders instead of optional names. */
function rewriteImports({ chunk, optional }: Split, exported: OptionalExports): void {
  chunk.imports = chunk.imports.map(({ source, specifiers }) => {
    const names = exported.get(chunk.resolve(source))
    const kept: Specifier[] = []
    const scripts = new Set<Script>()
    for (const specifier of specifiers) {
      const target = names?.get(specifier.external)
      if (target === undefined) {
        kept.push(specifier)
      } else {
        optional.set(specifier.local, target)
        scripts.add(target.script)
      }
    }
    return { source, specifiers: [...kept, ...[...scripts].map(loaderSpecifier)] }
  })
}

/** Exports loaders instead of the chunk's optional names. A re-export has to load its script. */
function rewriteExports({ chunk, optional, scripts }: Split): void {
  const exports = scripts.map(loaderSpecifier)
  const reads = new Set<string>()
  for (const { local, external } of chunk.body.exports) {
    const target = optional.get(local)
    if (target?.script.chunk === chunk) {
      // The bundler shortens the names that only its own import statements use.
      if (external !== local.replace(/\$\d+$/, '')) continue
      throw new Error(`"${local}" is read with import(), so its file cannot be in ${LIST}`)
    }
    if (target !== undefined) reads.add(`const ${local} = ${read(target)};`)
    exports.push({ local, external })
  }

  chunk.body.footer.push(...reads)
  chunk.body.exports = exports
}

function loaderSpecifier({ loader }: Script): Specifier {
  return { local: loader, external: loader }
}

/** Reads optional names through their loaders, and collects the parameters of the scripts. */
function rewriteReferences({ chunk, statements, optional }: Split): void {
  const topLevel = new Set([
    ...optional.keys(),
    ...chunk.imports.flatMap(({ specifiers }) => specifiers.map(({ local }) => local)),
    ...statements.flatMap(({ node }) => declaredNames(node)),
  ])
  const references = statements.map(({ node }) => freeReferences(node))
  const assigned = new Set(references.flat().flatMap((each) => (each.isAssigned ? each.name : [])))

  for (const [index, statement] of statements.entries()) {
    for (const reference of references[index]!) {
      const { name, start, end, isShorthand } = reference
      const target = optional.get(name)
      if (!topLevel.has(name) || target?.script === statement.script) continue

      assertCanCross(statement, reference, target?.script, chunk, assigned)
      statement.script?.parameters.add(target?.script.loader ?? name)
      if (target === undefined) continue

      // The parentheses keep `new Name()` from constructing the loader.
      chunk.text.update(start, end, `${isShorthand ? `${name}: ` : ''}(${read(target)})`)
    }
  }
}

function read({ script, name }: OptionalName): string {
  script.results.add(name)
  return `${script.loader}().${name}`
}

function assertCanCross(
  { script, sourcePath }: PlacedStatement,
  { name, isImmediate }: Reference,
  target: Script | undefined,
  chunk: Chunk,
  assigned: ReadonlySet<string>,
): void {
  if (assigned.has(name)) {
    throw new Error(
      `${sourcePath} uses "${name}", which is reassigned, across the boundary of an optional feature. Read it through a function, or change ${LIST}`,
    )
  }
  if (script === undefined && isImmediate && target?.chunk === chunk) {
    throw new Error(
      `${sourcePath} reads "${name}" of the optional feature "${target.feature}" during import. Read it inside a function, or change ${LIST}`,
    )
  }
}

/** Replaces the chunk's optional statements with loaders, and its markers with comments. */
function extractScripts({ chunk, statements, scripts }: Split): readonly OutputFile[] {
  let previousPath = ''
  for (const { node, sourcePath } of statements) {
    if (sourcePath !== previousPath) chunk.text.appendLeft(node.start, `// ${sourcePath}\n`)
    previousPath = sourcePath
  }

  chunk.body.statements = statements.filter(({ script }) => script === undefined)
  if (scripts.length > 0)
    chunk.body.header.push(printScriptLoader(chunk), ...scripts.map(printLoader))

  return scripts.map((script) => {
    const body = chunk.printForScript(statements.filter((each) => each.script === script))
    const text = wrapInFunction(body, script.parameters, script.results)
    return { file: scriptFile(script), chunk, text: text.prepend("'use strict';").append('\n') }
  })
}

function printScriptLoader({ file }: Chunk): string {
  const url = `${IMPORT_META}.url`
  const root = `${posix.relative(posix.dirname(file), '.')}/../`
  return `const $script = (file) => $loader.loadChunk(new URL(file, ${url}), new URL("${root}", ${url}));`
}

function printLoader(script: Script): string {
  const file = JSON.stringify(posix.basename(scriptFile(script)))
  const values = [...SCRIPT_PARAMETERS, ...script.parameters].join(', ')
  const loaded = `${script.loader}Exports`
  return `let ${loaded};\nconst ${script.loader} = () => ${loaded} ??= $script(${file})(${values});`
}

/** The chunk's name has a hash of all its code, so a chunk never loads another build's script. */
function scriptFile({ chunk, feature }: Script): string {
  return chunk.file.replace(/\.js$/, `.${feature}.cjs`)
}
