import { Command, InvalidArgumentError } from 'commander'
import { isRecordMatch } from '../../chaos/record-id.ts'
import { ConfigError } from '../../src/base/errors.ts'
import { choiceOption } from '../log-flags.ts'
import { addSetting, duration, integer } from '../option-values.ts'
import type { ChaosFlags } from '../scenario/run-chaos.ts'
import { parseSeed, runOptions, viewOptions } from '../scenario/run-flags.ts'
import { setFileOption } from '../secret-input.ts'

export function chaosCommand(): Command {
  const command = new Command('chaos')
    .description(
      'Run an application under faults, and check that it loses or duplicates no record.',
    )
    .usage('--input TOPIC --output TOPIC [options] -- COMMAND...')
    .argument('<command...>', 'the application; it must read KAFKA_BOOTSTRAP_SERVERS')
    .requiredOption('--input <topic>', 'the topic that the application consumes')
    .requiredOption('--output <topic>', 'the topic that the application produces to')
    .addOption(
      choiceOption('--expect <guarantee>', 'the delivery guarantee to check', [
        'at-least-once',
        'exactly-once',
        'ordered',
      ]).default('at-least-once'),
    )
    .option(
      '--match <id>',
      'identify records by key (default), value, header:NAME or json:PATH',
      parseMatch,
    )
    .option('--output-match <id>', 'the same for output records, if it differs', parseMatch)
    .option('--records <file>', 'feed the records of a JSON Lines file instead of generated ones')
    .option('--rate <count>', 'input records per second (default: 50)', integer(1, 10_000))
    .option('--faults <kinds>', 'inject only these kinds of fault (default: all)', (text) =>
      text.split(',').map((kind) => kind.trim()),
    )
    .option(
      '--topic <name>',
      'create another topic; may be repeated',
      (name: string, earlier: readonly string[] | undefined) => [...(earlier ?? []), name],
    )
    .option('--partitions <count>', 'partitions of each topic (default: 3)', integer(1, 1000))
    .option('--brokers <count>', 'number of brokers (default: 3)', integer(1, 100))
    .option('--set <name=value>', 'set a Kafka broker config; may be repeated', addSetting)
    .addOption(setFileOption())
    .option(
      '--timeout <time>',
      'how long the application may take to start or to make progress (default: 60s)',
      duration(1),
    )
    .option('--seed <number>', 'the seed of the fault schedule (default: 1)', parseSeed)
  for (const option of [...runOptions(), ...viewOptions()]) command.addOption(option)
  return command
    .option('--json', 'print the report as one line of JSON')
    .option('--verbose', "copy the application's output to standard error")
    .addHelpText('after', HELP)
    .action(async (words: readonly string[], flags: ChaosFlags) => {
      // Without the separator, the application's own flags would be taken for ours.
      const [first] = words
      if (process.argv.at(-words.length - 1) !== '--') {
        throw new ConfigError(`unexpected argument "${first}"; put the command after "--"`)
      }
      // Imported lazily to keep --help and usage errors fast.
      await (await import('../scenario/run-chaos.ts')).runChaos(words, flags)
    })
}

function parseMatch(text: string): string {
  if (isRecordMatch(text)) return text
  throw new InvalidArgumentError('Expected key, value, header:NAME or json:PATH.')
}

const HELP = `
Kinds of fault:
  leader-loss, coordinator-loss, lost-response, network-partition (or cut),
  rebalance, app-kill, app-pause, aborted-input

The exit code is 0 for a pass, 1 for a violation and 2 for a setup error.

Examples:
  kafkette chaos --input orders --output invoices -- node app.js
  kafkette chaos --input orders --output invoices --expect exactly-once --runs 10 -- python app.py
  kafkette chaos --input orders --output invoices --records orders.jsonl --match json:id -- npm start`
