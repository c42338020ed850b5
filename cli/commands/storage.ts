import { Command } from 'commander'
import { didYouMean } from '../../src/base/nearest-name.ts'
import { collect } from '../option-values.ts'
import {
  runFeatureDependencies,
  runFormat,
  runInfo,
  runRandomUuid,
  runVersionMapping,
} from '../storage/run-storage.ts'

export function storageCommand(): Command {
  const storage = new Command('storage').description(
    "Format or inspect a node's log directories (kafka-storage.sh).",
  )
  // Like Kafka's tool, exit with 1 if the subcommand is missing or unknown.
  storage
    .argument('[command]')
    .allowUnknownOption()
    .argument('[args...]')
    .action((wrong: string | undefined, _args: unknown, _flags: object, command: Command) => {
      const words = storage.commands.map((each) => each.name())
      const hint = wrong === undefined ? '' : didYouMean(wrong, words)
      const problem = wrong === undefined ? 'too few arguments' : `invalid choice: '${wrong}'`
      process.stderr.write(`error: ${problem} (choose from ${words.join(', ')})${hint}\n`)
      command.outputHelp({ error: true })
      process.exitCode = 1
    })
  storage
    .command('info')
    .description("Show the state of this node's log directories.")
    .requiredOption('-c, --config <file>', 'server.properties of the node')
    .action(({ config }: { readonly config: string }) => runInfo(config))
  storage
    .command('format')
    .description('Format the log directories of this node.')
    .requiredOption('-c, --config <file>', 'server.properties of the node')
    .requiredOption('-t, --cluster-id <id>', 'cluster ID; must be the same on every node')
    .option('-g, --ignore-formatted', 'skip directories that are already formatted')
    .option('-r, --release-version <version>', 'release whose feature levels to start with')
    .option('-f, --feature <feature=level>', 'initial feature level; may be repeated', collect)
    .option(
      '-S, --add-scram <credential>',
      "add a user: 'SCRAM-SHA-256=[name=alice,password=secret]', optionally with iterations=N",
      collect,
    )
    .option('--add-scram-file <file>', 'like --add-scram, with one credential per line')
    .option(
      '-s, --standalone',
      'make this controller the only voter; controller.quorum.voters must be unset',
    )
    .option(
      '-N, --no-initial-controllers',
      'write no initial voters; for a controller that will join a running quorum',
    )
    .option(
      '-I, --initial-controllers <voters>',
      'initial voters, as id@host:port:directory,...; must be the same on every node',
    )
    .addHelpText('after', EXAMPLES)
    .action(runFormat)
  storage
    .command('version-mapping')
    .description('Show the feature levels of a release.')
    .option('-r, --release-version <version>', 'such as 4.0 or 4.0-IV3 (default: the latest)')
    .action(({ releaseVersion }: { readonly releaseVersion?: string }) =>
      runVersionMapping(releaseVersion ?? null),
    )
  storage
    .command('feature-dependencies')
    .description('Show the dependencies of a feature level.')
    .requiredOption('-f, --feature <feature=level>', 'level to look up; may be repeated', collect)
    .action(({ feature }: { readonly feature: readonly string[] }) =>
      runFeatureDependencies(feature),
    )
  storage
    .command('random-uuid')
    .description('Generate a cluster ID.')
    .action(() => runRandomUuid())
  return storage
}

const EXAMPLES = `
Examples:
  kafkette storage format -t "$(kafkette storage random-uuid)" -c server.properties
  kafkette storage format --standalone -t MkU3OEVBNTcwNTJENDM2Qk -c server.properties

Exit codes: 0 success, 1 failure.`
