// Reduces a service's command line to the script and options that Node would run.
import { existsSync, readFileSync } from 'node:fs'
import { basename, resolve } from 'node:path'
import { parseEnv } from 'node:util'
import { ConfigError } from '../../../src/base/errors.ts'
import { expandNestStart } from './nest-start.ts'
import { expandScript, unsupported } from './package-scripts.ts'
import { NotSimulatedError } from '../../../src/base/not-simulated-error.ts'

type Env = Readonly<Record<string, string>>

/** `strip` and `transform` are Node's own TypeScript support. */
export type TypeScriptMode = 'strip' | 'transform' | 'tsx' | 'ts-node'

export interface NodeCommand {
  /** An absolute path, as in `process.argv[1]`. It may lack its extension. */
  readonly entry: string
  readonly args: readonly string[]
  readonly execArgv: readonly string[]
  readonly cwd: string
  readonly env: Env
  readonly inspectFlags: readonly string[]
  /** Accepted flags that have no effect in a simulation, which the caller reports. */
  readonly ignoredFlags: readonly string[]
  readonly requires: readonly string[]
  readonly imports: readonly string[]
  readonly loaders: readonly string[]
  readonly conditions: readonly string[]
  readonly unhandledRejections: (typeof REJECTION_MODES)[number]
  readonly hidesWarnings: boolean
  readonly typeScript: TypeScriptMode
  readonly tsconfig: string | null
}

interface Flag {
  readonly name: string
  readonly value: string
  readonly text: string
}

type Launcher = 'node' | 'tsx' | 'ts-node'

const LAUNCHERS = new Map<string, Launcher>([
  ['node', 'node'],
  ['nodejs', 'node'],
  ['tsx', 'tsx'],
  ['ts-node', 'ts-node'],
  ['ts-node-esm', 'ts-node'],
])

const ALIASES: Env = {
  '-r': '--require',
  '-C': '--conditions',
  '-P': '--tsconfig',
  '--project': '--tsconfig',
  '--experimental-loader': '--loader',
}

const VALUE_FLAG =
  /^--(require|import|loader|conditions|env-file(-if-exists)?|tsconfig|disable-warning|inspect-port|unhandled-rejections|dns-result-order)$/
const INSPECT_FLAG = /^--inspect(-brk|-wait|-port|-publish-uid)?$/
const APPLIED_FLAG =
  /^--(require|import|conditions|env-file(-if-exists)?|experimental-transform-types|unhandled-rejections|no-warnings)$/
/** These ask for the default behaviour. */
const DEFAULT_FLAG =
  /^--experimental-(strip-types|sqlite|require-module|detect-module|modules|json-modules|fetch)$/
const IGNORED_FLAG =
  /^--(enable-source-maps|no-deprecation|disable-warning|trace-(warnings|deprecation|uncaught|exit)|max-(old|semi)-space-size|dns-result-order|use-(openssl|system|bundled)-ca)$/
const LAUNCHER_FLAG: Readonly<Record<Launcher, RegExp | null>> = {
  node: null,
  tsx: /^--(tsconfig|no-cache)$/,
  'ts-node': /^(-T|--(tsconfig|transpile-only|transpileOnly|files|esm))$/,
}

/** The loader does the work of these hooks itself. */
const TSX_HOOK = /^tsx(\/(esm|cjs))?$/
const TS_NODE_HOOK = /^ts-node\/(register|esm)(\/(transpile-only|files))?$/
const PATHS_HOOK = 'tsconfig-paths/register'
const IMPORT_HOOK = /(import-in-the-middle|@opentelemetry\/instrumentation)\/hook\.mjs$/

const REJECTION_MODES = ['throw', 'strict', 'warn', 'warn-with-error-code', 'none'] as const

const MAX_SCRIPT_DEPTH = 8

