// The file system of a container: a copy of its mounts, in memory.
import { lstatSync, readdirSync, readFileSync, readlinkSync, statSync } from 'node:fs'
import { join, posix } from 'node:path'
import { InMemoryFs, type FsEntry } from 'just-bash/browser'
import { ContainerFiles } from '../model/container-files.ts'
import { receiveText } from './computed-word.ts'
import { VolumeSync } from './volume-sync.ts'

const MAX_ENTRIES = 20_000
const MAX_FILE_BYTES = 16 * 2 ** 20
const MAX_TOTAL_BYTES = 128 * 2 ** 20
/** Projects often mount their whole folder. */
const LEFT_OUT = /^(\.git|\.?venv|node_modules)$/
/** Start scripts load and edit these files of the images. Here they exist as empty files. */
const IMAGE_SCRIPT = /^\/(etc\/(confluent|kafka)\/docker|opt\/bitnami\/scripts)\/|^\/etc\/profile$/
const IMAGE_CONFIG =
  /^\/(etc|opt|kafka)\/.*\.(properties|template)$|^\/etc\/redpanda\/redpanda\.yaml$/
const SYSTEM_PATH = /^\/(dev|(usr\/(local\/)?)?s?bin)(\/|$)/
/** A stale client config can only fail to log in. */
const CLIENT_CONFIG = /\.(properties|conf(ig)?)$/

export class ScriptFiles extends InMemoryFs {
  /** The files that the script has read, and the directories that it has listed. */
  readonly used = new Set<string>()
  /** The paths that the script did not find. The image or another container may provide them. */
  readonly missed = new Set<string>()
  /** Why the content of a file or directory is unknown. */
  readonly #unknown = new Map<string, string>()
  /** The files that the script has replaced since then. */
  readonly #rewritten = new Set<string>()
  readonly #tested = new Map<string, boolean>()
  readonly #files: ContainerFiles
  readonly #isServer: boolean
  readonly #uploaded = new Set<string>()
  readonly #placeholders = new Set<string>()
  readonly #stop: (reason: string) => void
  readonly #volumes: VolumeSync
  #mounted: Promise<void> | null = null

  /** Calls `stop` when the script needs a file whose real content is unknown. */
  constructor(files: ContainerFiles, isServer: boolean, stop: (reason: string) => void) {
    super({}, { maxTotalBytes: MAX_TOTAL_BYTES })
    this.#files = files
    this.#isServer = isServer
    this.#stop = stop
    this.#volumes = new VolumeSync(files, this)
  }

