import { existsSync } from 'node:fs'
import { SourceMap } from 'node:module'
import type { SourceMapPayload } from 'node:module'
import { dirname, resolve } from 'node:path'
import { fileURLToPath, pathToFileURL } from 'node:url'
import { getOrInsert } from '../../../src/base/get-or-insert.ts'
import type { SourceLine } from '../runtime.ts'
import { isDependency, readText } from './package-scope.ts'
import type { SourceEdits } from './source-edits.ts'

interface LoadedMap {
  readonly map: SourceMap
  readonly url: URL
  readonly sourceRoot: string
}

/** Maps positions in one of the user's scripts to its sources. */
export class SourceLocator {
  readonly #file: string
  readonly #edits: SourceEdits
  readonly #projectDirectory: string
  readonly #paths = new Map<string, string>()
  #map: LoadedMap | null | undefined

  constructor(file: string, edits: SourceEdits, projectDirectory: string) {
    this.#file = file
    this.#edits = edits
    this.#projectDirectory = projectDirectory
  }

  /** Returns null for a compiler's helper code, and for a dependency in a bundle. */
  locate(line: number, column: number): SourceLine | null {
    if (this.#map === undefined) this.#map = loadMap(this.#file, this.#edits.source)
    if (this.#map === null) return { file: this.#file, line }

    const { map, url, sourceRoot } = this.#map
    const entry = map.findEntry(line - 1, this.#edits.originalColumn(line - 1, column - 1))
    if (!('originalSource' in entry) || entry.generatedLine !== line - 1) return null
    if (typeof entry.originalSource !== 'string') return null

    const source = sourceRoot + entry.originalSource
    const file = getOrInsert(this.#paths, source, () => this.#resolveSource(source, url))
    return isDependency(file) ? null : { file, line: entry.originalLine + 1 }
  }

  #resolveSource(source: string, mapUrl: URL): string {
    if (source.startsWith('file:')) return fileURLToPath(source)

    // Bundlers write sources such as webpack://billing/./src/main.ts.
    const inProject = /^[\w-]+:\/\/(?:@[^/]*\/)?[^/]*\/(.*)/.exec(source)?.[1]
    return inProject === undefined
      ? resolve(fileURLToPath(new URL('.', mapUrl)), source)
      : (findUpwards(this.#projectDirectory, inProject) ??
          resolve(this.#projectDirectory, inProject))
  }
}

/** A build may have a package.json of its own, below the project that has the sources. */
function findUpwards(directory: string, path: string): string | null {
  if (existsSync(resolve(directory, path))) return resolve(directory, path)
  return dirname(directory) === directory ? null : findUpwards(dirname(directory), path)
}

function loadMap(file: string, source: string): LoadedMap | null {
  const reference = [...source.matchAll(/\/\/[#@] sourceMappingURL=([^\s'"`]+)\s*$/gm)].at(-1)?.[1]
  if (reference === undefined) return null

  try {
    const isInline = reference.startsWith('data:')
    const url = new URL(isInline ? '' : reference, pathToFileURL(file))
    const text = isInline ? decodeDataUrl(reference) : readText(fileURLToPath(url))
    const payload = JSON.parse(text) as SourceMapPayload
    const sourceRoot = payload.sourceRoot ? payload.sourceRoot.replace(/\/?$/, '/') : ''
    return { map: new SourceMap(payload), url, sourceRoot }
  } catch {
    // As in Node, a missing or invalid map leaves the positions of the script itself.
    return null
  }
}

function decodeDataUrl(url: string): string {
  const [type = '', data = ''] = url.split(/,(.*)/)
  return type.endsWith(';base64')
    ? Buffer.from(data, 'base64').toString()
    : decodeURIComponent(data)
}
