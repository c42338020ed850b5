// In-memory versions of S3 and HDFS. Every operation passes a gate before and after its effect, so
// that a test can interrupt a task at each step.
import type { FileSystem } from '../../../connectors/hdfs/file-system.ts'
import { createHdfsTask } from '../../../connectors/hdfs/hdfs-task.ts'
import type { Bucket, ObjectMetadata } from '../../../connectors/s3/bucket.ts'
import { createS3Task } from '../../../connectors/s3/s3-task.ts'
import type { SpooledFile } from '../../../connectors/storage/spool.ts'
import type { SinkTask } from '../../../connect/api/plugin-types.ts'

export type Gate = () => Promise<void>

export interface MemoryStore {
  /** The settings that every task of this store needs. */
  readonly settings: Readonly<Record<string, string>>
  createTask(gate: Gate): SinkTask
  /** The text of each file, including temporary ones, sorted by path. */
  files(): Record<string, string>
}

export class MemoryS3 implements MemoryStore {
  readonly settings = {
    's3.bucket.name': 'bucket',
    'format.class': 'io.confluent.connect.s3.format.json.JsonFormat',
    'keys.format.class': 'io.confluent.connect.s3.format.json.JsonFormat',
    'headers.format.class': 'io.confluent.connect.s3.format.json.JsonFormat',
  }
  readonly objects = new Map<string, { readonly text: string; readonly metadata: ObjectMetadata }>()

  createTask(gate: Gate): SinkTask {
    const { objects } = this
    const bucket: Bucket = {
      check: async () => {},
      close: () => {},
      readMetadata: (key) => pass(gate, () => objects.get(key)?.metadata ?? null),
      put: async ({ key, data, metadata = {}, keepsExisting }) => {
        const text = await readText(data)
        return await pass(gate, () => {
          if (keepsExisting && objects.has(key)) return false
          objects.set(key, { text, metadata })
          return true
        })
      },
    }
    return createS3Task(async () => bucket)
  }

  files() {
    return sorted([...this.objects].map(([key, { text }]) => [key, text]))
  }
}

export class MemoryHdfs implements MemoryStore {
  readonly settings = {
    'hdfs.url': 'hdfs://127.0.0.1:8020',
    'format.class': 'io.confluent.connect.hdfs.json.JsonFormat',
  }
  /** Null marks a directory. */
  readonly #nodes = new Map<string, string | null>()

  createTask(gate: Gate): SinkTask {
    const nodes = this.#nodes
    const fileSystem: FileSystem = {
      check: async () => {},
      list: (directory) =>
        pass(gate, () =>
          [...nodes]
            .filter(([path]) => parentOf(path) === directory)
            .map(([path, text]) => ({
              name: path.slice(directory.length + 1),
              isDirectory: text === null,
            })),
        ),
      makeDirectory: (directory) => pass(gate, () => this.add(directory, null)),
      write: async (path, data) => {
        const text = await readText(data)
        await pass(gate, () => this.add(path, text))
      },
      rename: (source, target) =>
        pass(gate, () => {
          const text = nodes.get(source)
          if (text === undefined || !nodes.has(parentOf(target))) return false
          nodes.set(target, text)
          return nodes.delete(source)
        }),
      remove: (root) =>
        pass(gate, () => {
          for (const path of nodes.keys()) if (`${path}/`.startsWith(`${root}/`)) nodes.delete(path)
        }),
    }
    return createHdfsTask(() => fileSystem)
  }

  add(path: string, text: string | null): void {
    if (path.includes('/')) this.add(parentOf(path), null)
    this.#nodes.set(path, text)
  }

  files() {
    return sorted([...this.#nodes].filter((node): node is [string, string] => node[1] !== null))
  }
}

async function pass<T>(gate: Gate, effect: () => T): Promise<T> {
  await gate()
  const result = effect()
  await gate()
  return result
}

export async function readParts(data: SpooledFile, partBytes: number) {
  const parts: string[] = []
  for await (const part of data.parts(partBytes)) parts.push(part.toString())
  return parts
}

async function readText(data: SpooledFile) {
  return (await readParts(data, Infinity)).join('')
}

function parentOf(path: string) {
  return path.slice(0, Math.max(0, path.lastIndexOf('/')))
}

function sorted(files: (readonly [string, string])[]) {
  return Object.fromEntries(files.sort(([a], [b]) => (a < b ? -1 : 1)))
}
