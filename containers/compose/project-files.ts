// Finds a project's files, and merges them with the files that they include or extend.
import type { FileSource } from '../model/container-files.ts'
import { existsSync, statSync } from 'node:fs'
import { basename, delimiter, dirname, join, relative, resolve } from 'node:path'
import { ConfigError } from '../../src/base/errors.ts'
import { isYamlMapping, readYamlDocuments } from '../../src/real/yaml-file.ts'
import { readEnvFile } from './env-file.ts'
import { ComposeField } from './field.ts'
import { interpolate, type Variables } from './interpolation.ts'
import { applyReplacements, merge, MERGE_TAGS } from './merge.ts'
import { hostPath, normalizeService, type ServiceDefinition } from './service-definition.ts'

const DEFAULT_NAMES = ['compose.yaml', 'compose.yml', 'docker-compose.yml', 'docker-compose.yaml']
const OVERRIDE_NAMES = ['compose', 'docker-compose'].flatMap((name) =>
  ['yml', 'yaml'].map((extension) => `${name}.override.${extension}`),
)
const TOP_LEVEL = /^(version|name|include|services|networks|volumes|configs|secrets|models|x-.*)$/
/** The limits of one project. Files that include each other twice would grow exponentially. */
const MAX_FILES = 100
const MAX_SERVICES = 1000
const MAX_EXTENDS_DEPTH = 32
const MAX_INTERPOLATED_CHARACTERS = 64 * 1024 * 1024

export interface ProjectOptions {
  readonly cwd: string
  readonly env: Readonly<Record<string, string | undefined>>
  /** Default: `COMPOSE_FILE`, or the default names in `cwd` or the nearest parent. */
  readonly files?: readonly string[] | undefined
  /** Default: `.env` in the project directory. */
  readonly envFiles?: readonly string[] | undefined
  readonly projectDirectory?: string | undefined
  readonly projectName?: string | undefined
  readonly warn: (message: string) => void
}

export interface MergedProject {
  readonly name: string
  readonly files: readonly string[]
  readonly variables: Variables
  readonly services: Readonly<Record<string, LocatedService>>
  readonly configs: Readonly<Record<string, FileSource>>
  readonly secrets: Readonly<Record<string, FileSource>>
}

/** An included project has its own variables and directory. */
interface Scope {
  readonly variables: Variables
  readonly directory: string
}

export interface LocatedService extends ServiceDefinition {
  readonly scope: Scope
}

export function mergeProject(options: ProjectOptions): MergedProject {
  const { cwd, env, warn } = options
  const unset = new Set<string>()
  const shell: Variables = {
    get: (name) => (Object.hasOwn(env, name) ? env[name] : undefined),
    onUnset: (name) => {
      if (!unset.has(name)) warn(`The variable ${name} is not set, and defaults to an empty string`)
      unset.add(name)
    },
  }
  const inCwd = (path: string): string => resolve(cwd, path === '-' ? '/dev/stdin' : path)
  const envFiles = (options.envFiles ?? env['COMPOSE_ENV_FILES']?.split(','))?.map(inCwd)
  const given = options.projectDirectory === undefined ? null : inCwd(options.projectDirectory)
  // The `.env` of the working directory may name the files. Compose ignores it if `-f` is given.
  const early = options.files === undefined ? withEnvFiles(shell, envFiles, given ?? cwd) : shell
  const listed = early.get('COMPOSE_FILE') ?? ''
  const separator = early.get('COMPOSE_PATH_SEPARATOR') ?? delimiter
  const named = options.files ?? (listed === '' ? null : listed.split(separator))
  const files = named?.map(inCwd) ?? findDefaultFiles(given ?? cwd)
  const directory = given ?? (named?.[0] === '-' ? cwd : dirname(files[0] ?? cwd))
  const outer = withEnvFiles(early, envFiles, directory)
  let name = options.projectName ?? outer.get('COMPOSE_PROJECT_NAME')
  const loader = new Loader(cwd)
  for (const document of name === undefined ? files.flatMap((file) => loader.read(file)) : []) {
    const field = document.get('name')
    if (typeof field.value === 'string') name = interpolate(field.value, outer, field.location)
  }
  name ??= basename(directory)
    .toLowerCase()
    .replaceAll(/^[^a-z\d]+|[^\w-]/g, '')
  const variables: Variables = {
    ...outer,
    get: (key) => (key === 'COMPOSE_PROJECT_NAME' ? name : outer.get(key)),
  }
  const merged = applyReplacements(loader.load(files, { variables, directory }, []))
  return { services: {}, configs: {}, secrets: {}, ...(merged as object), name, files, variables }
}

function withEnvFiles(outer: Variables, paths: string[] | undefined, directory: string): Variables {
  const entries = new Map<string, string>()
  const usual = join(directory, '.env')
  // A Python virtual environment is often a directory of this name.
  const hasUsual = existsSync(usual) && !statSync(usual).isDirectory()
  for (const path of paths ?? (hasUsual ? [usual] : [])) readEnvFile({ path }, outer, entries)
  return { ...outer, get: (name) => outer.get(name) ?? entries.get(name) }
}

function findDefaultFiles(start: string): string[] {
  for (let directory = start; ; directory = dirname(directory)) {
    const [main, override] = [DEFAULT_NAMES, OVERRIDE_NAMES].map((names) =>
      names.map((name) => join(directory, name)).find((path) => existsSync(path)),
    )
    if (main !== undefined) return override === undefined ? [main] : [main, override]
    if (directory === dirname(directory)) {
      throw new ConfigError(
        `Found no compose.yaml or docker-compose.yml in ${start} or its parents; name a file with -f`,
      )
    }
  }
}

