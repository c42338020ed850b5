import type { Command } from 'commander'
import { ToolCommand } from '../kafka-tool.ts'

/** Completion candidates by command path, such as `''`, `storage` or `storage format`. */
export type CommandWords = ReadonlyMap<string, readonly string[]>

export const SHELLS = ['bash', 'zsh', 'fish'] as const

export type Shell = (typeof SHELLS)[number]

/** The script falls back to file names when no command or option matches. */
export function completionScript(shell: Shell, words: CommandWords): string {
  switch (shell) {
    case 'bash':
      return bashScript(words)
    case 'zsh':
      return zshScript(words)
    case 'fish':
      return fishScript(words)
  }
}

function cases(words: CommandWords, indent: string): string {
  return [...words]
    .map(([path, known]) => `${indent}'${path}') words='${known.join(' ')}' ;;`)
    .join('\n')
}

/** The commands that have subcommands. */
function parents(words: CommandWords): readonly string[] {
  const paths = [...words.keys()].filter((path) => path.includes(' '))
  return [...new Set(paths.map((path) => path.split(' ')[0] ?? ''))]
}

function bashScript(words: CommandWords): string {
  return `# bash completion of kafkette. Load it with: source <(kafkette completion bash)
_kafkette() {
  local cur path words
  cur="\${COMP_WORDS[COMP_CWORD]}"
  path=''
  if (( COMP_CWORD > 1 )); then path="\${COMP_WORDS[1]}"; fi
  case "$path" in
    ${parents(words).join('|')})
      if (( COMP_CWORD > 2 )); then path="$path \${COMP_WORDS[2]}"; fi ;;
  esac
  case "$path" in
${cases(words, '    ')}
    *) words='' ;;
  esac
  COMPREPLY=( $(compgen -W "$words" -- "$cur") )
}
complete -o default -F _kafkette kafkette
`
}

function zshScript(words: CommandWords): string {
  return `#compdef kafkette
# zsh completion of kafkette. Load it with: source <(kafkette completion zsh)
_kafkette() {
  local path_words words_text
  path_words=''
  if (( CURRENT > 2 )); then path_words="\${words[2]}"; fi
  case "$path_words" in
    ${parents(words).join('|')})
      if (( CURRENT > 3 )); then path_words="$path_words \${words[3]}"; fi ;;
  esac
  case "$path_words" in
${cases(words, '    ').replaceAll(" words='", " words_text='")}
    *) words_text='' ;;
  esac
  compadd -- \${=words_text}
  [[ -z "$path_words" || "\${words[CURRENT]}" == -* ]] || _files
}
if [[ "\${funcstack[1]}" == _kafkette ]]; then _kafkette "$@"; else compdef _kafkette kafkette; fi
`
}

function fishScript(words: CommandWords): string {
  const lines = [
    '# fish completion of kafkette. Load it with: kafkette completion fish | source',
    'complete -c kafkette -e',
  ]
  for (const [path, known] of words) {
    const condition = fishCondition(path, words)
    for (const word of known) {
      const what = word.startsWith('--') ? `-l '${word.slice(2)}'` : `-f -a '${word}'`
      lines.push(`complete -c kafkette -n '${condition}' ${what}`)
    }
  }
  return `${lines.join('\n')}\n`
}

/** Matches when the commands of `path` have been typed, but none of their subcommands. */
function fishCondition(path: string, words: CommandWords): string {
  if (path === '') return '__fish_use_subcommand'
  const [command = '', nested] = path.split(' ')
  const seen = `__fish_seen_subcommand_from ${command}`
  if (nested !== undefined) return `${seen}; and __fish_seen_subcommand_from ${nested}`
  const followers = (words.get(command) ?? []).filter((word) => words.has(`${command} ${word}`))
  return followers.length === 0
    ? seen
    : `${seen}; and not __fish_seen_subcommand_from ${followers.join(' ')}`
}

/** The commands and options of a program, two levels deep. */
export function commandWords(program: Command): CommandWords {
  const words = new Map<string, readonly string[]>()
  words.set('', [...new Set([...wordsOf(program), '--version'])].sort())
  for (const command of program.commands) {
    words.set(command.name(), wordsOf(command))
    for (const nested of command.commands) {
      words.set(`${command.name()} ${nested.name()}`, wordsOf(nested))
    }
  }
  return words
}

function visible(command: Command): readonly string[] {
  return command.commands.map((each) => each.name())
}

function wordsOf(command: Command): readonly string[] {
  if (command instanceof ToolCommand) return [...new Set(command.toolOptions)].sort()
  const options = command.options.flatMap(({ long }) => long ?? [])
  const choices = command.registeredArguments.flatMap(({ argChoices }) => argChoices ?? [])
  return [...new Set([...visible(command), ...choices, ...options, '--help'])].sort()
}
