/** The verifiable connectors report on standard output, where system tests read it. */
export function printLine(line: string): void {
  process.stdout.write(`${line}\n`)
}
