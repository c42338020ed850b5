import { Command } from 'commander'
import { findLesson, LESSONS, summaryOf } from '../../lessons/catalogue.ts'
import { columns, widthOf } from '../columns.ts'
import { parsePort } from '../http-flags.ts'
import { readToken, tokenFileOption, type TokenFlags } from '../secret-input.ts'

interface Flags extends TokenFlags {
  readonly list?: true
  readonly html?: string
  readonly port: number
  readonly json?: true
}

export function demoCommand(): Command {
  return new Command('demo')
    .description('Learn Kafka in the browser, with short lessons on a live cluster.')
    .argument('[lesson]', 'the lesson to start with; omit it to choose in the browser')
    .option('--list', 'list the lessons')
    .option('--html <file>', 'write a page that runs its own cluster in the browser, and exit')
    .option('-p, --port <port>', 'dashboard port; 0 picks a free port', parsePort, 0)
    .addOption(tokenFileOption())
    .option(
      '--json',
      'print one line of JSON when ready; exit when a pipe on standard input closes',
    )
    .addHelpText('after', EXAMPLES)
    .action(run)
}

async function run(lesson: string | undefined, flags: Flags): Promise<void> {
  const { list, port, json } = flags
  if (lesson !== undefined) findLesson(lesson, LESSONS)
  if (list === true) return console.log(json ? JSON.stringify(LESSONS.map(summaryOf)) : listText())
  if (flags.html !== undefined) {
    const { writePage } = await import('../../playground/page/playground-page.ts')
    return writePage(flags.html, lesson)
  }
  // Imported lazily, because it loads the broker and Connect.
  const { runDemo } = await import('../demo/run-demo.ts')
  await runDemo({ lesson, port, token: readToken(flags) }, json === true)
}

function listText(): string {
  const width = widthOf(
    0,
    LESSONS.map(({ name }) => name),
  )
  return LESSONS.map(({ name, summary }) => columns([width + 1], [name, summary])).join('\n')
}

const EXAMPLES = `
Examples:
  kafkette demo
  kafkette demo failover --port 8080
  kafkette demo --list --json`
