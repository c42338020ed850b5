// Runs one command of a service. Each `sh` process in it is an instance of the interpreter. A host
// shell would give a Compose file the user's privileges, and patterns cannot tell what a script
// creates. Where the interpreter is known to differ from Bash, the script stops with its line.
import { AsyncLocalStorage } from 'node:async_hooks'
import { isUtf8 } from 'node:buffer'
import { posix } from 'node:path'
import { setImmediate } from 'node:timers/promises'
import {
  Bash,
  defineCommand,
  getCommandNames,
  type CustomCommand,
  type ExecResult,
  type ResolvedCommandContext,
} from 'just-bash/browser'
import { messageOf } from '../../src/base/errors.ts'
import { decodeConfigText } from '../../src/base/properties-text.ts'
import type { ContainerFiles } from '../model/container-files.ts'
import { UnsupportedCall } from '../model/program.ts'
import {
  FAILURE,
  MAX_OUTPUT_BYTES,
  SUCCESS,
  type CommandCall,
  type CallingShell,
  type Output,
  type ProcessOptions,
  type ShellCommand,
  type ShellOptions,
  type ShellProcess,
  type SourcedFile,
} from './command.ts'
import { exitAtUnsetVariables } from './corrections.ts'
import type { ScriptCoverage } from './coverage.ts'
import { Jobs } from './jobs.ts'
import { TEXT_MARK, UTILITY_MARK } from './library-utilities.ts'
import { parseScript } from './parser.ts'
import { PROCESS_COMMANDS } from './process-commands.ts'
import type { Location } from './location.ts'
import {
  LOCATION_VARIABLE,
  PRELUDE,
  REDIRECTED_VARIABLE,
  Rewriter,
  RUN,
  USE_VARIABLE,
} from './rewriter.ts'
import { ResultUse } from './result-use.ts'
import { ScriptFiles } from './script-files.ts'
import {
  simpleCommand,
  statement,
  tested,
  word,
  type Script,
  type Statement,
} from './syntax-tree.ts'
import { ERRTRACE_VARIABLE, Traps } from './traps.ts'
import { UTILITIES } from './utilities.ts'

const MAX_STEPS = 100_000
/** The corrections add groups and tests, which do not count. */
const STEP = /^bash:cmd:(?!Group|ConditionalCommand)/
const MAX_DEPTH = 32
const EXECUTION_LIMITS = {
  maxOutputSize: MAX_OUTPUT_BYTES,
  maxStringLength: MAX_OUTPUT_BYTES,
  maxAwkIterations: 1_000_000,
  // `MAX_STEPS` applies instead, to all processes together.
  maxCommandCount: 10 * MAX_STEPS,
}
/** The interpreter's exit code when it reaches one of its own limits. */
const LIMIT_EXIT_CODE = 126
/** The name of a limit that an idle script exceeds on purpose. */
const IDLE_LIMIT = '__idle'
const INTERPRETER_ERROR = /(?<=^bash: )(?!__idle).*|^\w+: unbound variable/gm
/** These commands also run in a job that is suspended. */
const BOOKKEEPING = /^__(job|test|trap)/
const INTERNAL_VARIABLE = /^__($|location$|use|trap_|attribute_|function_|number\d|PIPESTATUS)/
const UNRUN_TRAP = 'Kafkette could not run this trap at the end of its subshell'
const PATH = '/usr/local/bin:/usr/bin:/bin'
const SHEBANG = /^#! *(?:\S*\/env +(?:-S +)?)?(.*)/
/** Projects mount copies of Kafka's launchers and of wait-for-it, which are built in. */
const STOCK_SCRIPT = /kafka-run-class|WAITFORIT_|wait_for_wrapper/
/** These programs change only the files that their arguments name. */
const FILE_TOOL = /(^|\/)(keytool|openssl)$/

export type ShellOutcome = { readonly at: Location } & (
  | {
      readonly kind: 'exited'
      readonly exitCode: number
      readonly stdout: string
      readonly stderr: string
    }
  /** The command sleeps forever, or has become the service's server. */
  | { readonly kind: 'idle' }
  | { readonly kind: 'stopped'; readonly reason: string; readonly concernsSecurity: boolean }
)

