import type { NodeFile } from './node-file.ts'

/** A node of the path tree. It follows renames and is detached when its path is removed. */
export interface PathNode {
  file: NodeFile | null
  readonly children: Map<string, PathNode>
  parent: PathNode | null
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
  readonly #root: PathNode = createNode(null, '')

  /** Returns the node for a path, creating it if necessary. */
  at(parts: readonly string[]): PathNode {
    let node = this.#root
    for (const name of parts) {
      const known = node.children.get(name)
      const next = known ?? createNode(node, name)
      if (known === undefined) node.children.set(name, next)
      node = next
    }
    return node
  }

  /** The open files at and under a path, each with its path relative to that one. */
  under(parts: readonly string[]): readonly OpenEntry[] {
    const node = this.#find(parts)
    return node === null ? [] : entriesOf(node, [])
  }

  /** Detaches a path and its descendants. Open handles stay valid. */
  forget(parts: readonly string[]): void {
    const node = this.#find(parts)
    if (node !== null) detach(node)
  }

  move(from: readonly string[], to: readonly string[]): void {
    const node = this.#find(from)
    if (node !== null) detach(node)
    this.forget(to)
    const name = to.at(-1)
    if (node === null || name === undefined) return
    const parent = this.at(to.slice(0, -1))
    node.parent = parent
    node.name = name
    parent.children.set(name, node)
  }

  /** Drops a node's file once it is closed. */
  release(node: PathNode): void {
    if (node.file?.isHeld === true) return
    node.file = null
    if (node.children.size === 0) detach(node)
  }

  #find(parts: readonly string[]): PathNode | null {
    let node: PathNode | undefined = this.#root
    for (const name of parts) node = node?.children.get(name)
    return node ?? null
  }
}

function entriesOf({ file, children }: PathNode, parts: readonly string[]): readonly OpenEntry[] {
  if (file?.isHeld === true) return [{ file, parts }]
  return [...children].flatMap(([name, node]) => entriesOf(node, [...parts, name]))
}

function createNode(parent: PathNode | null, name: string): PathNode {
  return { file: null, children: new Map(), parent, name }
}

/** Detaches a node, and any ancestors that become empty. */
function detach(node: PathNode): void {
  const { parent } = node
  if (parent === null) return
  node.parent = null
  parent.children.delete(node.name)
  if (parent.children.size === 0 && parent.file === null) detach(parent)
}
