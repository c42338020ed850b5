// Connects the programs that a script calls to its files, its report and the servers that it reaches.
import { createHash } from 'node:crypto'
import { posix } from 'node:path'
import type { ScramUser } from '../images/index.ts'
import type { ContainerSpec } from '../model/container-spec.ts'
import {
  UnsupportedCall,
  type ProgramAddress,
  type Destination,
  type ContainerProgram,
  type ProgramCall,
  type ProgramResult,
  type SuperUser,
} from '../model/program.ts'
import {
  joinOutputs,
  MAX_OUTPUT_BYTES,
  SUCCESS,
  type CommandCall,
  type Output,
  type ShellCommand,
  type ShellCommands,
} from '../shell/command.ts'
import { toolPaths } from './image-commands.ts'
import { runStorage, zookeeperUsers } from './initial-users.ts'
import type { ScriptReport } from './script-report.ts'
import { locate } from '../shell/location.ts'

const PRODUCER = /^kafka-\S*producer|^rpk .*\bproduce\b|^k(afka)?cat .*-P\b/

export interface ProgramLookup {
  /** Whether the real program would retry a closed port. */
  readonly retries: boolean
  readonly warn: (text: string) => void
  /** Abandons the program's call, and repeats it after `prepare`. */
  readonly repeatAfter: (prepare: () => Promise<void>) => void
}

/** The SCRAM users with which a cluster is formatted. */
export interface InitialUsers {
  readonly users: ScramUser[]
  readonly hasStarted: boolean
}

/** The servers, as one container sees them. */
export interface ServerAccess {
  /** Whether the servers can start without a call of `resolve`. */
  readonly mayStartLater: boolean
  resolve(address: ProgramAddress, lookup: ProgramLookup): Destination
  /** Whether the address reaches a server only because all containers share this machine's network. */
  isWrongLocalhost(address: ProgramAddress): boolean
  /** The users of a ZooKeeper's cluster or, without an address, of the container's own; else null. */
  initialUsers(zookeeper: ProgramAddress | null): InitialUsers | null
  /** Null unless the container's own broker is running. */
  ownSuperUser?(): SuperUser | null
  /** Resolves when every running broker has the latest metadata. */
  awaitMetadata(): Promise<unknown>
}

export interface CallingScript {
  readonly service: ContainerSpec
  readonly servers: ServerAccess
  readonly report: ScriptReport
  /** An earlier service whose topics may be missing. */
  readonly stoppedDependency?: string | undefined
}

export class ProgramCalls {
  /** The number of calls so far. */
  count = 0
  /** The last address at which no server listens, unless a later call succeeded. */
  closedAddress: string | null = null
  readonly #run: CallingScript

  constructor(run: CallingScript) {
    this.#run = run
  }

