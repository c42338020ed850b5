import { InvalidArgumentError } from 'commander'

/** Collects the values of a repeated `--set name=value`. */
export function addSetting(
  text: string,
  earlier: Readonly<Record<string, string>> | undefined,
): Readonly<Record<string, string>> {
  const at = text.indexOf('=')
  if (at <= 0) throw new InvalidArgumentError('expected name=value')
  return { ...earlier, [text.slice(0, at).trim()]: text.slice(at + 1).trim() }
}
