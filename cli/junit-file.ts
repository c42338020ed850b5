import { writeFileSync } from 'node:fs'
import { ConfigError, messageOf } from '../src/base/errors.ts'

export function writeJUnit(path: string, text: string): void {
  try {
    writeFileSync(path, text)
  } catch (error) {
    throw new ConfigError(`--junit: ${messageOf(error)}`)
  }
}