/** The processes of a container share its files, and the interpreter does not say which one reads. */
const runningShell = new AsyncLocalStorage<CallingShell>()

/** A shell stops if it needs one of these files and the real content is unknown. */
export function createFiles(files: ContainerFiles, isServer: boolean): ScriptFiles {
  return new ScriptFiles(files, isServer, (reason) => runningShell.getStore()?.stop(reason))
}

export class Shell implements CallingShell {
  readonly options: ShellOptions
  readonly files: ScriptFiles
  readonly jobs = new Jobs()
  /** The command that is running. */
  at: Location = { file: '', line: 1, use: ResultUse.NONE }
  /** The errors that the interpreter printed before it continued. */
  readonly errors = new Set<string>()
  /** The commands that were assumed to block forever, and what would run if they returned. */
  readonly assumedIdle: { readonly at: Location; readonly remainingText: string }[] = []
  /** The first skipped program that may have changed a server. */
  skippedProgram: string | null = null
  readonly #commands: ReadonlyMap<string, ShellCommand>
  readonly #rewriter = new Rewriter(
    (at) => (this.at = at),
    (reason) => this.stop(reason),
  )
  readonly #traps = new Traps()
  #depth = 0
  #ended = new AbortController()
  #stopped = new AbortController()
  #outcome: ShellOutcome | null = null
  /** Its output has the paths that the interpreter removes from its result. */
  #limitError: Partial<ExecResult> | null = null
  #process: ProcessOptions = {}
  #steps = 0

  constructor(options: ShellOptions) {
    this.options = options
    this.files = options.files ?? createFiles(options.service.files, options.isServer)
    this.#commands = new Map(
      Object.entries({
        ...UTILITIES,
        ...PROCESS_COMMANDS,
        ...this.jobs.commands,
        ...this.#traps.commands,
        ...options.commands,
      }),
    )
  }

  /** Aborts when the command has been stopped, or is idle. */
  get signal(): AbortSignal {
    return this.#ended.signal
  }

  get coverage(): ScriptCoverage {
    return this.#rewriter.coverage
  }

  /** Runs a command of the Compose file. `source` names it in locations. Files outlast the call. */
  run(
    words: readonly string[],
    source: string,
    process: ProcessOptions = {},
  ): Promise<ShellOutcome> {
    this.#process = process
    return runningShell.run(this, () => this.#run(words, source))
  }

  async #run(words: readonly string[], source: string): Promise<ShellOutcome> {
    const { files, hostname } = this.options.service
    const { cwd = '.', stdin = Buffer.of() } = this.#process
    const environment = { ...this.options.service.environment, ...this.#process.env }
    this.at = { file: source, line: 1, use: ResultUse.NONE }
    this.#ended = new AbortController()
    this.#stopped = new AbortController()
    this.#outcome = null
    this.#limitError = null
    await this.#mount()

    const env = { HOME: '/root', HOSTNAME: hostname, ...environment }
    const {
      exitCode,
      stdout = '',
      stderr = '',
    } = await this.interpret({
      text: 'command "$@"',
      file: null,
      name: 'sh',
      flags: [],
      args: words,
      env: { ...env, PATH: [environment['PATH'], PATH].filter(Boolean).join(':') },
      cwd: posix.resolve(files.workingDirectory, cwd),
      stdin,
    })

    for (const { action, at } of this.#traps.pending) {
      this.coverage.traps.push(action)
      this.#outcome ??= { kind: 'stopped', at, reason: UNRUN_TRAP, concernsSecurity: false }
    }
    this.#traps.pending.clear()
    return (
      this.#outcome ?? { kind: 'exited', at: this.at, exitCode, stdout: String(stdout), stderr }
    )
  }

  /** Ends the command. No program runs afterwards, so none receives a guessed argument. */
  stop(reason: string, concernsSecurity = false): void {
    this.#end({ kind: 'stopped', at: this.at, reason, concernsSecurity })
    if (this.#outcome?.kind === 'stopped') this.#stopped.abort()
  }

  /** Treats the running program as one that never returns. Unless `isCertain`, that is a guess. */
  idle({ isCertain = false } = {}): Output {
    // The other commands of a pipeline run even if this one blocks.
    if (!isCertain || this.at.use === ResultUse.OUTPUT)
      this.assumedIdle.push({ at: this.at, remainingText: this.coverage.stack.remainingText() })

    if (!this.jobs.suspend()) this.#end({ kind: 'idle', at: this.at })
    return SUCCESS
  }

  /** Runs a program or a script file. Throws `UnsupportedCall`. */
  async spawn([name, ...args]: readonly string[], call: CommandCall): Promise<Output> {
    this.#step()
    this.#rewriter.loaded = []
    if (this.signal.aborted) return FAILURE
    if (name === undefined || (this.jobs.isSuspended && !BOOKKEEPING.test(name))) return SUCCESS

    const command = this.#findCommand(name)
    const path = this.#findFile(name, call)
    const text = path === null || this.isImageProgram(path) ? null : this.readScript(path)
    if (path !== null && text !== null && !text.includes('\0')) {
      const interpreter = SHEBANG.exec(text)?.[1]?.trim().split(/\s+/) ?? ['sh']
      return this.spawn([...interpreter, path, ...args], call)
    }

    if (command !== undefined) return command({ ...call, args })
    const isFile = path === null && /\/|\.sh$/.test(name)
    const problem = isFile ? `${name} is not in its mounts` : `Kafkette cannot run ${name}`
    return this.skip(name, { ...call, args }, problem)
  }

  /** Continues without a program. Throws `UnsupportedCall` if the script uses its result. */
  skip(name: string, { args, cwd }: CommandCall, problem: string): Output {
    const isFileTool = FILE_TOOL.test(name)
    if (this.at.use > (isFileTool ? ResultUse.CHAINED : ResultUse.NONE))
      throw new UnsupportedCall(problem)

    for (const path of isFileTool ? args.filter(Boolean) : ['/'])
      this.files.markUnknown(posix.resolve(cwd, path), `${name} may have changed it`)
    if (!isFileTool) this.skippedProgram ??= name

    this.options.warn(`${problem}; continuing without it`)
    return SUCCESS
  }

  /** Whether this file is a placeholder for a program that a built-in command implements. */
  isImageProgram(path: string): boolean {
    if (this.#commands.has(path) && !this.files.isProvided(path)) return true
    return this.#findCommand(path) !== undefined && STOCK_SCRIPT.test(this.readScript(path))
  }

  /** Accepts a script that an editor on Windows has saved. */
  readScript(path: string): string {
    return decodeConfigText(this.files.read(path))
      .replace(/^\uFEFF/, '')
      .replaceAll('\r\n', '\n')
  }

  /** Loads the text of `eval`, `source` or a trap. The calling process runs it next, with `status` as `$?`. */
  async load(text: string | null, status: number, source?: SourcedFile): Promise<Output> {
    const restore = tested(simpleCommand('__return', word(String(status))))
    if (text === null) {
      this.#rewriter.loaded = [restore]
      return SUCCESS
    }

    const script = await this.#compile(text, source?.file ?? null)
    const own = source ? this.#rewriter.asSourced(script, source.args) : script.statements
    this.#rewriter.loaded = script.statements.length > 0 ? [restore, ...own] : []
    return SUCCESS
  }

  /** Runs a script in a new shell process. Throws `UnsupportedCall`. */
  async interpret(process: ShellProcess): Promise<Output> {
    if (this.#depth > MAX_DEPTH) {
      throw new UnsupportedCall(`it nests over ${MAX_DEPTH} shells`)
    }

    const setup = `set ${[...process.flags, '--', ...process.args].map(quote).join(' ')}`
    const { statements } = await this.#parse(setup, null)
    const script = await this.#compile(process.text, process.file, process.flags)

    const hasErrtrace = process.flags.some((flag) => /^(-E|errtrace)$/.test(flag))
    const env = { ...process.env, ...(hasErrtrace && { [ERRTRACE_VARIABLE]: 'true' }) }

    this.#depth += 1
    try {
      const mark = statement(simpleCommand('/usr/bin/echo', word('-n'), word(TEXT_MARK)))
      const main = [mark, ...statements, ...this.#rewriter.withExitTrap(script)]
      return await this.#execute(main, { ...process, env })
    } finally {
      this.#depth -= 1
    }
  }

  async #execute(main: Statement[], { env, cwd, name, stdin }: ShellProcess): Promise<Output> {
    const prelude = await this.#parse(PRELUDE, null)
    const bash = new Bash({
      fs: this.files,
      env: { ...env, PWD: cwd },
      cwd,
      // It would replace globals that the rest of this process uses.
      defenseInDepth: false,
      processInfo: { uid: 0, gid: 0 },
      executionLimits: EXECUTION_LIMITS,
      coverage: { hit: (feature) => STEP.test(feature) && this.#step() },
      customCommands: this.#customCommands(),
    })
    const pending = [main]
    bash.registerTransformPlugin({
      name: 'rewrite',
      transform: ({ ast }) => {
        if (isUtilityCall(ast)) return { ast }

        // Utilities such as `find -exec` run commands too, and so does arithmetic.
        const at = { ...this.at, use: ResultUse.OUTPUT }
        const own = pending.pop() ?? this.#rewriter.rewrite(ast, at, true).statements
        return {
          ast: {
            ...ast,
            statements: [...prelude.statements, ...this.#rewriter.inheritedFunctions(), ...own],
          },
        }
      },
    })

    const { exitCode, stdout, ...result } = await bash.exec(':', {
      env: { 0: name },
      stdin: stdin.toString('latin1'),
      stdinKind: 'bytes',
      signal: this.#stopped.signal,
    })
    const stderr = this.#limitError?.stderr ?? result.stderr

    this.files.checkTests()
    if (exitCode === LIMIT_EXIT_CODE) this.stop('it exceeds a limit on output, loops or recursion')
    for (const error of stderr.match(INTERPRETER_ERROR) ?? []) {
      if (this.#outcome?.kind !== 'stopped') this.errors.add(error)
    }
    return { exitCode, stdout: stdout.replace(TEXT_MARK, ''), stderr }
  }

  /** Only `RUN` is ever called. The others are registered so that `command -v` finds them. */
  #customCommands(): CustomCommand[] {
    const own = new Set(getCommandNames())
    const names = [...this.#commands.keys()].filter(
      (name) =>
        !name.includes('/') &&
        !own.has(name) &&
        !this.files.isProvided(`/usr/bin/${name}`) &&
        !this.files.isProvided(`/bin/${name}`),
    )
    return [
      defineCommand(posix.basename(RUN), (args, context) => this.#call(args, context)),
      ...names.map((name) =>
        defineCommand(name, (args, context) => this.#call([name, ...args], context)),
      ),
    ]
  }

  async #call(words: readonly string[], context: ResolvedCommandContext): Promise<ExecResult> {
    const at = this.#rewriter.locations[Number(context.env.get(LOCATION_VARIABLE))] ?? this.at
    const inherited = Object.values(ResultUse).filter((use) => context.env.has(USE_VARIABLE + use))
    this.#rewriter.reach(at)
    this.at = {
      ...at,
      use: Math.max(at.use, ...inherited),
      ...(context.env.has(REDIRECTED_VARIABLE) && { isRedirected: true }),
    }
    const isCaptured = this.at.use === ResultUse.OUTPUT || this.at.isRedirected === true
    const isStreamed = !isCaptured && (this.#depth === 1 || this.#process.streamsScripts === true)
    const write = isStreamed ? this.#process.write : undefined

    const env = Object.fromEntries(
      Object.entries(context.exportedEnv ?? {}).filter(([name]) => !INTERNAL_VARIABLE.test(name)),
    )
    const stdin = Buffer.from(context.stdin as unknown as string, 'latin1')
    // Lets this process handle signals and serve its sockets.
    await setImmediate()

    try {
      const call = { shell: this, args: [], env, cwd: context.cwd, stdin, write, context }
      const output = await this.spawn(words, call)
      write?.(output)

      const { exitCode } = output
      const { stdout = '', stderr = '' } = write === undefined ? output : {}
      const isBinary = typeof stdout !== 'string' && !isUtf8(stdout)
      if (isBinary && this.#rewriter.keepsBytes(at))
        return { exitCode, stderr, stdout: stdout.toString('latin1'), stdoutKind: 'bytes' }
      if (isBinary && isCaptured)
        throw new UnsupportedCall(`the output of ${words[0]} is not UTF-8`)
      return { exitCode, stderr, stdout: String(stdout), stdoutKind: 'text' }
    } catch (error) {
      this.stop(messageOf(error), error instanceof UnsupportedCall && error.concernsSecurity)
      return { exitCode: 1, stdout: '', stderr: '' }
    } finally {
      if (this.#outcome?.kind === 'idle') this.#unwind(context)
    }
  }

  /** An abort would discard the errors that the interpreter has printed, but a limit collects them. */
  #unwind({ executionScope }: ResolvedCommandContext): void {
    try {
      executionScope?.consumeLimited(IDLE_LIMIT, 1, 0)
    } catch (error) {
      this.#limitError = error as Partial<ExecResult>
      throw error
    }
  }

  async #compile(
    text: string,
    file: string | null,
    flags: readonly string[] = [],
  ): Promise<Script> {
    // A script inside the Compose file has lines of its own. One inside another script does not.
    const source = file ?? (this.#depth > 1 ? null : this.at.file)
    const start = source === null ? this.at : { ...this.at, file: source, line: 1 }
    const script = exitAtUnsetVariables(await this.#parse(text, source), flags)
    return this.#rewriter.rewrite(script, start, source === null)
  }

  async #parse(text: string, file: string | null): Promise<Script> {
    const result = await parseScript(text)
    if (result.type === 'Script') return result

    if (file !== null) this.at = { ...this.at, file, line: result.line }
    throw new UnsupportedCall(`syntax error: ${result.message}`)
  }

  async #mount(): Promise<void> {
    await this.files.mount()
    // For tests such as `[ -x /opt/kafka/bin/kafka-topics.sh ]`.
    for (const name of this.#commands.keys())
      this.files.addPlaceholder(posix.resolve('/usr/bin', name))
  }

  #findCommand(name: string): ShellCommand | undefined {
    // `kafka-topics.sh` is `kafka-topics`, but `wait.sh` is not `wait`.
    const stem = posix.basename(name, '.sh')
    const base = Object.hasOwn(this.options.commands, stem) ? stem : posix.basename(name)
    return this.#commands.get(name) ?? this.#commands.get(base)
  }

  #findFile(name: string, { cwd, env }: CommandCall): string | null {
    for (const directory of name.includes('/') ? [''] : (env['PATH'] ?? PATH).split(':')) {
      const path = posix.resolve(cwd, directory, name)
      const isPlaceholder = /^(\/usr)?\/bin\//.test(path) && !this.files.isProvided(path)
      if (!isPlaceholder && this.files.has(path)) return path
    }
    return null
  }

  #step(): void {
    this.#steps += 1
    if (this.#steps > MAX_STEPS) this.stop('it has not finished after 100,000 steps')
    this.files.checkTests()
    this.options.onStep()
  }

  #end(outcome: ShellOutcome): void {
    this.#outcome ??= outcome
    this.#ended.abort()
  }
}

function isUtilityCall({ statements }: Script): boolean {
  const command = statements[0]?.pipelines[0]?.commands[0]
  return command?.type === 'SimpleCommand' && command.assignments[0]?.name === UTILITY_MARK
}

function quote(text: string): string {
  return `'${text.replaceAll("'", String.raw`'\''`)}'`
}
