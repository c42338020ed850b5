// The input and output types of a shell command.
import { posix } from 'node:path'
import type { ResolvedCommandContext } from 'just-bash/browser'
import type { ContainerSpec } from '../model/container-spec.ts'
import type { ScriptCoverage } from './coverage.ts'
import type { Location } from './location.ts'
import type { ScriptFiles } from './script-files.ts'

export interface ShellOptions {
  readonly service: Pick<ContainerSpec, 'environment' | 'files' | 'hostname'>
  readonly isServer: boolean
  /** The files of a running container, which its processes share. Default: a copy of the mounts. */
  readonly files?: ScriptFiles
  /** The programs of the image, by absolute path or by base name without `.sh`. */
  readonly commands: ShellCommands
  readonly sleep: (delayMs: number) => Promise<void>
  readonly warn: (message: string) => void
  /** Called before each step, because a busy script blocks the event loop and its timers. */
  readonly onStep: () => void
}

/** How a running container starts a process. Each field defaults to the service's value, or to none. */
export interface ProcessOptions extends Partial<
  Pick<CommandCall, 'env' | 'cwd' | 'stdin' | 'write'>
> {
  /**
   * Whether `write` also receives the output of each command of a script, instead of only the
   * script's. The output of built-in commands such as `type` then arrives out of order.
   */
  readonly streamsScripts?: boolean
}

export interface ShellProcess extends Pick<CommandCall, 'args' | 'env' | 'cwd' | 'stdin'> {
  readonly text: string
  /** Null for the argument of `sh -c`. */
  readonly file: string | null
  /** `$0` */
  readonly name: string
  /** The arguments of `set`. */
  readonly flags: readonly string[]
}

export interface SourcedFile {
  readonly file: string
  readonly args: readonly string[]
}

/** The part of `Shell` that its commands use. */
export interface CallingShell {
  readonly options: ShellOptions
  readonly files: ScriptFiles
  at: Location
  readonly signal: AbortSignal
  readonly coverage: ScriptCoverage
  readonly skippedProgram: string | null
  stop(reason: string): void
  skip(name: string, call: CommandCall, problem: string): Output
  idle(options?: { readonly isCertain: boolean }): Output
  spawn(words: readonly string[], call: CommandCall): Promise<Output>
  interpret(process: ShellProcess): Promise<Output>
  load(text: string | null, status: number, source?: SourcedFile): Promise<Output>
  isImageProgram(path: string): boolean
  readScript(path: string): string
}

export interface CommandCall {
  readonly shell: CallingShell
  readonly args: readonly string[]
  /** The exported variables. */
  readonly env: Readonly<Record<string, string>>
  readonly cwd: string
  readonly stdin: Buffer
  /** Sends output immediately, instead of with the result. Undefined if the script captures it. */
  readonly write?: ((output: Partial<Output>) => void) | undefined
  /** The interpreter of the calling script. */
  readonly context: ResolvedCommandContext
}

export interface Output {
  readonly exitCode: number
  readonly stdout?: string | Buffer
  readonly stderr?: string
}

/** Throws `UnsupportedCall`. */
export type ShellCommand = (call: CommandCall) => Output | Promise<Output>
export type ShellCommands = Readonly<Record<string, ShellCommand>>

export const MAX_OUTPUT_BYTES = 32 * 2 ** 20
export const SUCCESS: Output = { exitCode: 0 }
export const FAILURE: Output = { exitCode: 1 }

/** Gives each of the names, which spaces separate, the same command. */
export function aliases(names: string, command: ShellCommand): ShellCommands {
  return Object.fromEntries(names.split(/\s+/).map((name) => [name, command]))
}

export function joinOutputs(outputs: readonly Partial<Output>[], exitCode: number): Output {
  return {
    exitCode,
    stdout: Buffer.concat(outputs.map(({ stdout = '' }) => Buffer.from(stdout))),
    stderr: outputs.map(({ stderr = '' }) => stderr).join(''),
  }
}

/** The operands' files, or the standard input. Each character stands for one byte. */
export function readInputs({ shell, cwd, stdin }: CommandCall, paths: readonly string[]): string[] {
  return (paths.length > 0 ? paths : ['-'])
    .map((path) =>
      /^(-|\/dev\/stdin)$/.test(path) ? stdin : shell.files.read(posix.resolve(cwd, path)),
    )
    .map((bytes) => bytes.toString('latin1'))
}

/** Each line keeps its line break. */
export function linesOf(data: string | Buffer): string[] {
  return String(data).match(/[^\n]*\n|[^\n]+/g) ?? []
}
