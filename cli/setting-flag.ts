import { ConfigError } from '../src/base/errors.ts'

/** Collects the values of a repeated `--set name=value`. */
export function addSetting(
  text: string,
  earlier: Readonly<Record<string, string>> | undefined,
): Readonly<Record<string, string>> {
  const at = text.indexOf('=')
  // Commander would quote the argument of an `InvalidArgumentError`, which may hold a password.
  if (at <= 0) throw new ConfigError('--set: expected name=value')
  return { ...earlier, [text.slice(0, at).trim()]: text.slice(at + 1).trim() }
}
