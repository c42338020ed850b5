import { Command } from 'commander'
import { ConfigError } from '../../src/base/errors.ts'
import {
  clusterOptions,
  inputOptions,
  processOptions,
  VARIABLES_HELP,
} from '../scenario/app-flags.ts'
import type { InitFlags } from '../scenario/run-init.ts'
import { listInputs } from '../output-option.ts'

const DEFAULT_FILE = 'kafkette.scenario.mjs'

export function initCommand(): Command {
  const command = new Command('init')
    .description('Run an application once without faults, and write a scenario file for it.')
    .usage('[FILE] [options] -- COMMAND...')
    .argument('[file]', `the scenario file to write (default: ${DEFAULT_FILE})`)
    .argument('[command...]', 'the application; it must read KAFKA_BOOTSTRAP_SERVERS')
    .option('--force', 'overwrite the file if it exists')
  for (const option of [...inputOptions(), ...processOptions(), ...clusterOptions()]) {
    command.addOption(option)
  }
  return command.addHelpText('after', HELP).action(async () => {
    const separator = process.argv.indexOf('--')
    const words = separator < 0 ? [] : process.argv.slice(separator + 1)
    if (words.length === 0) {
      throw new ConfigError('expected a command after "--", such as: kafkette init -- node app.js')
    }
    const [file = DEFAULT_FILE, extra] = command.args.slice(0, -words.length)
    if (extra !== undefined) {
      throw new ConfigError(`unexpected argument "${extra}"; put the command after "--"`)
    }
    // Imported lazily to keep --help and usage errors fast.
    const { runInit } = await import('../scenario/run-init.ts')
    await runInit(file, words, command.opts<InitFlags>(), listInputs(command, words))
  })
}

const HELP = `
Without --input, the input is the first topic that the application consumes.

${VARIABLES_HELP}

Examples:
  kafkette init -- node app.js
  kafkette init billing.scenario.mjs --records orders.jsonl --env 'BROKERS={bootstrap}' -- ./billing`
