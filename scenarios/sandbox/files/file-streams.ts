// Node's own file streams, which perform their I/O through the `fs` option.
import { ReadStream, WriteStream } from 'node:fs'
import { callbackify } from 'node:util'
import { FileHandle, type StreamFactories } from './file-handle.ts'
import { toOptions } from './fs-arguments.ts'

type StreamClass<S> = new (path: unknown, options?: unknown) => S

export function createStreams(fs: object): StreamFactories & Record<string, unknown> {
  const Reader = bindStreamClass(ReadStream, fs)
  const Writer = bindStreamClass(WriteStream, fs)

  return {
    ReadStream: Reader,
    WriteStream: Writer,
    FileReadStream: Reader,
    FileWriteStream: Writer,
    createReadStream: (path, options) => new Reader(path, options),
    createWriteStream: (path, options) => new Writer(path, options),
  }
}

/** The result is not a `class`, because graceful-fs calls it with `apply`. */
function bindStreamClass<S extends ReadStream | WriteStream>(
  base: Function & { prototype: S },
  fs: object,
): StreamClass<S> {
  function FileStream(this: unknown, path: unknown, given: unknown): S {
    const stream = (this instanceof base ? this : Object.create(FileStream.prototype)) as S
    const options = { ...toOptions(given) } as { fd?: unknown; fs?: object }
    options.fs ||= fs

    const handle = options.fd
    if (handle instanceof FileHandle) {
      options.fd = handle.fd
      options.fs = { ...fs, close: callbackify((_fd: number) => handle.close()) }
      handle.once('close', () => stream.close())
    }

    Reflect.apply(base, stream, [path, options])
    return stream
  }

  Object.setPrototypeOf(FileStream.prototype, base.prototype)
  return FileStream as unknown as StreamClass<S>
}
