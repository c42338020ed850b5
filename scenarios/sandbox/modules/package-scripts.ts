// Finds the command that npm, pnpm or Yarn would run.
import { existsSync, readdirSync } from 'node:fs'
import { dirname, join, resolve } from 'node:path'
import { ConfigError } from '../../../src/base/errors.ts'
import { NotSimulatedError } from '../../../src/base/not-simulated-error.ts'
import { findPackage, type PackageScope } from './package-scope.ts'

export interface Invocation {
  readonly words: readonly string[]
  readonly cwd: string
  readonly env: Readonly<Record<string, string>>
}

const QUIET_FLAG = /^(-s|--silent|-q|--quiet|--if-present)$/
const DIRECTORY_FLAG = /^(-C|--dir|--prefix|--cwd)$/
const WORKSPACE_FLAGS: Readonly<Record<string, readonly string[]>> = {
  npm: ['-w', '--workspace'],
  pnpm: ['-F', '--filter'],
  yarn: ['workspace'],
}
const QUOTED = /'([^']*)'|"([^"$`\\]*)"/g
const RUN_NODE = 'Build the service first and run node directly, as in "node dist/main.js"'

export function unsupported(problem: string, remedy = RUN_NODE): ConfigError {
  return new NotSimulatedError(
    `--simulate ${problem}. ${remedy}, or omit --simulate to run in real time.`,
  )
}

/** `words` are the arguments of the package manager. */
export function expandScript(manager: string, { words, cwd, env }: Invocation): Invocation {
  const { directory, rest } = takeOptions(manager, words, cwd)
  const [verb = '', ...operands] = rest
  if (verb === 'exec') return { words: operands, cwd: directory, env }

  const isRun = /^run(-script)?$/.test(verb)
  const [name, ...args] = isRun ? operands : rest
  if (name === undefined || (manager === 'npm' && !isRun && verb !== 'start')) {
    throw unsupported(`runs a script of ${manager}, but found "${manager} ${words.join(' ')}"`)
  }

  const scope = findPackage(directory)
  const script = scope?.scripts?.[name]
  if (scope === null || script === undefined) {
    // Without such a script, pnpm and Yarn run the program of that name.
    if (manager !== 'npm' && !isRun && verb !== 'start') return { words: rest, cwd: directory, env }
    throw new ConfigError(`Found no npm script "${name}" in the package.json for ${directory}`)
  }

  const npmEnv = {
    ...env,
    INIT_CWD: cwd,
    npm_lifecycle_event: name,
    ...(scope.name !== undefined && { npm_package_name: scope.name }),
    ...(scope.version !== undefined && { npm_package_version: scope.version }),
  }
  const command = splitScript(manager, scope, name, scope.directory === cwd)
  return { words: [...command, ...args], cwd: scope.directory, env: npmEnv }
}

/** npm takes options up to `--`, and the others up to the script's name. */
function takeOptions(
  manager: string,
  words: readonly string[],
  cwd: string,
): { directory: string; rest: readonly string[] } {
  const queue = [...words]
  const rest: string[] = []
  const hasName = (): boolean => rest.some((word) => !/^(run|run-script|exec)$/.test(word))
  const takesOptions = (): boolean => manager === 'npm' || !hasName()
  const workspaceFlags = WORKSPACE_FLAGS[manager] ?? []
  let directory = cwd

  while (queue[0] !== undefined && queue[0] !== '--' && takesOptions()) {
    const word = queue.shift() ?? ''
    const [flag = '', inline] = word.split(/=(.*)/s)
    const takeValue = (): string => inline ?? queue.shift() ?? ''

    if (DIRECTORY_FLAG.test(flag)) directory = resolve(directory, takeValue())
    else if (workspaceFlags.includes(flag)) directory = findWorkspace(takeValue(), directory)
    else if (!word.startsWith('-')) rest.push(word)
    else if (!QUIET_FLAG.test(flag)) {
      throw unsupported(`does not support the ${manager} flag ${word}`, 'Remove the flag')
    }
  }

  // pnpm passes the separator on to a script.
  if (queue[0] === '--' && (manager !== 'pnpm' || !hasName())) queue.shift()
  return { directory, rest: [...rest, ...queue] }
}

/** The selector is a package's name, with or without its scope, or its directory. */
function findWorkspace(selector: string, cwd: string): string {
  const packages = listPackages(findWorkspaceRoot(cwd) ?? cwd)
  const exact = packages.filter(
    ({ name, directory }) => name === selector || directory === resolve(cwd, selector),
  )
  const unscoped = packages.filter(({ name }) => name?.endsWith(`/${selector}`))

  const [found, ...others] = exact.length > 0 ? exact : unscoped
  if (found !== undefined && others.length === 0) return found.directory
  throw unsupported(
    `runs one package of a workspace, but "${selector}" is not the name of exactly one`,
    `Name one of ${packages.map(({ name, directory }) => name ?? directory).join(', ')}`,
  )
}

function findWorkspaceRoot(directory: string): string | null {
  const scope = findPackage(directory)
  if (existsSync(join(directory, 'pnpm-workspace.yaml'))) return directory
  if (scope?.directory === directory && 'workspaces' in scope) return directory
  return dirname(directory) === directory ? null : findWorkspaceRoot(dirname(directory))
}

function listPackages(root: string): readonly PackageScope[] {
  return readdirSync(root, { withFileTypes: true })
    .filter((entry) => entry.isDirectory() && !/^(\.|(node_modules|dist)$)/.test(entry.name))
    .map(({ name }) => join(root, name))
    .flatMap((path) =>
      existsSync(join(path, 'package.json')) ? (findPackage(path) ?? []) : listPackages(path),
    )
}

/** Another step, such as a build, would change the user's files, so the error says how to run it. */
function splitScript(
  manager: string,
  { scripts = {}, directory }: PackageScope,
  name: string,
  isHere: boolean,
): readonly string[] {
  const script = scripts[name] ?? ''
  const masked = script.replaceAll(QUOTED, (text) => '_'.repeat(text.length))
  const [, before = '', last = ''] = /^(.*(?:&&|;))?(.*?)(?:\|.*|\d?>.*)?$/s.exec(masked) ?? []
  const command = script.slice(before.length, before.length + last.length).trim()
  const problem = `runs one simple command, but the npm script "${name}" is "${script}"`
  if (/[&<()$`\\"'*?~#\n]/.test(last) || /(^|&&|;)\s*(cd|export|set|source|\.)\s/.test(before)) {
    throw unsupported(problem)
  }

  const hook = [`pre${name}`, `post${name}`].find((other) => other in scripts)
  if (hook === undefined && command === script.trim()) {
    const words = script.match(/(?:'[^']*'|"[^"]*"|\S)+/g) ?? []
    return words.map((word) => word.replaceAll(QUOTED, '$1$2'))
  }

  const build = script.slice(0, before.length).replace(/\s*(&&|;)$/, '')
  const steps = [
    ...(hook === `pre${name}` ? [`${manager} run ${hook}`] : []),
    ...(build === '' ? [] : [`npx -c '${build.replaceAll("'", String.raw`'\''`)}'`]),
  ]
  const first = steps.length > 0 ? `run "${steps.join(' && ')}" once, and then ` : ''
  throw unsupported(
    hook === undefined ? problem : `runs one command, but ${manager} would also run "${hook}"`,
    `In ${isHere ? 'this directory' : directory}, ${first}use the command "${command}"`,
  )
}
