import { readFileSync } from 'node:fs'
import { ConfigError, messageOf } from '../base/errors.ts'
import {
  parsePropertiesText,
  decodeConfigText,
  parsePropertyEntries,
} from '../base/properties-text.ts'
import { mergeSettings, type Restriction } from '../base/restrictions.ts'

/** Reads a Java properties file. Throws `ConfigError` if the file cannot be read. */
export function readPropertiesFile(path: string): Readonly<Record<string, string>> {
  return parsePropertiesText(readConfigText(path))
}

/** Reads a server's properties file with the checks of `mergeSettings`. Throws `ConfigError`. */
export function readSettingsFile(
  path: string,
  restrictions: readonly Restriction[],
  warn: (message: string) => void,
): Readonly<Record<string, string>> {
  return mergeSettings(parsePropertyEntries(readConfigText(path)), restrictions, warn)
}

/** Reads and decodes a configuration file. Throws `ConfigError` if the file cannot be read. */
export function readConfigText(path: string): string {
  try {
    return decodeConfigText(readFileSync(path))
  } catch (error) {
    throw new ConfigError(`cannot read ${path}: ${messageOf(error)}`)
  }
}
