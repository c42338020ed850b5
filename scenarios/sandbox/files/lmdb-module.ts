// The synchronous API of the package lmdb for one process, which has the state stores of Streams.
// The real LMDB opens the file's private copy, and each transaction is an effect.
import { constants } from 'node:fs'
import { extname } from 'node:path'
import type * as Lmdb from 'lmdb'
import { escaping, restrictedCopyOf, type Members } from '../module-copy.ts'
import type { Descriptors } from './descriptors.ts'
import type { FileInode } from './inode.ts'
import type { Namespace } from './namespace.ts'

type Method = (...args: unknown[]) => unknown

const READS = new Set(
  [
    ['get', 'getBinary', 'getBinaryFast', 'doesExist', 'getRange', 'getKeys'],
    ['getCount', 'getKeysCount', 'getStats'],
  ].flat(),
)
const WRITES = new Set(['transactionSync', 'putSync', 'removeSync'])

export function createLmdbModule(
  real: typeof Lmdb,
  namespace: Namespace,
  descriptors: Descriptors,
): Members {
  const { runtime } = namespace

  function open(first: string | Lmdb.RootDatabaseOptions, second?: object): object {
    const options = typeof first === 'string' ? { ...second, path: first } : first
    const { path = '', noSubdir = extname(path) !== '' } = options
    if (!noSubdir) runtime.escape(`an LMDB database that is a directory (${path})`)

    const fd = descriptors.open(path, constants.O_RDWR | constants.O_CREAT)
    const located = descriptors.closeAfter(fd, () => descriptors.get(fd, 'open'))
    const file = located.inode as FileInode
    const privatePath = file.content.privatePath()
    const database = real.open({ ...options, path: privatePath, noSubdir, noSync: true })
    return adaptDatabase(database, namespace, located.path, file)
  }

  return restrictedCopyOf(runtime, 'lmdb', real, { need: 'a native addon', simulated: { open } })
}

function adaptDatabase(
  database: Lmdb.RootDatabase,
  namespace: Namespace,
  path: string,
  file: FileInode,
): object {
  const { runtime, overlay } = namespace
  let writeDepth = 0
  let closed: Promise<void> | undefined

  function call(name: string, args: unknown[]): unknown {
    return (Reflect.get(database, name) as Method).apply(database, args)
  }

  function write(name: string, args: unknown[]): unknown {
    if (writeDepth === 0) namespace.beforeChange('commit to', path, { syscall: 'write' })
    overlay.update(file, namespace.nowMs)

    writeDepth++
    try {
      return call(name, args)
    } finally {
      writeDepth--
      if (!runtime.isAlive) void close()
    }
  }

  /** If the process ends in a transaction, the exception first aborts that. */
  function close(): Promise<void> | undefined {
    if (writeDepth === 0) closed ??= database.close()
    return closed
  }

  runtime.onExit(() => void close())
  return new Proxy(database, {
    get(_, name: string) {
      if (name === 'close') return close
      if (READS.has(name)) return (...args: unknown[]) => call(name, args)
      if (WRITES.has(name)) return (...args: unknown[]) => write(name, args)

      const isMethod = typeof Reflect.get(database, name) === 'function'
      return isMethod ? escaping(runtime, `a native addon (lmdb's ${name})`) : undefined
    },
  })
}
