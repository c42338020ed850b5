// Finds the image that a service's Dockerfile starts from, with the variables and files that it adds.
import type { Startup } from '../model/container-spec.ts'
import { existsSync, globSync, statSync } from 'node:fs'
import { basename, posix, resolve } from 'node:path'
import { ConfigError } from '../../src/base/errors.ts'
import { readLimitedText } from '../../src/real/input-file.ts'
import { interpolate } from './interpolation.ts'
import type { BuildDefinition } from './service-definition.ts'

const WORD = /(?:"(?:\\.|[^"\\])*"|'[^']*'|[^\s"'])+/g
const INSTRUCTION = /^\s*(from|arg|env|copy|add|workdir|entrypoint|cmd)\s+(.*)/i

export interface BuildStage extends Startup {
  workingDirectory: string
  readonly image: string
  readonly environment: Map<string, string>
  /** Host paths by container path. */
  readonly files: Map<string, string>
}

/** `RUN` is not executed. Returns null if there is no local Dockerfile. */
export function readBuild(
  { context = '.', dockerfile = 'Dockerfile', dockerfile_inline: inline, target }: BuildDefinition,
  directory: string,
  buildArguments: ReadonlyMap<string, string>,
): BuildStage | null {
  const path = resolve(directory, context, dockerfile)
  if (inline === undefined && !existsSync(path)) return null
  const text = (inline ?? readLimitedText(path))
    .replaceAll(/^[ \t]*#.*\r?\n/gm, '')
    .replaceAll(/\\[ \t]*\r?\n/g, ' ')
  const declared = new Map<string, string>()
  const stages = new Map<string, BuildStage>()
  let stage: BuildStage | null = null
  const expand = (word: string): string => {
    const get = (name: string): string | undefined =>
      stage?.environment.get(name) ?? declared.get(name)
    const unquoted = word
      .replaceAll(/"((?:\\.|[^"\\])*)"|'([^']*)'/g, '$1$2')
      .replaceAll('\\"', '"')
    try {
      return interpolate(unquoted, { get, onUnset: () => undefined }, path)
    } catch (error) {
      // The Dockerfile of a skipped service may use syntax that only a builder knows.
      if (error instanceof ConfigError) return unquoted
      throw error
    }
  }
  for (const line of text.split('\n')) {
    const [, keyword = '', rest = ''] = INSTRUCTION.exec(line) ?? []
    const instruction = keyword.toUpperCase()
    const words = (parseList(rest) ?? rest.match(WORD) ?? [])
      .filter((word) => !word.startsWith('--'))
      .map(expand)
    const [first = '', ...others] = words
    const pairs = words.map((word) => word.split(/=(.*)/s))
    if (instruction === 'FROM') {
      if (target !== undefined && stages.has(target)) break
      const base: BuildStage | undefined = stages.get(first)
      const [environment, files] = [new Map(base?.environment), new Map(base?.files)]
      const defaults = { image: first, workingDirectory: '/', entrypoint: null, command: null }
      stage = { ...defaults, ...base, environment, files }
      stages.set(others[1] ?? '', stage)
    } else if (instruction === 'ARG') {
      for (const [name = '', value] of pairs) {
        declared.set(name, buildArguments.get(name) ?? value ?? declared.get(name) ?? '')
      }
    } else if (instruction === 'ENV') {
      const entries = first.includes('=') ? pairs : [[first, others.join(' ')]]
      for (const [name = '', value = ''] of entries) stage?.environment.set(name, value)
    } else if (stage === null) {
      continue
    } else if (instruction === 'WORKDIR') {
      stage.workingDirectory = posix.resolve(stage.workingDirectory, first)
    } else if (instruction === 'CMD' || instruction === 'ENTRYPOINT') {
      stage[instruction === 'CMD' ? 'command' : 'entrypoint'] = parseList(rest) ?? [
        'sh',
        '-c',
        rest,
      ]
    } else if (instruction !== '' && !rest.includes('--from')) {
      copyFiles(stage, words, resolve(directory, context))
    }
  }
  return stage
}

function copyFiles(stage: BuildStage, words: readonly string[], context: string): void {
  const destination = words.at(-1) ?? ''
  const target = posix.resolve(stage.workingDirectory, destination)
  const isDirectory = /(\/|\.|^\/tmp|\/bin)$/.test(destination) || target === stage.workingDirectory
  const sources = words
    .slice(0, -1)
    .flatMap((word) =>
      word.includes('*') ? globSync(`./${word.replaceAll(/\*+/g, '*')}`, { cwd: context }) : word,
    )
    .map((word) => resolve(context, `./${word}`))
    .filter((source) => existsSync(source))

  for (const source of sources) {
    const name = isDirectory && statSync(source).isFile() ? basename(source) : ''
    stage.files.set(posix.resolve(target, name), source)
  }
}

/** Returns null unless the arguments have the exec form, which is a JSON array. */
function parseList(text: string): string[] | null {
  try {
    const list: unknown = JSON.parse(text)
    return Array.isArray(list) ? list.map(String) : null
  } catch {
    return null
  }
}
