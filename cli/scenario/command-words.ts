import type { Command } from 'commander'
import { ConfigError } from '../../src/base/errors.ts'
import type { ChaosFlags } from './chaos-flags.ts'
import type { CommandLine } from './next-command.ts'

/**
 * Reads the line of a command that takes `-- COMMAND` or `--connector`. `names` follow `kafkette`, and
 * `create` builds the same command again. Throws `ConfigError`.
 */
export function readCommandLine(
  parsed: Command,
  names: readonly string[],
  words: readonly string[],
  create: () => Command,
): CommandLine {
  const flags = parsed.opts<ChaosFlags>()
  const parse = (typed: readonly string[]): ChaosFlags => {
    const command = create()
    command.parseOptions([...typed])
    return command.opts()
  }

  if (flags.connector !== undefined) {
    if (words.length > 0) {
      throw new ConfigError(
        `unexpected argument "${words[0]}"; repeat --connector for each file, and give no command`,
      )
    }

    // The connectors define their own delivery guarantee, so the flag's default does not apply.
    const expect = parsed.getOptionValueSource('expect') === 'default' ? undefined : flags.expect
    return { names, command: [], flags: { ...flags, expect }, typed: [], parse }
  }
  if (words.length === 0) throw new ConfigError('expected "-- COMMAND" or --connector FILE')

  // Without the separator, the application's own flags would be taken for ours.
  const separator = -words.length - 1
  if (process.argv.at(separator) !== '--') {
    throw new ConfigError(`unexpected argument "${words[0]}"; put the command after "--"`)
  }

  const typed = process.argv.slice(process.argv.indexOf(names[0] ?? '') + names.length, separator)
  return { names, command: words, flags, typed, parse }
}
