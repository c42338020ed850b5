// Declares the flags that write files, and checks them against the rest of the command line.
import { join } from 'node:path'
import { Option, type Command } from 'commander'
import type { NamedPath, OutputFileOptions, OutputFormat } from '../src/real/output-file.ts'

/** The placeholder of a flag whose value is a path. */
export const PATH_VALUE = /[<[|](file|path|dir|folder)/
/** Separates the paths in a shell command, a setting, a list or a `sqlite:` URL. A space may too. */
const SEPARATOR = /[=,;?'"<>|&()]|\b(?:sqlite3?|file):(?:\/\/)?/
const MAX_PATH_LENGTH = 1024

/** The format of a file, or those of the files in a directory. */
type Contents = OutputFormat | Readonly<Record<string, OutputFormat>>

export class OutputOption extends Option {
  readonly #contents: Contents

  constructor(flags: string, description: string, contents: Contents) {
    super(flags, description)
    this.#contents = contents
  }

  outputsAt(path: string): readonly OutputFileOptions[] {
    const option = `--${this.name()}`
    if (typeof this.#contents === 'string') return [{ option, path, format: this.#contents }]
    return Object.entries(this.#contents).map(([name, format]) => ({
      option,
      path: join(path, name),
      format,
    }))
  }
}

/** Runs before every action. Throws `ConfigError`. */
export async function checkOutputFlags(command: Command): Promise<void> {
  const outputs = command.options.flatMap((option) =>
    option instanceof OutputOption
      ? valuesOf(command, option).flatMap((path) => option.outputsAt(path))
      : [],
  )
  if (outputs.length === 0) return

  // A command may be told where to find the ready file.
  const words = outputs.every(({ format }) => format === 'ready') ? [] : command.args
  const { checkOutputs } = await import('../src/real/output-file.ts')
  checkOutputs(outputs, listInputs(command, words))
}

/** The paths that the other flags and these positional words may name. */
export function listInputs(command: Command, words: readonly string[]): readonly NamedPath[] {
  const flags = command.options.filter((each) => !(each instanceof OutputOption))
  return [
    ...words.flatMap(pathsIn).map((path) => ({ option: 'the command', path })),
    ...flags.flatMap((flag) =>
      valuesOf(command, flag)
        .flatMap((value) => (PATH_VALUE.test(flag.flags) ? value : pathsIn(value)))
        .map((path) => ({ option: `--${flag.name()}`, path })),
    ),
  ]
}

/** A word without a dot or slash is more likely a topic or a program. */
function pathsIn(text: string): readonly string[] {
  const parts = text.split(SEPARATOR).flatMap((part) => [part, ...part.split(/\s/)])
  const words = new Set([text, text.replace(/^.*?(sqlite:|=)/, ''), ...parts])
  return [...words].filter((word) => /[./\\]/.test(word) && word.length <= MAX_PATH_LENGTH)
}

function valuesOf(command: Command, option: Option): readonly string[] {
  return stringsIn(command.getOptionValue(option.attributeName()))
}

function stringsIn(value: unknown): readonly string[] {
  if (typeof value === 'string') return [value]
  return typeof value === 'object' && value !== null ? Object.values(value).flatMap(stringsIn) : []
}
