// If a dynamically imported module shares its chunk with others, the bundler adds a facade: a file
// that only re-exports the module's names. Importing the chunk itself saves that file.
import type { OutputChunk } from 'rolldown'
import type { Chunk, Specifier } from './chunk.ts'

interface Facade {
  /** The chunk that has the code. */
  readonly target: string
  readonly specifiers: readonly Specifier[]
}

/** Redirects each `import()` of a facade, and removes the facades from `chunks`. */
export function removeFacades(chunks: Map<string, Chunk>, bundled: readonly OutputChunk[]): void {
  const imported = new Set(bundled.flatMap(({ imports }) => imports))
  const facades = new Map<string, Facade>()
  for (const { fileName, isEntry, moduleIds } of bundled) {
    if (isEntry || moduleIds.length > 0 || imported.has(fileName)) continue

    const facade = readFacade(chunks.get(fileName)!)
    if (facade === undefined) continue

    facades.set(fileName, facade)
    chunks.delete(fileName)
  }

  for (const chunk of chunks.values()) {
    for (const call of chunk.importCalls) {
      const facade = facades.get(call.file)
      if (facade === undefined) continue

      const source = JSON.stringify(chunk.specifierOf(facade.target))
      const names = facade.specifiers.map(({ local, external }) => `${local}: chunk.${external}`)
      chunk.text.update(
        call.start,
        call.end,
        `${source}).then((chunk) => ({ ${names.join(', ')} }))`,
      )
      call.file = facade.target
    }
  }
}

/** Returns undefined unless the chunk is a single `export { ... } from` statement. */
function readFacade(chunk: Chunk): Facade | undefined {
  const [first] = chunk.reexports
  if (first === undefined || chunk.imports.length > 0) return undefined
  if (first.specifiers.some(({ external }) => external === '*')) return undefined
  if (chunk.body.statements.length > 1) return undefined

  return { target: chunk.resolve(first.source), specifiers: first.specifiers }
}
