import { colors } from '../src/real/colors.ts'

export function printWarning(message: string): void {
  process.stderr.write(`${colors.yellow('warning')}: ${message}\n`)
}

export function printError(message: string): void {
  process.stderr.write(`${colors.red('error')}: ${message}\n`)
}
