// Finds configuration in a service's command, without executing it.
import { parsePropertyEntries, type PropertyEntry } from '../../src/base/properties-text.ts'
import {
  matchRestriction,
  weakenedSecurity,
  type Restriction,
} from '../../src/base/restrictions.ts'
import type { Draft } from './draft.ts'
import { commandText as readCommandText } from './command-text.ts'
import type { ServiceDefinition } from './service.ts'

const DEFAULT_COMMAND =
  /^(\S*entrypoint\.sh ?)?(|start|start-kafka\.sh|\/etc\/\w+\/docker\/run|\S*\/run\.sh)$/
const ASSIGNMENT = /(?<![\w.-])([\w.-]+)=["']?([^\s"']{0,200})/g
const OVERRIDE = /--override[ =]+["']?([\w.-]+)=["']?([^\s"']*)/g
const USER_SETUP = /SCRAM-SHA-\d+=\[/
const ACL_SETUP = /\bkafka-acls\b[^]*--add\b/
/** Exports variables, loads a file or edits one. */
const CHANGES_SETTINGS =
  /\b(export|unset|source|sed +-i|cp)\s|(^|[\s;])\. |\.properties|\b(KAFKA|CONNECT)_\w+=/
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
  const { isLaunch, command } = draft.service
  if (isLaunch === true) return launchOverrides(command)

  return [...draft.commandText.matchAll(OVERRIDE)].map(([, name = '', value = '']) => [
    name,
    expandVariables(draft, value),
  ])
}

function launchOverrides(words: readonly string[]): PropertyEntry[] {
  return words.flatMap((word, index) => {
    const given = words[index - 1] === '--override' ? word : /^--override=(.*)/s.exec(word)?.[1]
    const [, name, value = ''] = /^([^=]+)=(.*)/s.exec(given ?? '') ?? []
    return name === undefined ? [] : [[name, value] as const]
  })
}

/** Whether a command appears to create SCRAM users and no ACLs, which would need a running broker. */
export function createsOnlyUsers(service: ServiceDefinition): boolean {
  const text = readCommandText(service)
  return USER_SETUP.test(text) && !ACL_SETUP.test(text)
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
 * Warns that a custom command does not configure the server. Throws `ConfigError` if it would have
 * set a restriction that the properties lack, or if it creates ACLs or users and does not run.
 */
export function checkCommand(draft: Draft, restrictions: readonly Restriction[]): void {
  checkExecuted(
    draft,
    'a script in docker-entrypoint-initdb.d',
    draft.service.hookText ?? '',
    restrictions,
  )

  const text = draft.commandText.trim()
  if (draft.service.isLaunch === true || DEFAULT_COMMAND.test(text)) return

  if (draft.service.runsCommand !== true) {
    const { launchStop } = draft.service
    const stop = launchStop === undefined ? '' : ` (${launchStop})`
    checkScript(draft, `the command${stop}`, text, restrictions)
    return draft.warn(`the command is not executed, so its other effects are missing${stop}`)
  }

  checkExecuted(draft, 'the command', text, restrictions)
}

function checkExecuted(
  draft: Draft,
  source: string,
  text: string,
  restrictions: readonly Restriction[],
): void {
  checkAssignments(draft, source, text, restrictions)
  if (CHANGES_SETTINGS.test(text)) {
    draft.warn(`variables and files that ${source} changes may not affect the server's settings`)
  }
}

/** Throws `ConfigError` if skipping the script would weaken security. */
export function checkScript(
  draft: Draft,
  source: string,
  text: string,
  restrictions: readonly Restriction[],
): void {
  if (USER_SETUP.test(text) || ACL_SETUP.test(text)) {
    throw weakenedSecurity(`${source} creates ACLs or users but is not executed`)
  }
  checkAssignments(draft, source, text, restrictions)
}

function checkAssignments(
  draft: Draft,
  source: string,
  text: string,
  restrictions: readonly Restriction[],
): void {
  for (const [, given = '', value = ''] of text.matchAll(ASSIGNMENT)) {
    const dotted = given.toLowerCase().replaceAll('_', '.')
    const found = matchRestriction(dotted, value, restrictions)
    if (found === null) continue
    const name = (found.prefix + found.name).replace(
      /^(kafka(\.cfg)?|connect|schema\.registry)\./,
      '',
    )
    if (draft.get(name)?.startsWith(expandVariables(draft, value)) === true) continue
    throw weakenedSecurity(`${source} sets ${found.name}, which does not reach the server`)
  }
}

export function expandVariables({ service }: Draft, text: string): string {
  return text.replaceAll(
    /\$(?:\{(\w+)\}|(\w+))/g,
    (match, braced?: string, plain?: string) => service.env[braced ?? plain ?? ''] ?? match,
  )
}