/** Throws a ConfigError unless the command starts exactly one Node process. */
export function parseNodeCommand(
  command: readonly string[],
  cwd: string,
  env: Readonly<Record<string, string | undefined>>,
): NodeCommand {
  const defined = Object.entries(env).filter(([, value]) => value !== undefined)
  return parseWords(command, resolve(cwd), Object.fromEntries(defined) as Env, 0)
}

function parseWords(words: readonly string[], cwd: string, env: Env, depth: number): NodeCommand {
  const [first = '', ...rest] = words
  const [, variable, value = ''] = /^([A-Za-z_]\w*)=(.*)$/s.exec(first) ?? []
  if (variable !== undefined) return parseWords(rest, cwd, { ...env, [variable]: value }, depth)

  const program = basename(first).replace(/\.(exe|cmd)$/i, '')
  if (['env', 'cross-env', 'exec'].includes(program)) return parseWords(rest, cwd, env, depth)
  if (program === 'nest') return parseLauncher('ts-node', expandNestStart(rest, cwd), cwd, env)
  if (['npm', 'pnpm', 'yarn'].includes(program)) {
    if (depth === MAX_SCRIPT_DEPTH) throw new ConfigError(`"${words.join(' ')}" runs itself`)
    const script = expandScript(program, { words: rest, cwd, env })
    return parseWords(script.words, script.cwd, script.env, depth + 1)
  }
  if (program === 'npx') {
    const start = rest.findIndex((word) => !/^(-y|--yes|--no|--no-install|--)$/.test(word))
    return parseWords(rest.slice(start), cwd, env, depth)
  }

  const launcher = LAUNCHERS.get(program)
  if (launcher === undefined) {
    throw unsupported(
      `runs node, tsx, ts-node, nest start or an npm script, but found "${words.join(' ')}"`,
    )
  }
  return parseLauncher(launcher, rest, cwd, env)
}

/** Removes the leading flags from `words`. */
function takeFlags(words: string[]): readonly Flag[] {
  const flags: Flag[] = []
  while (words[0]?.startsWith('-') === true) {
    const text = words.shift() ?? ''
    if (text === '--') break

    const [given = '', inline] = text.split(/=(.*)/s)
    const name = ALIASES[given] ?? given.replaceAll('_', '-')
    const value = inline ?? (VALUE_FLAG.test(name) ? words.shift() : '')
    if (value === undefined) throw new ConfigError(`The Node flag ${given} requires a value`)
    flags.push({ name, value, text: value === '' ? given : `${given}=${value}` })
  }
  return flags
}

function parseNodeOptions(text: string): readonly Flag[] {
  const words = (text.match(/(?:"(?:\\.|[^"\\])*"|\S)+/g) ?? []).map((word) =>
    word.replaceAll(/"((?:\\.|[^"\\])*)"/g, (_, inner: string) => inner.replaceAll(/\\(.)/g, '$1')),
  )
  const flags = takeFlags(words)
  if (words.length > 0) throw unsupported(`does not support NODE_OPTIONS="${text}"`)
  return flags
}

function readEnvFiles(flags: readonly Flag[], cwd: string): Env {
  const env = {}
  for (const { name, value } of flags.filter((flag) => flag.name.startsWith('--env-file'))) {
    const file = resolve(cwd, value)
    if (existsSync(file)) Object.assign(env, parseEnv(readFileSync(file, 'utf8')))
    else if (name === '--env-file') throw new ConfigError(`The --env-file ${file} does not exist`)
  }
  return env
}

function isTypeScriptHook(specifier: string): boolean {
  return TSX_HOOK.test(specifier) || TS_NODE_HOOK.test(specifier)
}

export function isImportHook(specifier: string): boolean {
  return IMPORT_HOOK.test(specifier)
}

function isSupported({ name, value }: Flag, launcher: Launcher): boolean {
  if (name === '--loader') return isTypeScriptHook(value) || isImportHook(value)

  const patterns = [APPLIED_FLAG, DEFAULT_FLAG, INSPECT_FLAG, IGNORED_FLAG, LAUNCHER_FLAG[launcher]]
  return patterns.some((pattern) => pattern?.test(name) === true)
}

