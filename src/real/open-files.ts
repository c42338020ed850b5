import type { NodeFile } from './node-file.ts'

/** A node of the path tree. It follows renames and is detached when its path is removed. */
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
 * Open files by their current path. This is a tree because a broker may have tens of thousands of
 * open files, and frequently removes and renames files and directories.
 */
export class OpenFiles {
  readonly #root: OpenPlace = placeIn(null, '')

  /** Returns the node for a path, creating it if necessary. */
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

  /** Detaches a path and its descendants. Open handles stay valid. */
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

  /** Drops a node's file once it is closed. */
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

/** Detaches a node, and any ancestors that become empty. */
function detach(place: OpenPlace): void {
  const { above } = place
  if (above === null) return
  place.above = null
  above.below.delete(place.name)
  if (above.below.size === 0 && above.file === null) detach(above)
}
