import { colors } from '../src/real/colors.ts'

/** The prefix is a log level. The Python package and `KafkaContainer` forward the lines that have it. */
export function printWarning(message: string): void {
  process.stderr.write(`${colors.yellow('warning')}: ${message}\n`)
}

export function printError(message: string): void {
  process.stderr.write(`${colors.red('error')}: ${message}\n`)
}
