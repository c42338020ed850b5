// Finds configuration in a service's command, without executing it.
import { ConfigError } from '../../src/base/errors.ts'
import { parsePropertyEntries, type PropertyEntry } from '../../src/base/properties-text.ts'
import {
  matchRestriction,
  weakenedSecurity,
  type Restriction,
} from '../../src/base/restrictions.ts'
import { findInitActions, UNKNOWN_USER } from '../scripts/init-commands.ts'
import { listCommands } from '../scripts/shell-commands.ts'
import type { Draft } from './draft.ts'
import type { ScramUser } from './service.ts'

/** The commands that images run by default. */
const DEFAULT_COMMAND =
  /^(\S*entrypoint\.sh ?)?(|start|start-kafka\.sh|\/etc\/\w+\/docker\/run|\S*\/run\.sh)$/
const ASSIGNMENT = /(?<![\w.-])([\w.-]+)=["']?([^\s"']{0,200})/g
const OVERRIDE = /--override[ =]+["']?([\w.-]+)=["']?([^\s"']*)/g
const CREDENTIAL = /SCRAM-SHA-\d+=\[/
const ECHO = /\b(echo(?: +-e)?|printf) +(?:'([^']*)'|"((?:[^"\\$`]|\\.)*)") *> *([^\s;&]+)/g

/**
 * The entries of the mounted properties file that the command passes to `launcher`, or else of the
 * first mounted one of `paths`. Null if there is none.
 */
export function mountedEntries(
  draft: Draft,
  launcher: string,
  paths: readonly string[],
): readonly PropertyEntry[] | null {
  const argument = new RegExp(String.raw`${launcher}(?:\.sh)? +["']?(/[^\s"';&]+)`)
  const named = argument.exec(draft.commandText)?.[1]
  for (const path of named === undefined ? paths : [named, ...paths]) {
    const text = draft.service.readFile(path)
    if (text === null) continue
    draft.inform(`reading ${path}`)
    return parsePropertyEntries(text)
  }
  return null
}

/** The `--override` arguments of kafka-server-start.sh. */
export function commandOverrides(draft: Draft): readonly PropertyEntry[] {
  return [...draft.commandText.matchAll(OVERRIDE)].map(([, name = '', value = '']) => [
    name,
    expandVariables(draft, value),
  ])
}

/** The SCRAM users that the command would create. Throws `ConfigError` if one would be missing. */
export function commandUsers({ service, commandText }: Draft): readonly ScramUser[] {
  const commands = listCommands([service.command], service)
  const actions = commands.flatMap(findInitActions)
  // The command may run a script in a way that the reader does not follow.
  const isUnread =
    CREDENTIAL.test(commandText) && !commands.flat().some((word) => CREDENTIAL.test(word))
  if (isUnread || actions.some((action) => action.kind === 'security' && action.createsUser)) {
    throw new ConfigError(`The command is not executed, and it ${UNKNOWN_USER}`)
  }
  return actions.flatMap((action) => (action.kind === 'user' ? action.user : []))
}

/** The text of a mounted file, or the literal text that the command would write there with echo. */
export function mountedOrWritten({ service, commandText }: Draft, path: string): string | null {
  const found = [...commandText.matchAll(ECHO)].findLast((match) => match[4] === path)
  if (found === undefined) return service.readFile(path)
  const [, command, single, double = ''] = found
  const text = single ?? double.replaceAll(/\\(["$`\\])/g, '$1')
  return command === 'echo' ? text : text.replaceAll('\\n', '\n').replaceAll('\\t', '\t')
}

/**
 * Warns that a custom command is not executed. Throws `ConfigError` if it would have created ACLs,
 * or set a restriction that the properties lack.
 */
export function checkCommand(draft: Draft, restrictions: readonly Restriction[]): void {
  const text = draft.commandText.trim()
  if (DEFAULT_COMMAND.test(text)) return
  checkScript(draft, 'the command', text, restrictions)
  draft.warn('the command is not executed, so its other effects are missing')
}

/** Throws `ConfigError` if skipping the script would weaken security. */
export function checkScript(
  draft: Draft,
  source: string,
  text: string,
  restrictions: readonly Restriction[],
): void {
  if (/\bkafka-acls\b/.test(text) && /--add\b/.test(text)) {
    throw weakenedSecurity(`${source} creates ACLs but is not executed`)
  }
  for (const [, given = '', value = ''] of text.matchAll(ASSIGNMENT)) {
    const dotted = given.toLowerCase().replaceAll('_', '.')
    const found = matchRestriction(dotted, value, restrictions)
    if (found === null) continue
    const name = (found.prefix + found.name).replace(
      /^(kafka(\.cfg)?|connect|schema\.registry)\./,
      '',
    )
    if (draft.get(name)?.startsWith(expandVariables(draft, value)) === true) continue
    throw weakenedSecurity(`${source} sets ${found.name} but is not executed`)
  }
}

export function expandVariables({ service }: Draft, text: string): string {
  return text.replaceAll(
    /\$(?:\{(\w+)\}|(\w+))/g,
    (match, braced?: string, plain?: string) => service.env[braced ?? plain ?? ''] ?? match,
  )
}
