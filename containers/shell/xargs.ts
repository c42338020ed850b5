// The interpreter's own xargs rejects `-I{}`, and splits its input differently from POSIX xargs.
import { parseArgs } from 'node:util'
import { UnsupportedCall } from '../model/program.ts'
import { joinOutputs, type CommandCall, type Output } from './command.ts'

const OPTIONS = {
  replace: { type: 'string', short: 'I' },
  'max-args': { type: 'string', short: 'n' },
  'max-lines': { type: 'string', short: 'L' },
  'max-procs': { type: 'string', short: 'P' },
  delimiter: { type: 'string', short: 'd' },
  null: { type: 'boolean', short: '0' },
  'no-run-if-empty': { type: 'boolean', short: 'r' },
  verbose: { type: 'boolean', short: 't' },
} as const
const ITEM = /(?:"[^"]*"|'[^']*'|\\.|[^ \t])+/g
const COMMAND_FAILED = 123

export async function xargs(call: CommandCall): Promise<Output> {
  const { args, shell, stdin } = call
  const { tokens } = parseArgs({ args, options: OPTIONS, strict: false, tokens: true })
  const start = tokens.find(({ kind }) => kind === 'positional')?.index ?? args.length
  for (const token of tokens) {
    if (token.kind === 'option' && token.index < start && !Object.hasOwn(OPTIONS, token.name)) {
      throw new UnsupportedCall(`xargs ${token.rawName} is not supported`)
    }
  }

  const { values } = parseArgs({ args: args.slice(0, start), options: OPTIONS })
  const { replace, 'max-lines': maxLines, 'max-args': maxArgs = Infinity } = values
  const delimiter = values.null ? '\0' : values.delimiter?.replace('\\n', '\n')
  const lines = splitInput(String(stdin), delimiter, replace !== undefined)
  const batches =
    maxLines === undefined
      ? chunk(lines.flat(), replace === undefined ? Number(maxArgs) : 1)
      : chunk(lines, Number(maxLines)).map((batch) => batch.flat())
  if (batches.length === 0 && replace === undefined && !values['no-run-if-empty']) batches.push([])

  const command = start < args.length ? args.slice(start) : ['echo']
  const outputs: Output[] = []
  for (const batch of batches) {
    const words =
      replace === undefined
        ? [...command, ...batch]
        : command.map((word) => word.split(replace).join(batch[0]))
    outputs.push(await shell.spawn(words, { ...call, stdin: Buffer.of() }))
  }
  return joinOutputs(outputs, outputs.some(({ exitCode }) => exitCode !== 0) ? COMMAND_FAILED : 0)
}

/** Returns the items of each line. */
function splitInput(text: string, delimiter: string | undefined, isWholeLine: boolean): string[][] {
  if (delimiter !== undefined) {
    const items = text.split(delimiter)
    return (items.at(-1) === '' ? items.slice(0, -1) : items).map((item) => [item])
  }

  // A line that ends with a blank continues on the next line.
  return (isWholeLine ? text : text.replaceAll(/(?<=[ \t])\n/g, ''))
    .split('\n')
    .filter((line) => line.trim() !== '')
    .map((line) => (isWholeLine ? [line.trimStart()] : [...(line.match(ITEM) ?? [])]))
    .map((items) => items.map((item) => item.replaceAll(/"([^"]*)"|'([^']*)'|\\(.)/g, '$1$2$3')))
}

function chunk<T>(items: readonly T[], size: number): T[][] {
  if (!(size >= 1)) throw new UnsupportedCall('xargs needs a positive number after -n or -L')
  return [...Map.groupBy(items, (_, index) => Math.floor(index / size)).values()]
}
