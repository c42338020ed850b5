// Source maps are written outside the package, and the built files do not refer to them.
import { decodedMappings, traceSegment, TraceMap } from '@jridgewell/trace-mapping'
import type MagicString from 'magic-string'
import { SourceMap, type SourceMapSegment } from 'magic-string'
import { dirname, join, posix, resolve } from 'node:path'
import type { OutputChunk, OutputOptions } from 'rolldown'
import { sourcePath, writeOutput } from './manifest.ts'

type Segment = Readonly<SourceMapSegment>

/** Writes the map of `dist/FILE` to `DIRECTORY/FILE.map`. */
export class SourceMapWriter {
  /** Make the bundler return maps whose sources are paths in the repository. */
  readonly outputOptions: OutputOptions = {
    sourcemap: 'hidden',
    sourcemapPathTransform: (source, map) => sourcePath(resolve(dirname(map), source)),
  }

  readonly #directory: string

  constructor(directory: string) {
    if (/^(dist(\/|$)|$)/.test(sourcePath(resolve(directory)))) {
      throw new Error(`--source-maps needs a directory outside the package, not "${directory}"`)
    }
    this.#directory = directory
  }

  /** `edits` has the JSON map of each step that led from the bundler's chunk to the file. */
  write(file: string, chunk: OutputChunk, edits: readonly string[] = []): void {
    // A chunk that only re-exports has no map.
    if (chunk.map === null) return

    const maps = [chunk.map.toString(), ...edits]
    const map = composeMaps(
      posix.basename(file),
      maps.map((each) => new TraceMap(each)),
    )
    writeOutput(join(this.#directory, `${file}.map`), map.toString())
  }
}

/** The map of a text's edits, as JSON. */
export function mapEdits(text: MagicString): string {
  return text.generateMap({ hires: 'boundary' }).toString()
}

/** The result of a bundler hook that has edited its code. */
export function toHookResult(
  text: MagicString,
  hasMap = true,
): { code: string; map: string | null } {
  return { code: text.toString(), map: hasMap ? mapEdits(text) : null }
}

/** Keeps only the sources that the file has code from, because a chunk may become many scripts. */
function composeMaps(file: string, steps: readonly TraceMap[]): SourceMap {
  const [last, ...earlier] = steps.toReversed()
  const indexes = new Map<number, number>()
  const mappings = decodedMappings(last!).map((line) => {
    const segments: SourceMapSegment[] = []
    let previous: Segment | null = null
    for (const segment of line) {
      const origin = trace(segment, earlier)
      if (origin === null || origin.length === 1 || origin === previous) continue

      if (!indexes.has(origin[1])) indexes.set(origin[1], indexes.size)
      segments.push([segment[0], indexes.get(origin[1])!, origin[2], origin[3]])
      previous = origin
    }
    return segments
  })

  const { sources, sourcesContent } = steps[0]!
  const used = [...indexes.keys()]
  return new SourceMap({
    file,
    sources: used.map((index) => sources[index]!),
    sourcesContent: used.map((index) => sourcesContent?.[index] ?? null),
    names: [],
    mappings,
  })
}

function trace(segment: Segment, maps: readonly TraceMap[]): Segment | null {
  let current: Segment | null = segment
  for (const map of maps) {
    if (current === null || current.length === 1) return null
    current = traceSegment(map, current[2], current[3])
  }
  return current
}
