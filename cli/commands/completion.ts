import { Argument, Command } from 'commander'
import { commandWords, completionScript, SHELLS, type Shell } from '../completion/shell-scripts.ts'
import { parseChoice } from '../log-flags.ts'

export function completionCommand(): Command {
  return new Command('completion')
    .description('Print a completion script for bash, zsh or fish.')
    .addArgument(
      new Argument('<shell>', 'the shell')
        .choices(SHELLS)
        .argParser((text) => parseChoice(text, SHELLS)),
    )
    .addHelpText('after', EXAMPLES)
    .action((shell: Shell, _flags: object, command: Command) => {
      process.stdout.write(completionScript(shell, commandWords(command.parent ?? command)))
    })
}

const EXAMPLES = `
Examples:
  source <(kafkette completion bash)
  kafkette completion zsh > "\${fpath[1]}/_kafkette"
  kafkette completion fish > ~/.config/fish/completions/kafkette.fish`