  /** Lists the mounts, once. A file is read from the host when a script first uses it. */
  mount(): Promise<void> {
    return (this.#mounted ??= this.#mount())
  }

  /** Adds a file from outside the container. Throws if the container's files exceed their limit. */
  async upload(path: string, content: Uint8Array): Promise<void> {
    await this.mount()
    await this.writeFile(path, content)
    await this.chmod(path, 0o755)
    this.#uploaded.add(path)
  }

  /** Adds an empty file for a program of the image, unless the path exists. */
  addPlaceholder(path: string): void {
    if (this.has(path)) return
    this.writeFileSync(path, '', undefined, { mode: 0o755 })
    this.#placeholders.add(path)
  }

  /** Whether the user supplied the file, as opposed to a placeholder for a program of the image. */
  isProvided(path: string): boolean {
    return this.#uploaded.has(path) || this.#files.find(path) !== null
  }

  /** The mounts, with the files that have been uploaded or written since. */
  snapshot(): ContainerFiles {
    const mounts = new Map(this.#files.mounts)
    for (const path of this.getAllPaths()) {
      const entry = this.#entryAt(path)
      if (entry?.type !== 'file' || 'lazy' in entry) continue
      if (entry.content.length > 0 || this.isProvided(path))
        mounts.set(path, { content: Buffer.from(entry.content) })
    }
    return new ContainerFiles(mounts, this.#files.workingDirectory)
  }

  /** Shares its changes to named volumes, and gets those of other containers. */
  async exchangeVolumes(): Promise<void> {
    await this.mount()
    // A skipped program may have been meant to complete the files.
    if (this.#unknown.size === 0) await this.#volumes.exchange()
  }

  /** The files below a directory, by relative path, apart from those of the image and of this machine. */
  contentsOf(directory: string): Map<string, Buffer> {
    const prefix = posix.join(directory, '/')
    const contents = new Map<string, Buffer>()
    for (const [path, entry] of this['data'] as ReadonlyMap<string, FsEntry>) {
      if (!path.startsWith(prefix) || entry.type !== 'file' || 'lazy' in entry) continue
      const isOfImage =
        this.#placeholders.has(path) || SYSTEM_PATH.test(path) || this.#isImageFile(path)
      if (!isOfImage || this.isProvided(path))
        contents.set(path.slice(prefix.length), Buffer.from(entry.content))
    }
    return contents
  }

  async #mount(): Promise<void> {
    const { mounts } = this.#files
    const pending: (readonly [target: string, source: string])[] = []
    this.mkdirSync('/tmp')
    for (const [target, { path, content, volume }] of mounts) {
      if (content !== undefined) this.writeFileSync(target, content)
      else if (path === undefined || volume !== undefined)
        this.mkdirSync(target, { recursive: true })
      else pending.push([target, path])
    }
    await this.#volumes.exchange()

    for (const [target, source] of pending) {
      const names = await this.#copy(target, source)
      if (names.length > 0 && pending.length + names.length > MAX_ENTRIES) {
        this.markUnknown(target, 'the mounts have over 20,000 files')
        continue
      }

      for (const name of names) {
        const child = posix.join(target, name)
        if (!mounts.has(child) && !LEFT_OUT.test(name)) pending.push([child, join(source, name)])
      }
    }
  }

  /** The script stops if it uses this path, or one below it. */
  markUnknown(path: string, reason: string): void {
    this.#unknown.set(path, reason)
    this.#rewritten.clear()
  }

  /** Like `exists`, for lookups that are not the script's own. */
  has(path: string): boolean {
    return this.#entryAt(path) !== undefined
  }

  /** A redirection tests its file and then replaces it, so a test counts only at the next step. */
  checkTests(): void {
    for (const [path, exists] of this.#tested) {
      this.#checkKnown(path)
      if (!exists) this.missed.add(path)
    }
    this.#tested.clear()
  }

  override async exists(path: string): Promise<boolean> {
    const exists = await super.exists(path)
    this.#tested.set(path, exists)
    return exists
  }

  override readdirWithFileTypes(path: string): ReturnType<InMemoryFs['readdirWithFileTypes']> {
    this.#checkKnown(path)
    this.used.add(path)
    if (this.#files.find(path) === null) this.missed.add(path)
    return super.readdirWithFileTypes(path)
  }

  override async readFile(...args: Parameters<InMemoryFs['readFile']>): Promise<string> {
    return receiveText(args[0]) ?? super.readFile(...args)
  }

  override async readFileBuffer(path: string): Promise<Uint8Array> {
    return this.read(path)
  }

  override async writeFile(...args: Parameters<InMemoryFs['writeFile']>): Promise<void> {
    const [path, ...rest] = args
    this.#rewritten.add(path)
    this.#tested.delete(path)
    if (path === '/dev/null') return

    await super.writeFile(this.#locate(path), ...rest)
  }

  override appendFile(...[path, ...rest]: Parameters<InMemoryFs['appendFile']>): Promise<void> {
    return super.appendFile(this.#locate(path), ...rest)
  }

  override mkdir(...[path, options]: Parameters<InMemoryFs['mkdir']>): Promise<void> {
    return super.mkdir(this.#locate(path), options)
  }

  override rm(...[path, options]: Parameters<InMemoryFs['rm']>): Promise<void> {
    return super.rm(this.#locate(path), options)
  }

  override cp(...[from, to, options]: Parameters<InMemoryFs['cp']>): Promise<void> {
    return super.cp(this.#locate(from), this.#locate(to), options)
  }

  override mv(from: string, to: string): Promise<void> {
    return super.mv(this.#locate(from), this.#locate(to))
  }

  override symlink(target: string, path: string): Promise<void> {
    return super.symlink(target, this.#locate(path))
  }

  /**
   * Kafka's tools read synchronously, which the library's public interface cannot do. With
   * `mayBeAbsent`, the caller handles a missing file, and the script continues.
   */
  read(path: string, mayBeAbsent = false): Buffer {
    const entry = this.#entryAt(path)
    if (!(mayBeAbsent && CLIENT_CONFIG.test(path))) this.#checkKnown(path)
    this.used.add(path)

    if (entry?.type === 'file') {
      return Buffer.from('lazy' in entry ? (entry.lazy() as Uint8Array) : entry.content)
    }
    if (entry !== undefined) throw fileError('EISDIR', 'Is a directory', path)
    if (this.#isImageFile(path)) return Buffer.of()

    if (!mayBeAbsent && !this.isKnownAbsent(path)) this.#stop(`${path} is not in its mounts`)
    throw fileError('ENOENT', 'No such file or directory', path)
  }

  /** Any other file may come from the image, or from a volume that another container fills. */
  isKnownAbsent(path: string): boolean {
    const mount = this.#files.mountOf(path)
    if (mount === null) return path.startsWith('/tmp/')
    return mount.path !== undefined && mount.volume === undefined && this.#files.find(path) === null
  }

  #entryAt(path: string): FsEntry | undefined {
    const entries = this['data'] as ReadonlyMap<string, FsEntry>
    return entries.get(this.#resolve(path))
  }

  /** The library follows a link to a directory when it reads, but not when it writes. */
  #locate(path: string): string {
    const folder = posix.dirname(path)
    return posix.join(this.#resolve(folder), path.slice(folder.length))
  }

  #resolve(path: string): string {
    return this['resolvePathWithSymlinks'](path) as string
  }

  #isImageFile(path: string): boolean {
    return IMAGE_SCRIPT.test(path) || (this.#isServer && IMAGE_CONFIG.test(path))
  }

  #checkKnown(path: string): void {
    if (SYSTEM_PATH.test(path) || this.#isImageFile(path) || this.#rewritten.has(path)) return
    // We assume that the project's scripts have not been changed by other containers.
    if (path.endsWith('.sh') && this.has(path)) return

    for (const [root, reason] of this.#unknown) {
      if (`${path}/`.startsWith(posix.join(root, '/')))
        this.#stop(`${path} is unknown, because ${reason}`)
    }
  }

  /** Returns the names in a directory. Sockets and devices are left out. */
  async #copy(target: string, source: string): Promise<readonly string[]> {
    try {
      const stats = this.#files.mounts.has(target) ? statSync(source) : lstatSync(source)
      // As in Docker, a link inside a mount leads to a path in the container.
      if (stats.isSymbolicLink()) await this.symlink(readlinkSync(source), target)
      if (stats.isFile()) {
        this.writeFileLazy(target, () => this.#load(target, source, stats.size), { mode: 0o755 })
      }
      if (!stats.isDirectory()) return []

      this.mkdirSync(target, { recursive: true })
      return readdirSync(source)
    } catch {
      // A data directory may not exist yet, or may belong to another user.
      return []
    }
  }

  #load(target: string, source: string, sizeBytes: number): Buffer {
    try {
      if (sizeBytes > MAX_FILE_BYTES) this.#stop(`${target} is larger than 16 MiB`)
      else if (sizeBytes > 0) return readFileSync(source)
    } catch {
      this.#stop(`${target} cannot be read`)
    }
    return Buffer.of()
  }
}

function fileError(code: string, text: string, path: string): Error {
  return Object.assign(new Error(`${code}: ${text}, open '${path}'`), { code })
}
