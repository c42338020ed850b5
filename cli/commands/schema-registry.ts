import { Command } from 'commander'
import { hasVariablesOf } from '../../containers/images/identify.ts'
import { logFormatOption, logLevelOption } from '../log-flags.ts'
import { readyFileOption } from '../own-service.ts'
import type { RegistryFlags } from '../registry/run-registry.ts'

export function schemaRegistryCommand(): Command {
  return new Command('schema-registry')
    .description("Run a schema registry with Confluent's REST API, on any Kafka cluster.")
    .argument('[file]', 'schema-registry.properties; default: the SCHEMA_REGISTRY_* variables')
    .option(
      '--json',
      'print one line of JSON when ready; exit when a pipe on standard input closes',
    )
    .addOption(readyFileOption())
    .addOption(logLevelOption('info'))
    .addOption(logFormatOption())
    .addHelpText('after', EXAMPLES)
    .action(async (file: string | undefined, flags: RegistryFlags, command: Command) => {
      if (file === undefined && !hasVariablesOf('registry', process.env)) {
        command.error(
          "error: missing required argument 'file'; or set SCHEMA_REGISTRY_KAFKASTORE_BOOTSTRAP_SERVERS",
          { code: 'commander.missingArgument' },
        )
      }
      // Imported lazily to keep --help and usage errors fast.
      const { runRegistry } = await import('../registry/run-registry.ts')
      await runRegistry(file ?? null, flags)
    })
}

const EXAMPLES = `
Example:
  printf 'kafkastore.bootstrap.servers=localhost:9092\\nlisteners=http://localhost:8081\\n' > registry.properties
  kafkette schema-registry registry.properties

Without a file, the variables of Confluent's or Bitnami's image configure the registry.
Instances with the same schema.registry.group.id elect a leader and forward writes to it.`
