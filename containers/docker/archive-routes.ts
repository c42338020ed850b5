// The routes that copy files into and out of a container. Its files exist only in memory, so no name
// or link in an archive can lead to a file of this machine.
import { posix } from 'node:path'
import { gunzipSync } from 'node:zlib'
import type { FastifyInstance, FastifyRequest } from 'fastify'
import { packTar, unpackTar, type TarEntry } from 'modern-tar'
import { ConfigError, KafketteError, messageOf } from '../../src/base/errors.ts'
import type { BodyRules } from '../../src/real/http-limits.ts'
import type { Engine } from '../engine/engine.ts'
import type { ScriptFiles } from '../shell/script-files.ts'
import { isImageDirectory } from './image-contents.ts'
import { reads, warn } from './parameters.ts'
import { flag, parameter } from './requests.ts'

const MAX_ARCHIVE_BYTES = 64 * 2 ** 20
const MAX_ENTRIES = 20_000
const GZIP_MAGIC = Buffer.of(0x1f, 0x8b)
const END_OF_ARCHIVE = Buffer.alloc(1024)
const ARCHIVE_RULES: BodyRules = { cost: { perByte: 2, perValue: 1 }, countValues: () => 0 }
/** Go's `os.ModeDir` and `os.ModeSymlink`. */
const DIRECTORY_MODE = 2 ** 31
const LINK_MODE = 2 ** 27

export function addArchiveRoutes(app: FastifyInstance, engine: Engine): void {
  const locate = async (request: FastifyRequest): Promise<{ files: ScriptFiles; path: string }> => {
    const files = await engine.find(parameter(request, 'id')).files()
    await files.mount()
    return { files, path: posix.resolve('/', parameter(request, 'path')) }
  }

  const config = { ...ARCHIVE_RULES, ...reads(['path', 'noOverwriteDirNonDir'], null).config }
  const options = { bodyLimit: MAX_ARCHIVE_BYTES, config }
  app.put('/containers/:id/archive', options, async (request, reply) => {
    const { files, path } = await locate(request)
    const body = (request.body as Buffer | undefined) ?? Buffer.of()
    try {
      await extract(body, files, path, flag(request, 'noOverwriteDirNonDir'))
    } catch (error) {
      const limits = 'at most 64 MiB and 20,000 entries, and 128 MiB in a container'
      throw new ConfigError(`Cannot extract the archive (${limits}): ${messageOf(error)}`)
    }
    return reply.send()
  })

  // `docker cp` examines its target with HEAD.
  const getOptions = { ...reads(['path']), exposeHeadRoute: true }
  app.get('/containers/:id/archive', getOptions, async (request, reply) => {
    const { files, path } = await locate(request)
    const given = parameter(request, 'path')
    if (isImageDirectory(engine.find(parameter(request, 'id')).spec.image ?? '', path)) {
      if (!files.has(path)) await files.mkdir(path, { recursive: true })
      if (request.method === 'GET')
        warn(request, `the copy of ${path} lacks the files of the image and of its server`)
    }

    // As for `cp`, a final slash follows a link, and a final dot selects a directory's content.
    const name = posix.basename(given) === '.' ? '.' : posix.basename(path)
    const root = await findEntry(files, path, /\/\.?$/.test(given))
    const { isDirectory, isSymbolicLink, size, mode, mtime } = await files.lstat(root)
    const stat = {
      name,
      size,
      mode: mode + (isDirectory ? DIRECTORY_MODE : 0) + (isSymbolicLink ? LINK_MODE : 0),
      mtime,
      linkTarget: isSymbolicLink
        ? await files.realpath(root).catch(() => files.readlink(root))
        : '',
    }
    return reply
      .header('x-docker-container-path-stat', Buffer.from(JSON.stringify(stat)).toString('base64'))
      .type('application/x-tar')
      .send(request.method === 'HEAD' ? Buffer.of() : await archiveOf(files, root, name))
  })
}

/** Resolves the links among the parents of a path. Throws `KafketteError` NOT_FOUND. */
async function findEntry(files: ScriptFiles, path: string, followsLink: boolean): Promise<string> {
  try {
    await files.lstat(path)
    if (followsLink) return await files.realpath(path)
    return posix.join(await files.realpath(posix.dirname(path)), posix.basename(path))
  } catch {
    throw new KafketteError('NOT_FOUND', `Could not find the file ${path} in the container`)
  }
}

async function extract(
  body: Buffer,
  files: ScriptFiles,
  directory: string,
  keepsTypes: boolean,
): Promise<void> {
  const isCompressed = body.subarray(0, GZIP_MAGIC.length).equals(GZIP_MAGIC)
  const archive = isCompressed ? gunzipSync(body, { maxOutputLength: MAX_ARCHIVE_BYTES }) : body
  // Python's library leaves out the end of the archive, which Docker does not require.
  const entries = await unpackTar(Buffer.concat([archive, END_OF_ARCHIVE]), { strict: true })
  if (files.getAllPaths().length + entries.length > MAX_ENTRIES)
    throw new Error('it has too many entries')

  for (const { header, data = Buffer.of() } of entries) {
    const { name, type = 'file', linkname = '' } = header
    const path = posix.resolve(directory, `./${name}`)
    // The entry `.` must not replace the target, which may be a link to a directory.
    if (path === directory && type === 'directory' && files.has(path)) continue

    const old = await files.lstat(path).catch(() => null)
    const changesType = old !== null && old.isDirectory !== (type === 'directory')
    if (changesType && keepsTypes)
      throw new Error(`${path} would change between a directory and a file`)
    if (changesType || old?.isSymbolicLink === true || (old !== null && type === 'symlink'))
      await files.rm(path, { recursive: true })

    const linked = posix.resolve(directory, `./${linkname}`)
    if (type === 'directory') await files.mkdir(path, { recursive: true })
    else if (type === 'file') await files.upload(path, data)
    else if (type === 'symlink') await files.symlink(linkname, path)
    else if (type === 'link') await files.upload(path, files.read(linked))
    else throw new Error(`${name} is a ${type}, not a file, a directory or a link`)
  }
}

async function archiveOf(files: ScriptFiles, root: string, rootName: string): Promise<Buffer> {
  const paths = files.getAllPaths().filter((each) => `${each}/`.startsWith(posix.join(root, '/')))
  const entries: TarEntry[] = []
  for (const path of paths.sort()) {
    const name = [rootName || '.', posix.relative(root, path)].filter(Boolean).join('/')
    const { isFile, isDirectory, mode, mtime } = await files.lstat(path)
    const body = isFile ? files.read(path) : Buffer.of()
    const header = { name, size: body.length, mode, mtime }

    if (isFile) entries.push({ header, body })
    else if (isDirectory) entries.push({ header: { ...header, type: 'directory' } })
    else
      entries.push({ header: { ...header, type: 'symlink', linkname: await files.readlink(path) } })
  }
  return Buffer.from(await packTar(entries))
}
