import { Command, InvalidArgumentError } from 'commander'
import { DEFAULT_HTTP_HOST } from '../../src/base/http-options.ts'
import type { DemoFlags } from '../demo/run-demo.ts'
import { allowedHostOption, parseHost, parsePort } from '../http-flags.ts'
import { tokenFileOption } from '../secret-input.ts'
import { collectFiles } from '../file-patterns.ts'
import { OutputOption } from '../output-option.ts'

export function demoCommand(): Command {
  return new Command('demo')
    .description('Learn Kafka in the browser, with short lessons on a live cluster.')
    .argument(
      '[lesson...]',
      'the lesson to start with, and files with lessons of your own',
      collectFiles,
    )
    .option('--list', 'list the lessons')
    .addOption(
      new OutputOption(
        '--html <file>',
        'write a page that runs its own cluster in the browser, and exit',
        'page',
      )
        .argParser(parsePagePath)
        .conflicts(['list', 'port', 'host', 'allowedHost', 'tokenFile']),
    )
    .option('-p, --port <port>', 'dashboard port; 0 picks a free port', parsePort, 0)
    .option(
      '--host <address>',
      'address for the dashboard to listen on',
      parseHost,
      DEFAULT_HTTP_HOST,
    )
    .addOption(allowedHostOption())
    .addOption(tokenFileOption())
    .option(
      '--json',
      'print one line of JSON when ready; exit when a pipe on standard input closes',
    )
    .addHelpText('after', EXAMPLES)
    .action(async (lessons: readonly string[], flags: DemoFlags) => {
      // Imported lazily to keep --help and usage errors fast.
      const { runDemo } = await import('../demo/run-demo.ts')
      await runDemo(lessons, flags)
    })
}

/** If the user omits the page's name, the flag takes the next argument, which may be a lesson file. */
function parsePagePath(path: string): string {
  if (path !== '' && !/^-|\.([cm]?[jt]s|json)$/i.test(path)) return path
  throw new InvalidArgumentError('Expected the name of the page to write, such as playground.html.')
}

const EXAMPLES = `
Examples:
  kafkette demo
  kafkette demo failover --port 8080
  kafkette demo --html playground.html
  kafkette demo ./my-lesson.ts --html class.html
  kafkette demo --host 0.0.0.0 --port 8080 --token-file token.txt
  kafkette demo --list --json`