class Loader {
  readonly #cwd: string
  readonly #documents = new Map<string, ComposeField[]>()
  #files = 0
  #services = 0
  #characters = 0

  constructor(cwd: string) {
    this.#cwd = cwd
  }

  /** Reads a file once, because it may be a pipe. */
  read(path: string): ComposeField[] {
    const known = this.#documents.get(path)
    if (known !== undefined) return known
    const name = relative(this.#cwd, path).startsWith('..') ? path : relative(this.#cwd, path)
    const documents = readYamlDocuments(path, MERGE_TAGS).map((value) => {
      const entries = new ComposeField(value, name).entries()
      // The first Compose format has its services at the top level.
      const isLegacy =
        entries.every(([key, field]) => field.isMapping && key !== 'services') &&
        entries.some(([, field]) => !field.get('image').isAbsent || !field.get('build').isAbsent)
      const unknown = entries.find(([key]) => !TOP_LEVEL.test(key))
      if (isLegacy || unknown === undefined) {
        return new ComposeField(isLegacy ? { services: value } : value, name)
      }
      throw unknown[1].error('unknown top-level key; a service belongs under "services"')
    })
    this.#documents.set(path, documents)
    this.#countFile(path, this.#documents.size)
    return documents
  }

  load(paths: readonly string[], scope: Scope, includers: readonly string[]): unknown {
    let merged: unknown = {}
    for (const path of paths) {
      if (includers.includes(path)) throw new ConfigError(`${path} includes itself`)
      for (const document of this.read(path)) {
        this.#countFile(path, ++this.#files)
        for (const item of this.#interpolate(document.get('include'), scope).items()) {
          merged = merge(merged, this.#include(item, scope, [...includers, path]))
        }
        merged = merge(merged, this.#convert(document, scope))
      }
    }
    return merged
  }

  #convert(document: ComposeField, scope: Scope): unknown {
    const section = (
      key: string,
      convert: (item: ComposeField, name: string) => unknown,
    ): unknown =>
      document.get(key).convert((items) =>
        Object.fromEntries(
          items
            .entries()
            .filter(([name]) => !name.startsWith('x-'))
            .map(([name, item]) => [name, item.convert((each) => convert(each, name))]),
        ),
      )
    const fileSource = (raw: ComposeField): FileSource => {
      const item = this.#interpolate(raw, scope)
      const [file, variable] = ['file', 'environment'].map((key) => item.get(key).optionalText())
      if (file !== undefined) return { path: hostPath(file, scope.directory) }
      const content =
        variable === undefined ? item.get('content').optionalText() : scope.variables.get(variable)
      return content === undefined ? {} : { content }
    }
    return {
      services: section('services', (item) => {
        if (++this.#services > MAX_SERVICES) throw item.error('the limit is 1,000 services')
        return merge(this.#service(item, document, scope, []), { scope })
      }),
      configs: section('configs', fileSource),
      secrets: section('secrets', fileSource),
    }
  }

  #include(
    item: ComposeField,
    { variables, directory }: Scope,
    includers: readonly string[],
  ): unknown {
    const paths = (field: ComposeField): string[] =>
      field.items().map((each) => hostPath(each.text(), directory))
    const option = (key: string): string[] => (item.isMapping ? paths(item.get(key)) : [])
    const files = item.isMapping ? option('path') : paths(item)
    const [own = dirname(files[0] ?? directory)] = option('project_directory')
    const envFiles = option('env_file')
    const scope = {
      directory: own,
      variables: withEnvFiles(variables, envFiles.length > 0 ? envFiles : undefined, own),
    }
    return applyReplacements(this.load(files, scope, includers))
  }

  #service(
    raw: ComposeField,
    document: ComposeField,
    scope: Scope,
    chain: readonly string[],
  ): unknown {
    if (chain.includes(raw.location)) throw raw.error('the service extends itself')
    if (chain.length > MAX_EXTENDS_DEPTH) throw raw.error('"extends" is nested more than 32 deep')
    const service = this.#interpolate(raw, scope)
    const own = normalizeService(service, scope.directory)
    const parent = service.get('extends')
    if (parent.isAbsent) return own
    const name = (parent.isMapping ? parent.get('service') : parent).text()
    const file = parent.isMapping ? parent.get('file').optionalText() : undefined
    const path = file === undefined ? null : hostPath(file, scope.directory)
    const source = (path === null ? [document] : this.read(path)).find(
      (each) => !each.get('services').get(name).isAbsent,
    )
    if (source === undefined) throw parent.error(`${file ?? 'the file'} has no service "${name}"`)
    const inner = path === null ? scope : { ...scope, directory: dirname(path) }
    const base = this.#service(source.get('services').get(name), source, inner, [
      ...chain,
      raw.location,
    ])
    return merge(applyReplacements(base), own)
  }

  #interpolate(root: ComposeField, { variables }: Scope): ComposeField {
    const expand = (field: ComposeField): unknown => {
      const { value } = field
      const result = typeof value === 'string' ? interpolate(value, variables, field.location) : ''
      // Each value counts too, because a large service can be extended many times.
      this.#characters += result.length + 64
      if (this.#characters > MAX_INTERPOLATED_CHARACTERS) {
        throw root.error('the project is too large with its variables and "extends" expanded')
      }
      if (Array.isArray(value)) return field.items().map((item) => item.convert(expand))
      if (!isYamlMapping(value)) return typeof value === 'string' ? result : value
      return Object.fromEntries(field.entries().map(([key, item]) => [key, item.convert(expand)]))
    }
    return root.withValue(root.convert(expand))
  }

  #countFile(path: string, count: number): void {
    if (count > MAX_FILES) throw new ConfigError(`${path}: a project may have at most 100 files`)
  }
}
