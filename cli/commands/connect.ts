import { Command } from 'commander'
import type { CheckFlags } from '../connect/run-check.ts'
import { addSetting, collect, duration, single } from '../option-values.ts'
import { javaPluginPathOption } from '../start/cluster-flags.ts'
import { collectFiles } from '../file-patterns.ts'
import { OutputOption } from '../output-option.ts'

export function connectCommand(): Command {
  const check = new Command('check')
    .description('Validate connector files offline, and show what they do to a sample record.')
    .argument('<file...>', 'JSON, properties or Strimzi YAML files', collectFiles)
    .option(
      '--record <json|file>',
      'show a sample record after the converter and each transform; may be repeated',
      collect,
    )
    .option(
      '--worker, --worker-config <file>',
      "the worker's properties (default: JsonConverter with schemas)",
      single('--worker-config'),
    )
    .option(
      '--set <name=value>',
      'a worker setting, such as value.converter; may be repeated',
      addSetting,
    )
    .option(
      '--plugin-path <path>',
      'load JavaScript plugins, like plugin.path; may be repeated',
      collect,
    )
    .addOption(javaPluginPathOption('validate'))
    .option(
      '--allow-connections',
      'let Java validators contact servers, with the credentials in the files',
    )
    .option(
      '--java-timeout <duration>',
      'the time limit for each Java validator (default: 60s)',
      duration(1),
    )
    .option(
      '--debezium-version <version>',
      'the version in production, such as 2.7; also shows what an upgrade would break',
      single('--debezium-version'),
    )
    .option(
      '--strict',
      'treat unknown, removed and ignored settings as errors, unless they are harmless (default)',
    )
    .option('--no-strict', 'only warn about them, and accept what a Kafkette worker accepts')
    .option(
      '--allow <setting>',
      'accept that a setting is unknown, ignored or not checked; * is a wildcard; may be repeated',
      collect,
    )
    .option('--json', 'print the report as JSON')
    .addOption(
      new OutputOption('--junit <file>', 'also write the report as JUnit XML', 'junit').argParser(
        single('--junit'),
      ),
    )
    .addHelpText('after', EXAMPLES)
    .exitOverride()
    .action(async (files: readonly string[], flags: CheckFlags) => {
      // Imported lazily to keep --help and usage errors fast.
      await (await import('../connect/run-check.ts')).runCheck(files, flags)
    })
  return new Command('connect')
    .description('Check Kafka Connect configurations without a cluster.')
    .addCommand(check)
}

const EXAMPLES = `
Examples:
  kafkette connect check connectors/*.json --worker-config connect-distributed.properties
  kafkette connect check source.yaml sink.yaml --record '{"key":{"id":1},"value":{"id":1,"name":"Ada"}}'
  kafkette connect check connectors/*.json --java-plugin-path /opt/kafka/plugins
  kafkette connect check source.json --debezium-version 1.9

Exit codes: 0 passed, 1 errors found, 2 usage error, 3 no errors, but something was not checked.`
