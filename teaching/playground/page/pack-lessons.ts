// Packs a teacher's files, and the files that they import, into a script for the page's worker.
import { realpathSync, statSync } from 'node:fs'
import { relative } from 'node:path'
import { fileURLToPath, pathToFileURL } from 'node:url'
import type { Literal } from 'acorn'
import * as api from '../../lessons/index.ts'
import { ConfigError } from '../../../src/base/errors.ts'
import { attempt } from '../../../src/base/attempt.ts'
import { linkModule, MODULES, type ModuleNamespace } from './link-module.ts'
import { LOADER } from './packed-lessons.ts'
import { findPageProblems } from './page-problems.ts'
import { locate, parseModule, type ParsedModule } from './parse-module.ts'

const API = 'kafkette/lesson'
const MAX_FILES = 100
const EXTENSIONS = ['.ts', '.mts', '.js', '.mjs', '.json']

/** The file may work in Node, but not in a page. */
export class NotPortableError extends ConfigError {}

export interface PackedLessons {
  /** Defines the function that `loadPackedLessons` calls. */
  readonly script: string
  readonly warnings: readonly string[]
}

/** Does not run the files. Throws `ConfigError`, which names the file and the line. */
export function packLessons(files: readonly string[]): PackedLessons {
  const packer = new Packer()
  const lessons = files.map((file) => `${MODULES}[${packer.add(file).index}].default`)
  const lines = [
    `globalThis.${LOADER} = async (...${MODULES}) => {`,
    ...packer.statements,
    `return [${lessons.join(', ')}]`,
    '};\n',
  ]
  return { script: lines.join('\n'), warnings: packer.warnings }
}

class Packer {
  /** By real path. Null while the module's own imports are being added. */
  readonly modules = new Map<string, ModuleNamespace | null>()
  /** In the order of evaluation. */
  readonly statements: string[] = []
  readonly warnings: string[] = []

  add(file: string): ModuleNamespace {
    if (!isFile(file)) throw new ConfigError(`${file} is not a file`)
    const path = realpathSync(file)
    const known = this.modules.get(path)
    if (known) return known
    if (this.modules.size === MAX_FILES) {
      throw new NotPortableError(`${file}: a page can hold at most ${MAX_FILES} files`)
    }
    this.modules.set(path, null)
    const module = parseModule(file)
    const imports = new Map<Literal, ModuleNamespace>()
    for (const node of module.program.body) {
      if ('source' in node && node.source) {
        imports.set(node.source, this.#addImport(module, path, node.source))
      }
    }
    const { errors, warnings } = findPageProblems(module)
    if (errors[0] !== undefined) throw new NotPortableError(errors[0])
    this.warnings.push(...warnings)
    const { source, names } = linkModule(module, imports)
    // Index 0 is the API.
    const namespace = { index: this.statements.length + 1, names }
    this.statements.push(`${MODULES}[${namespace.index}] = await ${source};`)
    this.modules.set(path, namespace)
    return namespace
  }

  #addImport(module: ParsedModule, path: string, literal: Literal): ModuleNamespace {
    const specifier = String(literal.value)
    if (specifier === API) return { index: 0, names: Object.keys(api) }
    const where = `${locate(module, literal)}: cannot import "${specifier}"`
    if (specifier.startsWith(API)) throw new ConfigError(`${where} (did you mean "${API}"?)`)
    if (!/^\.\.?\//.test(specifier)) {
      throw new NotPortableError(`${where} in a page, which has only "${API}" and relative imports`)
    }
    const file = relative('.', fileURLToPath(new URL(specifier, pathToFileURL(path))))
    if (!isFile(file)) throw new ConfigError(`${where}: ${describeMissing(file, specifier)}`)
    if (!EXTENSIONS.some((extension) => file.endsWith(extension))) {
      throw new NotPortableError(`${where} in a page, which takes ${EXTENSIONS.join(', ')} files`)
    }
    if (this.modules.get(realpathSync(file)) === null) {
      throw new NotPortableError(`${where} in a page, because the files import each other`)
    }
    return this.add(file)
  }
}

/** Bundlers and TypeScript allow an import to omit or change the extension, but Node does not. */
function describeMissing(file: string, specifier: string): string {
  const stem = (path: string): string => path.replace(/\.m?js$/, '')
  const found = EXTENSIONS.find((extension) => isFile(stem(file) + extension))
  const hint = found === undefined ? '' : ` (did you mean "${stem(specifier)}${found}"?)`
  return `there is no file ${file}${hint}`
}

function isFile(path: string): boolean {
  return attempt(() => statSync(path).isFile()) ?? false
}
