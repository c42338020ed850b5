// `nest start` writes a build and runs it in a child process. A simulation compiles the same sources in memory.
import { existsSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { parseArgs } from 'node:util'
import { attempt } from '../../../src/base/attempt.ts'
import { readText } from './package-scope.ts'
import { unsupported } from './package-scripts.ts'

const BUILD_FIRST = 'Run "npx nest build" once, and then use its output, as in "node dist/main.js"'
const TEXT = { type: 'string' } as const
const OPTIONS = {
  config: { ...TEXT, short: 'c' },
  path: { ...TEXT, short: 'p' },
  entryFile: TEXT,
  sourceRoot: TEXT,
  'env-file': { ...TEXT, multiple: true },
} as const

interface Project {
  readonly sourceRoot?: string
  readonly entryFile?: string
  readonly exec?: string
  readonly compilerOptions?: { readonly tsConfigPath?: string; readonly plugins?: unknown[] }
  readonly projects?: Readonly<Record<string, Project>>
}

/** Returns the equivalent arguments of ts-node. */
export function expandNestStart(words: readonly string[], cwd: string): readonly string[] {
  const end = words.includes('--') ? words.indexOf('--') : words.length
  const parsed = attempt(() =>
    parseArgs({ args: words.slice(0, end), options: OPTIONS, allowPositionals: true }),
  )
  if (parsed?.positionals[0] !== 'start') {
    const flags = Object.keys(OPTIONS).map((name) => `--${name}`)
    const remedy = `Use "nest start", with no flags but ${flags.join(', ')}`
    throw unsupported(`does not support "nest ${words.join(' ')}"`, remedy)
  }

  const { values } = parsed
  const project = readProject(resolve(cwd, values.config ?? 'nest-cli.json'), parsed.positionals[1])
  const { sourceRoot = 'src', entryFile = 'main', exec = 'node' } = { ...project, ...values }
  if (exec !== 'node' || (project.compilerOptions?.plugins ?? []).length > 0) {
    throw unsupported('does not apply the "plugins" or "exec" of the Nest CLI', BUILD_FIRST)
  }

  const hasBuildConfig = existsSync(join(cwd, 'tsconfig.build.json'))
  const tsconfig =
    values.path ??
    project.compilerOptions?.tsConfigPath ??
    (hasBuildConfig ? 'tsconfig.build.json' : 'tsconfig.json')

  return [
    `--tsconfig=${tsconfig}`,
    ...(values['env-file'] ?? []).map((file) => `--env-file-if-exists=${file}`),
    join(sourceRoot, entryFile),
    ...words.slice(end + 1),
  ]
}

function readProject(file: string, name: string | undefined): Project {
  const root = existsSync(file) ? attempt(() => JSON.parse(readText(file)) as Project) : {}
  if (root === null) throw unsupported(`cannot read ${file}`, BUILD_FIRST)
  if (name === undefined) return root

  const own = root.projects?.[name]
  if (own === undefined) throw unsupported(`found no project "${name}" in ${file}`, BUILD_FIRST)
  return { ...root, ...own, compilerOptions: { ...root.compilerOptions, ...own.compilerOptions } }
}