  /** The shell's commands for these programs, under each of their names in the image. */
  commandsFor(programs: Readonly<Record<string, ContainerProgram>>): ShellCommands {
    const clients = Object.entries(programs).flatMap(([name, program]) => {
      const command: ShellCommand = (call) => this.#call(name, program, call)
      return [name, ...toolPaths(this.#run.service, name)].map((each) => [each, command] as const)
    })

    return {
      ...Object.fromEntries(clients),
      'kafka-storage': (call) =>
        runStorage(call, (users) => this.#addUsers(this.#run.servers.initialUsers(null), users)),
    }
  }

  /** Throws `UnsupportedCall`. */
  async #call(name: string, program: ContainerProgram, call: CommandCall): Promise<Output> {
    const { report, servers, stoppedDependency } = this.#run
    const { args, shell } = call
    const { at } = shell
    if (name === 'rpk' && args[0] === 'redpanda' && args[1] !== 'admin')
      return shell.spawn(args, call)

    const added = name === 'kafka-configs' ? zookeeperUsers(args) : null
    const initial = added && servers.initialUsers(added.address)
    if (added !== null && initial?.hasStarted === false) return this.#addUsers(initial, added.users)

    const unfinished = stoppedDependency ?? shell.skippedProgram
    if (unfinished !== null && PRODUCER.test([name, ...args].join(' '))) {
      throw new UnsupportedCall(
        `producing could auto-create a topic that ${unfinished} did not get to create`,
      )
    }

    this.count += 1
    this.closedAddress = null
    const { change, failure, ...output } = await this.#callWithServers(name, program, call)
    if (change === undefined || shell.signal.aborted) return output

    // Scripts rely on the seconds that the next tool's JVM takes to start.
    await servers.awaitMetadata()

    const words = [name, ...args, createHash('sha256').update(call.stdin).digest('hex')]
    if (output.exitCode === 0 && failure === undefined) report.succeed(words, change)
    else
      report.fail(words, {
        change,
        text: locate(at, `${name} failed: ${failure ?? errorOf(output)}`),
      })
    return output
  }

  #addUsers(initial: InitialUsers | null, users: readonly ScramUser[]): Output {
    for (const user of users) {
      const index =
        initial?.users.findIndex(
          ({ name, mechanism }) => name === user.name && mechanism === user.mechanism,
        ) ?? -1
      if (initial === null || (index < 0 && initial.hasStarted)) {
        throw new UnsupportedCall('kafka-storage can add users only before its cluster starts')
      }

      initial.users[index < 0 ? initial.users.length : index] = user
      this.#run.report.succeed([user.mechanism, user.name], 'users')
    }
    return SUCCESS
  }

  /** A call that needs a server that is not running may be abandoned, and repeated after its start. */
  async #callWithServers(
    programName: string,
    program: ContainerProgram,
    call: CommandCall,
  ): Promise<Output & ProgramResult> {
    const { servers } = this.#run
    const { warn } = call.shell.options
    const abandoned = new AbortController()
    const preparations: (() => Promise<void>)[] = []
    const repeatAfter: ProgramLookup['repeatAfter'] = (prepare) => {
      preparations.push(prepare)
      abandoned.abort()
    }

    const outputs: Partial<Output>[] = []
    const signal = AbortSignal.any([call.shell.signal, abandoned.signal])
    let isFirstAddress = true
    const result = await program({
      ...this.#shellAccess(call, outputs, signal),
      skip: (problem) => call.shell.skip(programName, call, problem).exitCode,
      resolve: (address, options) => {
        const name = `${address.host}:${address.port}`
        // The later addresses of a call are the ones that the brokers advertise.
        if (isFirstAddress && servers.isWrongLocalhost(address))
          warn(`in Docker, ${name} would not reach another container`)
        isFirstAddress = false

        const destination = servers.resolve(address, {
          retries: options?.retries === true,
          warn,
          repeatAfter,
        })
        if (destination.kind === 'closed') this.closedAddress = name
        return destination
      },
    }).catch((error: unknown) => {
      if (!abandoned.signal.aborted) throw error
      return SUCCESS
    })

    const [prepare] = preparations
    if (prepare === undefined) return { ...result, ...joinOutputs(outputs, result.exitCode) }

    await prepare()
    this.closedAddress = null
    return this.#callWithServers(programName, program, call)
  }

  #shellAccess(
    call: CommandCall,
    outputs: Partial<Output>[],
    signal: AbortSignal,
  ): Omit<ProgramCall, 'resolve' | 'skip'> {
    const { args, env, cwd, stdin, shell } = call
    let outputBytes = 0
    const write = (output: Partial<Output>): void => {
      outputBytes += (output.stdout?.length ?? 0) + (output.stderr?.length ?? 0)
      if (outputBytes > MAX_OUTPUT_BYTES) shell.stop('a program printed over 32 MiB')
      else if (call.write === undefined) outputs.push(output)
      else call.write(output)
    }

    return {
      args,
      env,
      stdin,
      signal,
      image: this.#run.service.image,
      serversMayStart: this.#run.servers.mayStartLater,
      ownSuperUser: () => this.#run.servers.ownSuperUser?.() ?? null,
      isLive: call.write !== undefined,
      stdout: (stdout) => write({ stdout }),
      stderr: (stderr) => write({ stderr }),
      readFile: (path) => {
        const data =
          path === '/dev/stdin' ? stdin : shell.files.read(posix.resolve(cwd, path), true)
        signal.throwIfAborted()
        return data
      },
      writeFile: (path, data) => shell.files.writeFile(posix.resolve(cwd, path), data),
      warn: shell.options.warn,
      sleep: async (delayMs) => {
        signal.throwIfAborted()
        this.count += 1
        if (delayMs === Infinity) shell.idle()
        else await shell.options.sleep(delayMs)
      },
      exec: async (words) => {
        signal.throwIfAborted()
        const output = await shell.spawn(words, call)
        write(output)
        return output.exitCode
      },
    }
  }
}

function errorOf({ exitCode, stdout = '', stderr = '' }: Output): string {
  const lines = `${String(stdout)}\n${stderr}`.split('\n').filter((line) => line.trim() !== '')
  return (
    lines.find((line) => /error|exception/i.test(line)) ??
    (stderr.split('\n')[0] || lines.at(-1)) ??
    `exit code ${exitCode}`
  )
}
