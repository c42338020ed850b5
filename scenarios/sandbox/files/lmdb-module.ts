// The synchronous API of the package lmdb for one process, which has the state stores of Streams.
// The real LMDB opens the file's private copy, and each transaction is an effect.
import { constants } from 'node:fs'
import { extname } from 'node:path'
import type * as Lmdb from 'lmdb'
import { escaping, restrictedCopyOf, type Members } from '../module-copy.ts'
import type { Descriptors } from './descriptors.ts'
import type { FileInode } from './inode.ts'
import type { FileNamespace } from './namespace.ts'

type Options = Partial<Lmdb.RootDatabaseOptionsWithPath> & { readonly noSubdir?: boolean }

const METHODS = new Set(
  [
    ['get', 'getBinary', 'getBinaryFast', 'doesExist', 'getRange', 'getKeys'],
    ['getCount', 'getKeysCount', 'getStats', 'putSync', 'removeSync', 'close'],
  ].flat(),
)

export function createLmdbModule(
  real: typeof Lmdb,
  namespace: FileNamespace,
  descriptors: Descriptors,
): Members {
  const { runtime } = namespace

  function open(first: string | Options, second?: object): object {
    const options: Options = typeof first === 'string' ? { ...second, path: first } : first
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
  namespace: FileNamespace,
  path: string,
  file: FileInode,
): object {
  const { runtime, overlay } = namespace
  let isInTransaction = false

  function transactionSync(run: () => unknown): unknown {
    if (isInTransaction) return database.transactionSync(run)
    namespace.beforeChange('commit to', path, { syscall: 'write' })
    overlay.update(file, namespace.nowMs)

    isInTransaction = true
    try {
      return database.transactionSync(() => {
        const result = run()
        // Its lock would block the thread that all processes share.
        if (result instanceof Promise) runtime.escape('an asynchronous LMDB transaction')
        if (!runtime.isAlive) throw new Error('The simulated process has ended')
        return result
      })
    } finally {
      isInTransaction = false
      closeIfEnded()
    }
  }

  /** If the process ends in a transaction, the exception must first abort that. */
  function closeIfEnded(): void {
    const isOpen = Reflect.get(database, 'status') === 'open'
    if (!runtime.isAlive && !isInTransaction && isOpen) void database.close()
  }

  runtime.onExit(closeIfEnded)
  return new Proxy(database, {
    get(_, name: string) {
      const member: unknown = Reflect.get(database, name)
      if (typeof member !== 'function') return member
      if (name === 'transactionSync') return transactionSync
      if (!METHODS.has(name)) return escaping(runtime, `a native addon (lmdb's ${name})`)

      return (...args: unknown[]): unknown => {
        const run = (): unknown => member.apply(database, args)
        return name.endsWith('Sync') && !isInTransaction ? transactionSync(run) : run()
      }
    },
  })
}
