import { Command } from 'commander'
import { logFormatOption, logLevelOption } from '../log-flags.ts'
import type { RegistryFlags } from '../registry/run-registry.ts'

export function schemaRegistryCommand(): Command {
  return new Command('schema-registry')
    .description("Run a schema registry with Confluent's REST API, on any Kafka cluster.")
    .argument('<file>', 'schema-registry.properties')
    .option('--json', 'print one line of JSON when ready; exit when standard input closes')
    .addOption(logLevelOption('info'))
    .addOption(logFormatOption())
    .addHelpText('after', EXAMPLES)
    .action(async (file: string, flags: RegistryFlags) => {
      // Imported lazily to keep --help and usage errors fast.
      const { runRegistry } = await import('../registry/run-registry.ts')
      await runRegistry(file, flags)
    })
}

const EXAMPLES = `
Example:
  printf 'kafkastore.bootstrap.servers=localhost:9092\\nlisteners=http://localhost:8081\\n' > registry.properties
  kafkette schema-registry registry.properties

Instances with the same schema.registry.group.id elect a leader and forward writes to it.`
