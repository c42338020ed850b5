import { existsSync, readlinkSync, statSync } from 'node:fs'
import { join, posix } from 'node:path'
import { readLimitedText } from '../../src/real/input-file.ts'

const MAX_LINKS = 40

/** A path on this machine, or a file's content. An anonymous volume or an external secret has neither. */
export interface FileSource {
  readonly path?: string
  readonly content?: string | Buffer
  /** Set for a named volume, whose path is a temporary directory. */
  readonly volume?: string
}

/** The files that a container would get from bind mounts, configs, secrets and its Dockerfile. */
export class ContainerFiles {
  /** By container path. */
  readonly mounts: ReadonlyMap<string, FileSource>
  readonly workingDirectory: string

  constructor(mounts: ReadonlyMap<string, FileSource>, workingDirectory = '/') {
    this.mounts = mounts
    this.workingDirectory = posix.resolve('/', workingDirectory)
  }

  /** The names of its volumes. */
  get volumes(): string[] {
    return [...this.mounts.values()].flatMap(({ volume }) => volume ?? [])
  }

  /** The innermost mount that contains the path. */
  mountOf(containerPath: string): (FileSource & { readonly relativePath: string }) | null {
    const wanted = posix.resolve(this.workingDirectory, containerPath)
    for (let target = wanted; ; target = posix.dirname(target)) {
      const source = this.mounts.get(target)
      if (source !== undefined) return { ...source, relativePath: posix.relative(target, wanted) }
      if (target === '/') return null
    }
  }

  /** Returns null unless the path is an existing file or directory of a mount. */
  find(containerPath: string): FileSource | null {
    const { path, content, relativePath = '' } = this.mountOf(containerPath) ?? {}
    if (content !== undefined) return relativePath === '' ? { content } : null
    if (path === undefined) return null

    const onHost = join(path, relativePath)
    return existsSync(onHost) ? { path: onHost } : null
  }

  /** Follows symbolic links inside the container, as Docker does. Returns null for a cycle. */
  realPath(containerPath: string, depth = 0): string | null {
    if (depth > MAX_LINKS) return null

    const names = posix.resolve(this.workingDirectory, containerPath).split('/')
    let parent = '/'
    for (const [index, name] of names.entries()) {
      const link = this.#readLink(parent, name)
      if (link !== null)
        return this.realPath(posix.resolve(parent, link, ...names.slice(index + 1)), depth + 1)
      parent = posix.join(parent, name)
    }
    return parent
  }

  /** Returns null if there is no such file. Throws `ConfigError` if it cannot be read. */
  read(containerPath: string): string | null {
    const { path, content } = this.find(containerPath) ?? {}
    if (path === undefined) return content?.toString() ?? null

    const stats = statSync(path)
    if (!stats.isFile()) return null
    // A file in /proc has no size, and reading it may block.
    return stats.size === 0 ? '' : readLimitedText(path)
  }

  #readLink(parent: string, name: string): string | null {
    const directory = this.find(parent)?.path
    if (directory === undefined || this.mounts.has(posix.join(parent, name))) return null

    try {
      return readlinkSync(join(directory, name))
    } catch {
      return null
    }
  }
}
