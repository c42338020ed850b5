import type { NodeFile } from './node-file.ts'

/** A place for one path. It moves with the directories above it, and is out of the tree once its name means something else. */
export interface OpenPlace {
  file: NodeFile | null
  readonly below: Map<string, OpenPlace>
  above: OpenPlace | null
  name: string
}

export interface OpenEntry {
  readonly file: NodeFile
  readonly parts: readonly string[]
}

/**
 * Open files by the parts of their path now. A tree: a broker has tens of thousands open, and removes and renames files
 * all the time.
 */
export class OpenFiles {
  readonly #root: OpenPlace = placeIn(null, '')

  /** The place of a path, made when it is missing. */
  at(parts: readonly string[]): OpenPlace {
    let place = this.#root
    for (const name of parts) {
      const known = place.below.get(name)
      const next = known ?? placeIn(place, name)
      if (known === undefined) place.below.set(name, next)
      place = next
    }
    return place
  }

  /** The open files at and under a path, each with its path relative to that one. */
  under(parts: readonly string[]): readonly OpenEntry[] {
    const place = this.#find(parts)
    return place === null ? [] : entriesOf(place, [])
  }

  /** The names at and under the path are gone; handles on those files stay good. */
  forget(parts: readonly string[]): void {
    const place = this.#find(parts)
    if (place !== null) detach(place)
  }

  move(from: readonly string[], to: readonly string[]): void {
    const place = this.#find(from)
    if (place !== null) detach(place)
    this.forget(to)
    const name = to.at(-1)
    if (place === null || name === undefined) return
    const above = this.at(to.slice(0, -1))
    place.above = above
    place.name = name
    above.below.set(name, place)
  }

  /** Forgets the file of a place when nobody holds it any more. */
  release(place: OpenPlace): void {
    if (place.file?.isHeld === true) return
    place.file = null
    if (place.below.size === 0) detach(place)
  }

  #find(parts: readonly string[]): OpenPlace | null {
    let place: OpenPlace | undefined = this.#root
    for (const name of parts) place = place?.below.get(name)
    return place ?? null
  }
}

function entriesOf({ file, below }: OpenPlace, parts: readonly string[]): readonly OpenEntry[] {
  if (file?.isHeld === true) return [{ file, parts }]
  return [...below].flatMap(([name, place]) => entriesOf(place, [...parts, name]))
}

function placeIn(above: OpenPlace | null, name: string): OpenPlace {
  return { file: null, below: new Map(), above, name }
}

/** Takes a place out, and the directories above it that hold nothing else. */
function detach(place: OpenPlace): void {
  const { above } = place
  if (above === null) return
  place.above = null
  above.below.delete(place.name)
  if (above.below.size === 0 && above.file === null) detach(above)
}
