// Adds the commands that run traps and record `PIPESTATUS`, to the scripts that may need them.
import { correct } from './corrections.ts'
import {
  assignment,
  findNodes,
  group,
  list,
  namesIn,
  orEmpty,
  parameter,
  pipeline,
  quoted,
  setVariables,
  simpleCommand,
  statement,
  subshell,
  substitution,
  textOf,
  word,
  type Command,
  type Node,
  type NodeOf,
  type Pipeline,
  type Script,
  type Statement,
  type Word,
} from './syntax-tree.ts'
import {
  ERRTRACE_VARIABLE,
  HANDLING_VARIABLE,
  OUTER_VARIABLE,
  PROCESS_VARIABLE,
  STATUS_VARIABLE,
  TRAP_VARIABLES,
} from './traps.ts'

/** Builds a call of an internal command, followed by the statements that it loads. */
export type CommandLoader = (name: string, ...args: readonly Word[]) => Command

/** The action of an ERR trap leaves `PIPESTATUS` as it was. */
export const HOOK_FUNCTIONS = `__save_statuses() {
  local status=$?
  [[ \${${HANDLING_VARIABLE}-} ]] || __PIPESTATUS=("$@")
  return $status
}`

const OWN_STATUS = /^(Subshell|ArithmeticCommand|ConditionalCommand)$/
/** Expands to 0 inside a condition, where the interpreter suspends `set -e`. */
const PROBE = word(
  substitution(
    subshell(
      statement(simpleCommand('set', word('-e'))),
      statement(simpleCommand('false')),
      statement(simpleCommand(':')),
    ),
  ),
  parameter('?'),
)

/** In the EXIT trap, `exit` ignores the commands of the action. */
const LAST_STATUS = word(
  parameter(STATUS_VARIABLE, {
    type: 'DefaultValue',
    word: word(parameter('?')),
    checkEmpty: false,
  }),
)

export class Hooks {
  /** `trap`, and the commands and functions that may call it. */
  readonly #setters = new Set(['trap', 'source', '.'])
  #hasTraps = false
  #readsStatuses = false
  #hasLastPipe = false
  #callCount = 0

