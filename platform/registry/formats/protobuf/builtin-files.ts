import { BUILTIN_SOURCES } from './builtin-sources.ts'
import { Linker } from './linker.ts'
import type { ProtoFile } from './model.ts'
import { parseProto } from './proto-parser.ts'

export const DESCRIPTOR_PATH = 'google/protobuf/descriptor.proto'
export const META_PATH = 'confluent/meta.proto'

const linked = new Map<string, ProtoFile>()

/** Returns a file of `BUILTIN_SOURCES`. All schemas share it. */
export function builtinFile(path: string): ProtoFile {
  const file = linked.get(path) ?? linkBuiltinText(BUILTIN_SOURCES.get(path) as string)
  linked.set(path, file)
  return file
}

export function linkBuiltinText(text: string): ProtoFile {
  const file = parseProto(text)
  file.dependencies.push(...file.imports.map(({ path }) => builtinFile(path)))
  new Linker().link(file)
  return file
}
