import {
  InvalidDataError,
  InvalidSchemaError,
  MAX_SCHEMA_DEPTH,
  type ImportedSchema,
} from '../schema-format.ts'
import { builtinFile } from './builtin-files.ts'
import { BUILTIN_SOURCES } from './builtin-sources.ts'
import { readDescriptor } from './descriptor-reader.ts'
import { Linker } from './linker.ts'
import { excerpt, visibleFiles, type ProtoFile } from './model.ts'
import { OptionCodec } from './option-codec.ts'
import { ParseBudget, parseProto } from './proto-parser.ts'
import { printProto } from './proto-printer.ts'
import { validateFile } from './validation.ts'

/** A declaration in .proto text always has a character outside this alphabet. */
const BASE64 = /^[A-Za-z\d+/\r\n]+={0,2}$/

export interface LoadedSchema {
  readonly file: ProtoFile
  /** Knows the types of the file and of all its imports. */
  readonly types: Linker
}

/** Parses, links and validates .proto text or a base64 descriptor. Throws `InvalidSchemaError`. */
export function loadSchema(text: string, imports: readonly ImportedSchema[]): LoadedSchema {
  if (text.trim() === '') throw new InvalidSchemaError('The schema is empty')
  const loader = new Loader(imports)
  const file = loader.load(text, [])
  if (!isDescriptor(text)) return { file, types: loader.linker }
  // Custom options can be decoded only now that their declarations are linked. Loading the text
  // makes the result the same as after a restart, when only the text is left.
  const withOptions = decodeDescriptor(text, new OptionCodec(visibleFiles(file)))
  const textLoader = new Loader(imports)
  return { file: textLoader.load(printProto(withOptions), []), types: textLoader.linker }
}

function isDescriptor(text: string): boolean {
  return BASE64.test(text.trim())
}

function decodeDescriptor(text: string, options: OptionCodec): ProtoFile {
  try {
    return readDescriptor(Buffer.from(text, 'base64'), options)
  } catch (error) {
    if (!(error instanceof InvalidDataError)) throw error
    const summary = 'The schema is neither .proto text nor a base64 FileDescriptorProto'
    throw new InvalidSchemaError(`${summary}. ${error.message}`, { cause: error })
  }
}

class Loader {
  readonly linker = new Linker()
  readonly #texts: ReadonlyMap<string, string>
  readonly #files = new Map<string, ProtoFile>()
  readonly #options = new OptionCodec()
  readonly #budget = new ParseBudget()

  constructor(imports: readonly ImportedSchema[]) {
    this.#texts = new Map(imports.map(({ name, text }) => [name, text]))
  }

  /** `chain` lists the imports that lead to this file. */
  load(text: string, chain: readonly string[]): ProtoFile {
    const file = inFile(chain, () =>
      isDescriptor(text) ? decodeDescriptor(text, this.#options) : parseProto(text, this.#budget),
    )
    for (const { path } of file.imports) file.dependencies.push(this.#import(path, chain))
    inFile(chain, () => {
      this.linker.link(file)
      validateFile(file)
    })
    return file
  }

  /** As in Confluent, a missing import is an error only if the file needs one of its types. */
  #import(path: string, chain: readonly string[]): ProtoFile | null {
    // Clients also prefer their own copy of these files to a registered one.
    if (BUILTIN_SOURCES.has(path)) return builtinFile(path)
    const known = this.#files.get(path)
    if (known !== undefined) return known
    if (chain.includes(path)) {
      throw new InvalidSchemaError(`The imports form a cycle: ${[...chain, path].join(' -> ')}`)
    }
    if (chain.length >= MAX_SCHEMA_DEPTH) {
      throw new InvalidSchemaError(
        `The imports are nested more than ${MAX_SCHEMA_DEPTH} levels deep`,
      )
    }
    const text = this.#texts.get(path)
    if (text === undefined) return null
    const file = this.load(text, [...chain, path])
    this.#files.set(path, file)
    return file
  }
}

/** Names the imported file in an error. */
function inFile<Result>(chain: readonly string[], action: () => Result): Result {
  try {
    return action()
  } catch (error) {
    const path = chain.at(-1)
    if (path === undefined || !(error instanceof InvalidSchemaError)) throw error
    throw new InvalidSchemaError(`Invalid import ${excerpt(path)}: ${error.message}`, {
      cause: error,
    })
  }
}
