import { parsePropertiesText, parsePropertyEntries } from '../base/properties-text.ts'
import { mergeSettings, type Restriction } from '../base/restrictions.ts'
import { readLimitedText } from './input-file.ts'

/** Reads a Java properties file of at most 1 MiB. Throws `ConfigError`. */
export function readPropertiesFile(path: string): Readonly<Record<string, string>> {
  return parsePropertiesText(readLimitedText(path))
}

/** Reads a server's properties file with the checks of `mergeSettings`. Throws `ConfigError`. */
export function readSettingsFile(
  path: string,
  restrictions: readonly Restriction[],
  warn: (message: string) => void,
): Readonly<Record<string, string>> {
  return mergeSettings(parsePropertyEntries(readLimitedText(path)), restrictions, warn)
}
