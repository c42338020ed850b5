// Runs the traps for EXIT and ERR. A script receives no signals, so their traps never run.
//
// The state is in variables, so that a subshell changes only its own copy.
import { UnsupportedCall } from '../model/program.ts'
import { SUCCESS, type CommandCall, type Output, type ShellCommands } from './command.ts'
import type { Location } from './location.ts'

/** Set for each call: the value of `$BASHPID`. */
export const PROCESS_VARIABLE = '__trap_process'
/** Each holds an index into the list of traps. */
export const TRAP_VARIABLES = { EXIT: '__trap_EXIT', ERR: '__trap_ERR' } as const
/** Set for each call: the ERR trap of the caller, which a function does not inherit. */
export const OUTER_VARIABLE = '__trap_outer'
/** Not empty after `set -E`. */
export const ERRTRACE_VARIABLE = '__trap_errtrace'
/** Not empty while the action of an ERR trap runs. */
export const HANDLING_VARIABLE = '__trap_handling'
/** Replaces `$BASH_COMMAND`. Empty if the text of the command is unknown. */
export const COMMAND_VARIABLE = '__trap_command'
/** The exit code with which the EXIT trap began. */
export const STATUS_VARIABLE = '__trap_status'

type Condition = keyof typeof TRAP_VARIABLES

interface Trap {
  readonly action: string
  readonly at: Location
  readonly process: string
  /** The variables at an `exit` that could not run the action itself, including local ones. */
  variables?: ReadonlyMap<string, string>
}

export class Traps {
  /** The EXIT traps that are set and have not run. */
  readonly pending = new Set<Trap>()
  readonly #traps: Trap[] = []
  /** The commands that caused a trap to run. */
  readonly #causes: Location[] = []

  readonly commands: ShellCommands = {
    trap: (call) => this.#set(call),
    __trap_error: (call) => this.#onError(call),
    __trap_exit: (call) => this.#onExit(call),
    __trap_end: ({ args: [status, cause], shell }) => {
      shell.at = this.#causes[Number(cause)] ?? shell.at
      return { exitCode: Number(status) }
    },
  }

  #set(call: CommandCall): Output {
    const { context, shell } = call
    const args = call.args[0] === '--' ? call.args.slice(1) : call.args
    const [action = '-p', ...names] = args.length === 1 && args[0] !== '-p' ? ['-', ...args] : args
    if (action === '-p' && this.#traps.length > 0)
      throw new UnsupportedCall('listing the traps is not supported')

    for (const name of action === '-p' ? [] : names.map((each) => each.toUpperCase())) {
      const isSet = action !== '-' && action !== ''
      const trap = { action, at: shell.at, process: processOf(call) }
      const index = isSet ? String(this.#traps.push(trap) - 1) : ''
      if (isSet && /^(DEBUG|RETURN)$/.test(name))
        throw new UnsupportedCall(`a ${name} trap is not supported`)

      if (name === 'ERR') context.env.set(TRAP_VARIABLES.ERR, index)
      if (name !== 'EXIT' && name !== '0') continue

      this.#removeExitTrap(call)
      context.env.set(TRAP_VARIABLES.EXIT, index)
      if (isSet) this.pending.add(trap)
    }
    return SUCCESS
  }

  /**
   * `probe` is 0 if the failure is tested, so that `set -e` would not apply. `earlierLength` is 0 if
   * the failed command has set the first ERR trap itself.
   */
  #onError(call: CommandCall): Promise<Output> {
    const { args, context, shell } = call
    const { env } = context
    const [status = '', probe, earlierLength] = args
    const trap = this.#find('ERR', call)

    const isOwn =
      trap?.process === processOf(call) && env.get(OUTER_VARIABLE) !== env.get(TRAP_VARIABLES.ERR)
    const applies = probe !== '0' && earlierLength !== '0' && !env.get(HANDLING_VARIABLE)
    if (trap === undefined || !applies || !(isOwn || env.get(ERRTRACE_VARIABLE)))
      return shell.load(null, Number(status))

    const action = `${trap.action}\n${HANDLING_VARIABLE}=`
    env.set(HANDLING_VARIABLE, 'true')
    return this.#run(call, action, shell.at, Number(status))
  }

  /** The arguments are the exit code, if any, and a probe as for `#onError`. */
  #onExit(call: CommandCall): Promise<Output> {
    const { args, context, shell } = call
    const { env } = context
    const [given = '0'] = args.slice(0, -1)
    const status = /^[-+]?\d+$/.test(given) ? Number(BigInt.asUintN(8, BigInt(given))) : 2

    const trap = this.#find('EXIT', call)
    if (trap?.process !== processOf(call)) return shell.load(null, status)

    // A condition would hide the failures of the action, so it waits until the script has left it.
    const checksFailures = env.get('SHELLOPTS')?.includes('errexit') || env.get(TRAP_VARIABLES.ERR)
    if (args.at(-1) === '0' && checksFailures) {
      trap.variables = new Map(env)
      return shell.load(null, status)
    }

    for (const [name, value] of trap.variables ?? []) env.set(name, value)
    this.#removeExitTrap(call)
    env.set(STATUS_VARIABLE, String(status))
    const action = trap.action.replaceAll(/\$LINENO\b|\$\{LINENO\}/g, '1')
    return this.#run(call, action, trap.at, status)
  }

  #run(
    { context, shell }: CommandCall,
    action: string,
    at: Location,
    status: number,
  ): Promise<Output> {
    const cause = this.#causes.push(shell.at) - 1
    context.env.set(COMMAND_VARIABLE, shell.coverage.stack.commandText())
    shell.at = at
    return shell.load(`${action}\n__trap_end ${status} ${cause}`, status)
  }

  /** A subshell removes only its own copy of the variable. */
  #removeExitTrap(call: CommandCall): void {
    const trap = this.#find('EXIT', call)
    if (trap?.process === processOf(call)) this.pending.delete(trap)
    call.context.env.delete(TRAP_VARIABLES.EXIT)
  }

  #find(condition: Condition, { context }: CommandCall): Trap | undefined {
    return this.#traps[Number.parseInt(context.env.get(TRAP_VARIABLES[condition]) ?? '', 10)]
  }
}

function processOf({ context }: CommandCall): string {
  return context.env.get(PROCESS_VARIABLE) ?? '1'
}
