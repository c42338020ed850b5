import { readFileSync } from 'node:fs'
import { ConfigError, messageOf } from '../base/errors.ts'
import { parsePropertiesText, decodeConfigText } from '../base/properties-text.ts'

/** Reads a Java properties file. Throws `ConfigError` if the file cannot be read. */
export function readPropertiesFile(path: string): Readonly<Record<string, string>> {
  return parsePropertiesText(readConfigText(path))
}

/** Reads and decodes a configuration file. Throws `ConfigError` if the file cannot be read. */
export function readConfigText(path: string): string {
  try {
    return decodeConfigText(readFileSync(path))
  } catch (error) {
    throw new ConfigError(`cannot read ${path}: ${messageOf(error)}`)
  }
}
