import { Command, Option } from 'commander'
import { LANGUAGE_NAMES } from '../../teaching/exercises/languages.ts'
import type * as Actions from '../exercise/run-exercise.ts'
import { OutputOption } from '../output-option.ts'

/** Imported lazily to keep --help and usage errors fast. */
const load = (): Promise<typeof Actions> => import('../exercise/run-exercise.ts')

export function exerciseCommand(): Command {
  const exercise = new Command('exercise')
    .description('Fix small Kafka programs, which real faults grade.')
    .addHelpText('after', HELP)
  const name = ['[name]', 'the exercise (default: the first that is not solved)'] as const

  exercise
    .command('init')
    .description('Write a project with the exercises.')
    .argument('<dir>', 'a new or empty directory')
    .addOption(
      new Option('--language <name>', 'the language of the exercises')
        .choices(LANGUAGE_NAMES)
        .makeOptionMandatory(),
    )
    .option('--from <folder>', "take a teacher's exercises instead of the built-in ones")
    .action(async (directory: string, flags: Actions.InitFlags) =>
      (await load()).init(directory, flags),
    )

  exercise
    .command('run')
    .description('Grade an exercise. Exits with 1 until it is solved.')
    .argument(...name)
    .option('--all', 'grade every exercise, whatever the progress file says')
    .option('--from <folder>', "grade by the manifest in this folder, not by the project's")
    .option('--json', 'print the grades as JSON')
    .addOption(new OutputOption('--junit <file>', 'also write the grades as JUnit XML', 'junit'))
    .addHelpText('after', `\n${RIGHTS}`)
    .action(async (given: string | undefined, flags: Actions.RunFlags) =>
      (await load()).run(given, flags),
    )

  exercise
    .command('watch')
    .description('Grade the current exercise whenever you save it, and continue with the next.')
    .action(async () => (await load()).watch())

  exercise
    .command('hint')
    .description('Show one more hint. Only the last names the fix.')
    .argument(...name)
    .action(async (given: string | undefined) => (await load()).hint(given))

  exercise
    .command('list')
    .description('List the exercises, and mark those that are solved.')
    .action(async () => (await load()).list())

  return exercise
}

const RIGHTS = `Grading runs the student's code with your rights, without a sandbox.
Grade the work of others only in a disposable container or virtual machine.`

const HELP = `
${RIGHTS}

Examples:
  kafkette exercise init course --language python
  kafkette exercise watch
  kafkette exercise run early-commit
  kafkette exercise run --all --from ../class --junit grades.xml`
