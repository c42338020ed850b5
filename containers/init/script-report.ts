// Records a script's successful and failed changes, and decides whether the project may start.
import { hasAuthorizer } from '../servers/cluster-services.ts'
import type { ProjectPlan } from '../servers/plan.ts'
import type { Server } from '../servers/servers.ts'
import { isOpenWithoutAcls, mentionsAcls } from './find-scripts.ts'
import type { ClusterChange } from '../model/program.ts'
import type { ReachableText } from './reachable-text.ts'
import { printable } from '../shell/location.ts'

const MAX_LINES = 10
const ACL_CHANGE =
  /--(allow|deny)-principal|\bacl (create|delete)\b|\bkafka-acls\b.*--(add|remove)|\/v3\/.*\/acls/
const USER_CHANGE = /SCRAM-SHA-\d+=|\buser create\b|\/v1\/security\/users/
const ACL_RESTRICTION = /--deny-principal|--remove\b|\bacl delete\b/
const USER_NAME = /(?<=--(?:entity-name|user)\W{1,3})[\w.@-]+/g
const USER_REMOVAL = /--delete-config\W+SCRAM|\buser (delete|update)\b|\/v1\/security\/users\/./
const SECURITY_SWITCH = /config set\s+\S*(enable_sasl|enable_authorization)/
const OWN_PROGRAM = /(?<!\bkafka-acls)\.(sh|py|[jt]s|rb|jar)$/

interface Problem {
  readonly text: string
  readonly change: ClusterChange | null
}

export class ScriptReport {
  /** Why the script did not reach its end. */
  ending: { readonly text: string; readonly concernsSecurity: boolean } | null = null
  hasSkippedProgram = false
  #lacksRestriction = false
  readonly #warnings = new Set<string>()
  /** By call, so that a successful retry removes its failure. */
  readonly #failures = new Map<string, Problem>()
  readonly #successes = new Map<string, ClusterChange>()

  get isComplete(): boolean {
    return this.ending === null && this.#failures.size === 0 && !this.hasSkippedProgram
  }

  get changeCount(): number {
    return this.#successes.size
  }

  hasFailed(change: ClusterChange): boolean {
    return [...this.#failures.values()].some((each) => each.change === change)
  }

  warn(text: string): void {
    this.#warnings.add(text)
  }

  succeed(words: readonly string[], change: ClusterChange): void {
    this.#failures.delete(words.join('\0'))
    this.#successes.set(words.join('\0'), change)
  }

  fail(words: readonly string[], problem: Problem): void {
    const call = words.join('\0')
    // A restarted script repeats the calls that have succeeded.
    if (!this.#successes.has(call)) this.#failures.set(call, problem)
  }

  /**
   * A condition may depend on something that only Docker has, such as a file in a named volume.
   * `unreached` is the part of the script's text that may have run there.
   */
  checkAclsRan(text: string, unreached: string, servers: readonly Server[]): void {
    const hasRun = [...this.#successes.values()].includes('acls')
    const skipped = hasRun ? unreached : `${text}\n${unreached}`
    if (!ACL_CHANGE.test(skipped) || !servers.some(hasAuthorizer)) return

    const problem = hasRun ? 'some of its ACL commands did not run' : 'none of its ACL commands ran'
    if (servers.some(isOpenWithoutAcls) || ACL_RESTRICTION.test(unreached)) {
      this.#lacksRestriction = true
      this.fail([], { text: `${problem}, so topics may be open`, change: null })
    } else if (ACL_CHANGE.test(unreached)) this.warn(problem)
  }

  /** Whether ACLs or security settings may be missing. A missing user only denies access. */
  weakensSecurity(text: string, { servers, clusters }: ProjectPlan): boolean {
    if (this.isComplete) return false
    if (this.#lacksRestriction) return true

    const authorizes = servers.some(hasAuthorizer)
    const hasScram = servers.some(({ properties }) =>
      /SCRAM-SHA/i.test(Object.values(properties).join()),
    )
    // An initial user would keep a password that the script replaces.
    const names = new Set(commandsMatching(text, USER_CHANGE).join(' ').match(USER_NAME))
    const revokesLogin =
      USER_REMOVAL.test(text) ||
      clusters.some(({ users }) =>
        users.some(({ name, password }) => names.has(name) && !text.includes(password)),
      )
    if (authorizes && this.#mayLack('acls', text, ACL_CHANGE)) return true
    if (hasScram && revokesLogin && (this.ending !== null || this.hasFailed('users'))) return true
    if (this.ending === null && !this.hasSkippedProgram) return false

    return (
      SECURITY_SWITCH.test(text) ||
      (this.ending?.concernsSecurity === true && (authorizes || hasScram)) ||
      (authorizes && ACL_CHANGE.test(text)) ||
      (servers.some(isOpenWithoutAcls) && mentionsAcls(text))
    )
  }

  problems(): string[] {
    const texts = new Set([
      ...[...this.#failures.values()].map(({ text }) => text),
      ...this.#warnings,
    ])
    const omitted = texts.size > MAX_LINES ? [`and ${texts.size - MAX_LINES} more`] : []
    return [
      ...[...texts].slice(0, MAX_LINES),
      ...omitted,
      ...(this.ending ? [this.ending.text] : []),
    ].map(printable)
  }

  summary(text: string): string {
    const list = (kinds: readonly ClusterChange[]): string =>
      [...new Set(kinds)].join(', ').replace('acls', 'ACLs')
    const done = list([...this.#successes.values()].filter((change) => !this.hasFailed(change)))
    const failed = list([...this.#failures.values()].flatMap(({ change }) => change ?? []))
    const clauses = [done && `set up ${done}`, failed && `had errors in its ${failed}`]
    const lacksUsers = !this.isComplete && this.#mayLack('users', text, USER_CHANGE)
    const changes =
      (clauses.filter(Boolean).join(', and ') || 'set up nothing') +
      (this.hasSkippedProgram ? '; the changes of the skipped programs are missing' : '') +
      (lacksUsers ? '; users that it did not create cannot log in' : '')

    return this.ending === null
      ? `the script ${changes}`
      : `the script did not finish, so any later changes are missing; it ${changes}`
  }

  /** A failure may also make the script skip a later command, as in `create && grant`. */
  #mayLack(change: ClusterChange, text: string, pattern: RegExp): boolean {
    const written = commandsMatching(text, pattern)
    const done = [...this.#successes.values()].filter((each) => each === change)
    return done.length < written.length || this.hasFailed(change)
  }
}

/** Whether these commands may change ACLs, revoke a login or turn on security. */
export function changesSecurity({ shell, other }: ReachableText): boolean {
  const programs = [other, ...shell.split(/[\s;&|()'"`]/).filter((word) => OWN_PROGRAM.test(word))]
  return (
    [ACL_CHANGE, USER_REMOVAL, SECURITY_SWITCH].some((pattern) => pattern.test(shell)) ||
    programs.some(mentionsAcls)
  )
}

function commandsMatching(text: string, pattern: RegExp): string[] {
  return text.split(/\n|&&|;/).filter((command) => pattern.test(command))
}