  addScript(script: Script): void {
    const text = script.statements.map(({ sourceText }) => sourceText).join('\n')
    this.#hasTraps ||= /\btrap\b/.test(text) || this.#maySetTrap(script)
    this.#readsStatuses ||= text.includes('PIPESTATUS')
    this.#hasLastPipe ||= text.includes('lastpipe')

    for (const { name, body } of findNodes(script, 'FunctionDef')) {
      if (this.#maySetTrap(body)) this.#setters.add(name)
    }
  }

  /** The variables for each call. The interpreter restores them when a function returns. */
  callVariables(): NodeOf<'SimpleCommand'>['assignments'] {
    const variables = [
      assignment(PROCESS_VARIABLE, parameter('BASHPID')),
      assignment(OUTER_VARIABLE, orEmpty(TRAP_VARIABLES.ERR)),
      assignment(HANDLING_VARIABLE, orEmpty(HANDLING_VARIABLE)),
    ]
    return this.#hasTraps ? variables : []
  }

  /** `node` is the rewritten form of `given`. */
  add(node: Node, given: Node, load: CommandLoader): Node {
    if (node.type === 'Pipeline') {
      const hooked = this.#pipeline(node, given as Pipeline, load)
      return this.#hasTraps && hooked.negated ? negate(hooked) : hooked
    }
    if (!this.#hasTraps) return node

    if (given.type === 'SimpleCommand') return hookBuiltin(node as Command, given, load)
    if (node.type === 'CommandSubstitution' && this.#maySetTrap(given))
      return substitution({ ...group(), body: this.withExitTrap(node.body.statements, load) })
    if (node.type === 'Subshell' && this.#maySetTrap(given))
      return { ...node, body: this.withExitTrap(node.body, load) }
    return node
  }

  /** Only a pipeline catches each way to exit. With `lastpipe`, the variables outlast it. */
  withExitTrap(statements: Statement[], load: CommandLoader): Statement[] {
    if (!this.#hasTraps) return statements

    const lastPipe = (option: string): Statement =>
      statement(simpleCommand('shopt', word(option), word('lastpipe')))
    const body = { ...group(), body: [lastPipe('-u'), ...statements] }
    const piped = { ...pipeline(body), commands: [simpleCommand('/usr/bin/cat'), body] }
    return [lastPipe('-s'), list(';', piped, load('__trap_exit', word(parameter('?')), word('1')))]
  }

  #maySetTrap(tree: unknown): boolean {
    return namesIn(tree).some((name) => this.#setters.has(name))
  }

  #pipeline(node: Pipeline, given: Pipeline, load: CommandLoader): Pipeline {
    const [first, second] = given.commands
    const hasOwnStatus = second !== undefined || hasStatus(first)
    if (!hasOwnStatus || !(this.#hasTraps || this.#readsStatuses)) return node

    const commands = node.commands.map((command, index) =>
      this.#hasTraps && node.commands.length > 1
        ? this.#stage(command, given.commands[index], load)
        : command,
    )

    // If a correction has made a list of the command, `set -e` must not apply before the trap runs.
    const [only] = commands
    const isList = second === undefined && only?.type === 'Group' && only.body.length === 1
    const inner = isList && only.redirections.length === 0 ? only.body[0] : undefined
    const result = inner ?? statement({ ...node, commands, negated: false })

    if (this.#readsStatuses) {
      const statuses = quoted(parameter(second === undefined ? '?' : 'PIPESTATUS[@]'))
      result.operators.push(';')
      result.pipelines.push(pipeline(simpleCommand('__save_statuses', word(statuses))))
    }
    if (this.#hasTraps && !node.negated) {
      const earlier = this.#maySetTrap(given) ? this.#noteEarlierTrap(commands) : []
      result.operators.push('||')
      result.pipelines.push(pipeline(load('__trap_error', word(parameter('?')), PROBE, ...earlier)))
    }
    return { ...pipeline({ ...group(), body: [result] }), negated: node.negated }
  }

  /** Returns a word for the length of the ERR trap's variable before the call. */
  #noteEarlierTrap([call]: readonly Command[]): Word[] {
    if (call?.type !== 'SimpleCommand') return []

    this.#callCount += 1
    const variable = `__trap_earlier${this.#callCount}`
    const value = { type: 'ArithBracedExpansion', content: `#${TRAP_VARIABLES.ERR}` } as const
    const expression = { type: 'ArithAssignment', operator: '=', variable, value } as const
    call.assignments.push(
      assignment('__trap_unused', {
        type: 'ArithmeticExpansion',
        expression: { type: 'ArithmeticExpression', expression },
      }),
    )
    return [word(orEmpty(variable))]
  }

  /** The interpreter gives the commands of a pipeline no process ID of their own. */
  #stage(command: Command, given: Command | undefined, load: CommandLoader): Command {
    if (this.#maySetTrap(given)) return subshell(...this.withExitTrap([statement(command)], load))
    if (command.type !== 'SimpleCommand')
      return this.#hasLastPipe ? command : subshell(statement(command))

    command.assignments.push(assignment(TRAP_VARIABLES.EXIT, ''))
    return command
  }
}

/** In Bash, `! f` hides the failures inside `f` from the ERR trap only under `set -e`. */
function negate(node: Pipeline): Pipeline {
  const item = (pattern: string, body: Statement): NodeOf<'Case'>['items'][0] => ({
    type: 'CaseItem',
    patterns: [word({ type: 'Glob', pattern })],
    body: [body],
    terminator: ';;',
  })
  const items = [item('*e*', correct(statement(node)) as Statement), item('*', statement(node))]
  return pipeline({ type: 'Case', word: word(parameter('-')), items, redirections: [] })
}

/** Leaves out the end of a trap, and `$(< path)`, which the interpreter must recognize. */
function hasStatus(command: Command | undefined): boolean {
  if (command?.type !== 'SimpleCommand') return OWN_STATUS.test(command?.type ?? '')

  const name = command.name === null ? command.assignments[0]?.name : textOf(command.name)
  return name === undefined ? command.redirections[0]?.operator !== '<' : !name.startsWith('__trap')
}

function hookBuiltin(node: Command, given: NodeOf<'SimpleCommand'>, load: CommandLoader): Command {
  const text = textOf([given.name, given.args])
  const [, sign] = /^set (?!--).*([-+])(?:[a-z]*E|[a-z]*o errtrace)/.exec(text) ?? []
  if (sign !== undefined)
    return group(node, setVariables(assignment(ERRTRACE_VARIABLE, sign === '-' ? 'true' : '')))

  if (/^exec \S/.test(text)) return group(load('trap', word('EXIT')), node)
  if (node.type !== 'SimpleCommand') return node

  // The action sees the local variables of the function that exits.
  return text.startsWith('exit ')
    ? group(
        load('__trap_exit', ...(node.args.length > 0 ? node.args : [LAST_STATUS]), PROBE),
        simpleCommand('exit'),
      )
    : node
}
