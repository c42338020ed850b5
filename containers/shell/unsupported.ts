// The builtins' options and the variables that the interpreter accepts, but gets wrong.
import { literalOf, type NodeOf } from './syntax-tree.ts'

/** Each pattern matches the start of a command. A computed word is `$`, and a redirection `>`. */
const COMMANDS = [
  // The interpreter expands a reference to an array to the array's name.
  /^(local|declare|typeset) -\w*n/,
  /^local -(?= |$)/,
  /^(declare|typeset) (-f(?!.*>)|-[fF]$|-(fx|xf))/,
  /^export -(fn|nf)/,
  /^set( [-+]\w+| \w+)*? (-\w*[kpP]\w*|\+\w*B\w*|\+o braceexpand|-\w*o (keyword|physical|posix))/,
  /^shopt -\w*s\w*( \w+)*? (expand_aliases|globstar|inherit_errexit|nocaseglob)/,
  /^(mapfile|readarray) .*-\w*C/,
  /^read( -\w+)*? -[ers]*[^-\sadeinNprstu]/,
  /^(hash|command) -p/,
  /^hostname (-d|--domain)/,
  /^exec -\w+/,
  // These would run their commands without the checks of this shell.
  /^builtin (eval|source|\.|exec|command|trap)(?= |$)/,
  /^(trap|kill) -l/,
  /^(umask|ulimit)( -\w+)*$/,
]

export const UNSUPPORTED_VARIABLE =
  /^(BASH_(SUBSHELL|VERSINFO)|EPOCH(REALTIME|SECONDS)|SHLVL|SRANDOM)\b/

/** Returns the text of the command's unsupported part, or null. */
export function findUnsupported({
  name,
  args,
  assignments,
  redirections,
}: NodeOf<'SimpleCommand'>): string | null {
  if (redirections.some(({ fdVariable }) => fdVariable !== undefined))
    return 'a named file descriptor'

  // A timer that starts at 0 differs only by the time that the script has already taken.
  const special = assignments.find(
    (each) =>
      /^(BASH_ENV|RANDOM)$/.test(each.name) ||
      (each.name === 'SECONDS' && literalOf(each.value) !== '0'),
  )
  if (special !== undefined) return `assigning to ${special.name}`

  const words = [name, ...args].map((each) => literalOf(each) ?? '$')
  const text = [...words, ...redirections.map(() => '>')].join(' ')
  return COMMANDS.map((pattern) => pattern.exec(text)?.[0]).find(Boolean) ?? null
}
