// Implements GNU fold, which counts bytes. The interpreter's version counts characters, even CR.
import { linesOf, readInputs, type CommandCall, type Output } from './command.ts'
import { parseOptions } from './text-operands.ts'

export function fold(call: CommandCall): Output {
  const args = call.args.map((arg) => arg.replace(/^-(\d+)$/, '-w$1'))
  const { options, positionals } = parseOptions('fold', args, 'b:bytes s:spaces w:width=')
  const width = Number(options.get('w')?.at(-1) ?? 80)
  const advance = (column: number, byte: string): number =>
    options.has('b') && byte !== '\n' ? column + 1 : columnAfter(column, byte)

  let output = ''
  for (const line of readInputs(call, positionals).flatMap(linesOf)) {
    let row = ''
    let column = 0
    for (const byte of line) {
      while (row !== '' && advance(column, byte) > width) {
        const [start = row] = (options.has('s') && /^.*[ \t]/s.exec(row)) || []
        output += `${start}\n`
        row = row.slice(start.length)
        column = row.split('').reduce(advance, 0)
      }
      row += byte
      column = advance(column, byte)
    }
    output += row
  }
  return { exitCode: 0, stdout: Buffer.from(output, 'latin1') }
}

function columnAfter(column: number, byte: string): number {
  if (byte === '\r' || byte === '\n') return 0
  if (byte === '\b') return Math.max(column - 1, 0)
  return byte === '\t' ? column + 8 - (column % 8) : column + 1
}
