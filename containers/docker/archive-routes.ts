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
import { parameter } from './requests.ts'

const MAX_ARCHIVE_BYTES = 64 * 2 ** 20
const MAX_ENTRIES = 20_000
const GZIP_MAGIC = Buffer.of(0x1f, 0x8b)
const END_OF_ARCHIVE = Buffer.alloc(1024)
const ARCHIVE_RULES: BodyRules = { cost: { perByte: 2, perValue: 1 }, countValues: () => 0 }
/** Go's `os.ModeDir`. */
const DIRECTORY_MODE = 2 ** 31

export function addArchiveRoutes(app: FastifyInstance, engine: Engine): void {
  const locate = async (request: FastifyRequest): Promise<{ files: ScriptFiles; path: string }> => {
    const files = await engine.find(parameter(request, 'id')).files()
    await files.mount()
    return { files, path: posix.resolve('/', parameter(request, 'path')) }
  }

  const options = { bodyLimit: MAX_ARCHIVE_BYTES, config: ARCHIVE_RULES }
  app.put('/containers/:id/archive', options, async (request, reply) => {
    const { files, path } = await locate(request)
    try {
      await extract((request.body as Buffer | undefined) ?? Buffer.of(), files, path)
    } catch (error) {
      const limits = 'at most 64 MiB and 20,000 entries, and 128 MiB in a container'
      throw new ConfigError(`Cannot extract the archive (${limits}): ${messageOf(error)}`)
    }
    return reply.send()
  })

  // `docker cp` examines its target with HEAD.
  app.get('/containers/:id/archive', { exposeHeadRoute: true }, async (request, reply) => {
    const { files, path } = await locate(request)
    if (!files.has(path))
      throw new KafketteError('NOT_FOUND', `Could not find the file ${path} in the container`)

    const { isDirectory, size, mode, mtime } = await files.stat(path)
    const stat = {
      name: posix.basename(path),
      size,
      mode: mode + (isDirectory ? DIRECTORY_MODE : 0),
      mtime,
    }
    return reply
      .header('x-docker-container-path-stat', Buffer.from(JSON.stringify(stat)).toString('base64'))
      .type('application/x-tar')
      .send(request.method === 'HEAD' ? Buffer.of() : await archiveOf(files, path))
  })
}

async function extract(body: Buffer, files: ScriptFiles, directory: string): Promise<void> {
  const isCompressed = body.subarray(0, GZIP_MAGIC.length).equals(GZIP_MAGIC)
  const archive = isCompressed ? gunzipSync(body, { maxOutputLength: MAX_ARCHIVE_BYTES }) : body
  // Python's library leaves out the end of the archive, which Docker does not require.
  const entries = await unpackTar(Buffer.concat([archive, END_OF_ARCHIVE]), { strict: true })
  if (files.getAllPaths().length + entries.length > MAX_ENTRIES)
    throw new Error('it has too many entries')

  for (const { header, data = Buffer.of() } of entries) {
    const { name, type = 'file', linkname = '' } = header
    const path = posix.resolve(directory, `./${name}`)
    if (type === 'directory') await files.mkdir(path, { recursive: true })
    else if (type === 'file') await files.upload(path, data)
    else if (type === 'symlink') await files.symlink(linkname, path)
    else throw new Error(`${name} is a ${type}, not a file, a directory or a symbolic link`)
  }
}

async function archiveOf(files: ScriptFiles, root: string): Promise<Buffer> {
  const entries: TarEntry[] = []
  for (const path of files
    .getAllPaths()
    .filter((each) => `${each}/`.startsWith(posix.join(root, '/')))) {
    const name = posix.relative(posix.dirname(root), path) || '.'
    const { isFile, isDirectory } = await files.lstat(path)
    const body = isFile ? files.read(path) : Buffer.of()
    if (isFile || isDirectory)
      entries.push({
        header: { name, size: body.length, type: isFile ? 'file' : 'directory' },
        body,
      })
  }
  return Buffer.from(await packTar(entries))
}