function selectTypeScriptMode(launcher: Launcher, flags: readonly Flag[]): TypeScriptMode {
  if (launcher !== 'node') return launcher

  const hooks = flags.filter(({ name }) => /^--(require|import|loader)$/.test(name))
  if (hooks.some(({ value }) => TSX_HOOK.test(value))) return 'tsx'
  if (hooks.some(({ value }) => TS_NODE_HOOK.test(value))) return 'ts-node'
  return flags.some(({ name }) => name === '--experimental-transform-types') ? 'transform' : 'strip'
}

function parseRejectionMode(value = 'throw'): NodeCommand['unhandledRejections'] {
  const mode = REJECTION_MODES.find((each) => each === value)
  if (mode !== undefined) return mode
  throw new ConfigError(
    `--unhandled-rejections must be one of ${REJECTION_MODES.join(', ')}, but is "${value}"`,
  )
}

function parseLauncher(
  launcher: Launcher,
  words: readonly string[],
  cwd: string,
  givenEnv: Env,
): NodeCommand {
  const rest = [...words]
  const ownFlags = takeFlags(rest)
  const env = { ...readEnvFiles(ownFlags, cwd), ...givenEnv }
  const flags = [...parseNodeOptions(env.NODE_OPTIONS ?? ''), ...ownFlags]

  const unknown = flags.find((flag) => !isSupported(flag, launcher))
  if (unknown !== undefined) {
    const origin = ownFlags.includes(unknown) ? launcher : 'NODE_OPTIONS'
    throw new NotSimulatedError(
      `--simulate does not support the ${origin} flag ${unknown.text}. Remove the flag, or omit --simulate to run in real time.`,
    )
  }

  const [script, ...args] = rest
  if (script === undefined) throw unsupported(`requires a script after "${launcher}"`)
  if (launcher === 'tsx' && script === 'watch') throw unsupported('does not support "tsx watch"')

  const typeScript = selectTypeScriptMode(launcher, flags)
  const hasRunner = typeScript === 'tsx' || typeScript === 'ts-node'
  const valuesOf = (name: string): string[] =>
    flags.filter((flag) => flag.name === name).map((flag) => flag.value)
  const textsOf = (names: RegExp): string[] =>
    flags.filter((flag) => names.test(flag.name)).map((flag) => flag.text)
  const isPreload = (specifier: string): boolean =>
    !isTypeScriptHook(specifier) && !(hasRunner && specifier === PATHS_HOOK)
  const tsconfig =
    valuesOf('--tsconfig').at(-1) ??
    (typeScript === 'tsx' ? env.TSX_TSCONFIG_PATH : env.TS_NODE_PROJECT)
  if (hasRunner && tsconfig !== undefined && !existsSync(resolve(cwd, tsconfig))) {
    throw new ConfigError(`The tsconfig file ${resolve(cwd, tsconfig)} does not exist`)
  }

  return {
    entry: resolve(cwd, script),
    args,
    execArgv: words.slice(0, -rest.length),
    cwd,
    env,
    inspectFlags: textsOf(INSPECT_FLAG),
    ignoredFlags: textsOf(IGNORED_FLAG),
    requires: valuesOf('--require').filter(isPreload),
    imports: valuesOf('--import').filter(isPreload),
    loaders: valuesOf('--loader').filter(isImportHook),
    conditions: valuesOf('--conditions'),
    unhandledRejections: parseRejectionMode(valuesOf('--unhandled-rejections').at(-1)),
    hidesWarnings: env.NODE_NO_WARNINGS === '1' || valuesOf('--no-warnings').length > 0,
    typeScript,
    tsconfig: tsconfig === undefined ? null : resolve(cwd, tsconfig),
  }
}
