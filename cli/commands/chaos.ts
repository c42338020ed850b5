import { Option, type Command } from 'commander'
import { HAZARDS } from '../../connect/hazards/index.ts'
import {
  APPLICATION_KINDS,
  CONNECTOR_KINDS,
  FAULT_CLASSES,
  FAULT_KINDS,
} from '../../scenarios/chaos/faults/fault-kinds.ts'
import { MAX_PARTS } from '../../scenarios/chaos/limits.ts'
import { BriefHelpCommand } from '../help/brief-help-command.ts'
import { CHAOS_HELP } from '../help/brief-help.ts'
import { integer } from '../option-values.ts'
import {
  clusterOptions,
  inputOptions,
  processOptions,
  VARIABLES_HELP,
} from '../scenario/app-flags.ts'
import type { ChaosFlags } from '../scenario/chaos-flags.ts'
import {
  appOptions,
  composeOptions,
  connectorOptions,
  faultOptions,
  outputOptions,
  simulationOptions,
  sourceOptions,
} from '../scenario/chaos-options.ts'
import { readCommandLine } from '../scenario/command-words.ts'
import { parseSeed, runOptions, viewOptions } from '../scenario/run-flags.ts'

export function chaosCommand(): Command {
  const command = new BriefHelpCommand('chaos', () => CHAOS_HELP)
    .description(
      'Run an application or connectors under faults, and check that they lose or duplicate no record.',
    )
    .usage(
      '((--records FILE --database URL | --input TOPIC) [options] -- COMMAND... | --connector FILE [options])',
    )
    .argument('[command...]', 'the application; it must read KAFKA_BOOTSTRAP_SERVERS')
  const groups = {
    'Input:': [...inputOptions(), ...sourceOptions()],
    'Output:': outputOptions(),
    'Application:': [...appOptions(), ...processOptions()],
    'Connectors:': connectorOptions(),
    'Faults:': faultOptions(),
    'Simulation:': simulationOptions(),
    'Cluster:': [...clusterOptions(), ...composeOptions()],
    'Runs and reports:': [
      new Option('--seed <number>', 'the seed of the fault schedule (default: 1)').argParser(
        parseSeed,
      ),
      ...runOptions(),
      new Option(
        '--clusters <count>',
        'run the independent parts of the schedule on up to this many clusters at once (default: 1 unless the application shows no external state)',
      ).argParser(integer(1, MAX_PARTS)),
      ...viewOptions(),
      new Option('--json', 'print the report as one line of JSON'),
    ],
  }
  for (const [heading, options] of Object.entries(groups)) {
    for (const option of options) command.addOption(option.helpGroup(heading))
  }
  return command
    .addHelpText('after', help())
    .action(async (words: readonly string[], flags: ChaosFlags) => {
      const line = readCommandLine(command, ['chaos'], words, chaosCommand)

      // Imported lazily to keep --help and usage errors fast.
      if (flags.connector === undefined) {
        return (await import('../scenario/run-chaos.ts')).runChaos(line)
      }
      return (await import('../scenario/run-connector-chaos.ts')).runConnectorChaos(line.flags)
    })
}

function help(): string {
  const kinds = FAULT_CLASSES.flatMap((name) => [
    name === 'maintenance'
      ? `  ${name} (only if --faults names it or its kinds; replace-controller must be named)`
      : `  ${name}`,
    ...Object.entries(FAULT_KINDS)
      .filter(([, kind]) => kind.class === name)
      .filter(([kind]) => name === 'maintenance' || APPLICATION_KINDS.includes(kind))
      .map(([kind, { effect }]) => `    ${kind.padEnd(20)} ${effect}`),
  ])
  return `
Kinds of fault, by class:
${kinds.join('\n')}

Kinds of fault with --connector, besides maintenance:
${CONNECTOR_KINDS.map((kind) => `    ${kind.padEnd(20)} ${FAULT_KINDS[kind]?.effect}`).join('\n')}
  hazards (changes of the source's database, which run first)
${Object.entries(HAZARDS)
  .map(([name, { summary }]) => `    ${name.padEnd(22)} ${summary}`)
  .join('\n')}

${VARIABLES_HELP}

The exit code is 0 for a pass, 1 for a violation, and 2 for a setup error or an inconclusive run.

Examples:
  kafkette chaos --records order.json --database postgres://localhost/shop -- npm start
  kafkette chaos --records order.json --database MONGO_URL --dead-letter failed_orders -- ./app
  kafkette chaos --input orders -- node app.js
  kafkette chaos --simulate --input orders -- node app.js
  kafkette chaos --input orders --faults maintenance -- node app.js
  kafkette chaos --input orders --output invoices --expect exactly-once --runs 10 -- python app.py
  kafkette chaos --output invoices --records orders.jsonl --match json:id -- npm start
  kafkette chaos --simulate --input orders --sink-sql 'SELECT id FROM ledger' --database sqlite:app.db -- node app.js
  kafkette chaos --compose compose.yaml --input orders -- node app.js
  kafkette chaos --workload-http 'http://localhost:{port}/orders' --output orders -- npm start
  kafkette chaos --connector postgres-source.json --connector s3-sink.json
  kafkette chaos --connector sink.json --java-plugin-path target/sink.jar --sink ./list-ids.sh`
}
