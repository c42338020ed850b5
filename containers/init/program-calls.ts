// Connects the programs that a script calls to its files, its report and the project's servers.
import { createHash } from 'node:crypto'
import { posix } from 'node:path'
import { present } from '../../src/base/assert.ts'
import type { ScramUser } from '../images/index.ts'
import type { Server } from '../servers/servers.ts'
import { ConnectorRequests } from './connector-request.ts'
import type { InitScript } from './find-scripts.ts'
import { launch } from './image-commands.ts'
import { runStorage, zookeeperUsers } from './initial-users.ts'
import {
  UnsupportedCall,
  type Address,
  type Destination,
  type Program,
  type ProgramCall,
  type ProgramResult,
  type SuperUser,
} from '../model/program.ts'
import type { Schedule } from './schedule.ts'
import { locate, type ScriptReport } from './script-report.ts'
import { joinOutputs, SUCCESS, type Call, type Output } from '../shell/command.ts'
import { MAX_OUTPUT_BYTES } from '../shell/shell.ts'
import { findTarget, isWrongLocalhost } from './targets.ts'

const PRODUCER = /^kafka-\S*producer|^rpk .*\bproduce\b|^k(afka)?cat .*-P\b/

export interface CallingScript {
  readonly script: InitScript
  readonly schedule: Schedule
  readonly report: ScriptReport
  readonly stoppedDependency: string | undefined
  startServer(server: Server): Promise<void>
}

export class ProgramCalls {
  /** The number of calls so far. */
  count = 0
  /** The last address at which no server listens, unless a later call succeeded. */
  closedAddress: string | null = null
  readonly #run: CallingScript
  readonly #superUsers = new Map<Server, SuperUser>()

  constructor(run: CallingScript) {
    this.#run = run
  }

  /** Throws `UnsupportedCall`. */
  async call(name: string, program: Program, call: Call): Promise<Output> {
    const { report, stoppedDependency } = this.#run
    const { args, shell } = call
    const { at } = shell
    const prepared = this.#prepareServer(name, call)
    if (prepared !== null) return prepared

    const unfinished = stoppedDependency ?? shell.skippedProgram
    if (unfinished !== null && PRODUCER.test([name, ...args].join(' '))) {
      throw new UnsupportedCall(
        `producing could auto-create a topic that ${unfinished} did not get to create`,
      )
    }

    this.count += 1
    this.closedAddress = null
    const { change, failure, ...output } = await this.#callWithServers(program, call)
    if (change === undefined || shell.signal.aborted) return output

    // Scripts rely on the seconds that the next tool's JVM takes to start.
    await this.#run.schedule.options.awaitMetadata()

    const words = [name, ...args, createHash('sha256').update(call.stdin).digest('hex')]
    if (output.exitCode === 0 && failure === undefined) report.succeed(words, change)
    else
      report.fail(words, {
        change,
        text: locate(at, `${name} failed: ${failure ?? errorOf(output)}`),
      })
    return output
  }

  /** `kafka-storage`. */
  storage({ args }: Call): Output {
    const { clusters } = this.#run.schedule.plan
    const own = this.#run.script.service
    const nodes = clusters.flatMap((cluster) => cluster.nodes)
    // Another service may format a volume that it shares with the broker.
    const node =
      nodes.find(({ service }) => service === own) ??
      nodes.find(({ service }) => service.dependencies.has(own.name) || clusters.length === 1)
    return runStorage(args, (users) => this.#addUsers(node, users))
  }

  /** Handles the calls that need no running server. Returns null for the others. */
  #prepareServer(name: string, call: Call): Output | null {
    const { schedule, script } = this.#run
    const { plan } = schedule
    const [action] = call.args
    if (name === 'rpk' && action === 'redpanda' && call.args[1] !== 'admin') {
      return call.args[1] === 'start' ? launch(call) : SUCCESS
    }

    const found = name === 'kafka-configs' ? zookeeperUsers(call.args) : null
    if (found === null) return null
    const target = findTarget(plan, script.service, found.address)
    const isEarly = target.kind === 'zookeeper' && !schedule.started.has(target.server)
    return isEarly ? this.#addUsers(target.server, found.users) : null
  }

  #addUsers(node: Server | undefined, users: readonly ScramUser[]): Output {
    const { schedule, report } = this.#run
    const cluster = node && schedule.clusterOf(node)
    for (const user of users) {
      const index =
        cluster?.users.findIndex(
          ({ name, mechanism }) => name === user.name && mechanism === user.mechanism,
        ) ?? -1
      if (
        node === undefined ||
        cluster === undefined ||
        (index < 0 && schedule.started.has(node))
      ) {
        throw new UnsupportedCall('kafka-storage can add users only before its cluster starts')
      }

      cluster.users[index < 0 ? cluster.users.length : index] = user
      report.succeed([user.mechanism, user.name], 'users')
    }
    return SUCCESS
  }

  /** A call that needs a server that is not running is abandoned, and repeated after its start. */
  async #callWithServers(program: Program, call: Call): Promise<Output & ProgramResult> {
    const { schedule, script } = this.#run
    const abandoned = new AbortController()
    const needed: Server[] = []
    const need = (server: Server): Destination => {
      needed.push(server)
      abandoned.abort()
      return { kind: 'closed' }
    }

    const outputs: Partial<Output>[] = []
    const signal = AbortSignal.any([call.shell.signal, abandoned.signal])
    let isFirstAddress = true
    const result = await program({
      ...this.#shellAccess(call, outputs, signal),
      resolve: (address) => {
        // The later addresses of a call are the ones that the brokers advertise.
        if (isFirstAddress && isWrongLocalhost(schedule.plan, script.service, address)) {
          call.shell.options.warn(
            `in Docker, ${address.host}:${address.port} would not reach another container`,
          )
        }
        isFirstAddress = false
        return this.#resolve(address, call, need)
      },
    }).catch((error: unknown) => {
      if (!abandoned.signal.aborted) throw error
      return SUCCESS
    })

    const [server] = needed
    if (server === undefined) return { ...result, ...joinOutputs(outputs, result.exitCode) }

    if (!schedule.started.has(server)) await this.#run.startServer(server)
    else
      this.#superUsers.set(
        server,
        await schedule.options.superUser(present(schedule.clusterOf(server), 'a cluster')),
      )
    return this.#callWithServers(program, call)
  }

  #resolve(address: Address, { shell }: Call, need: (server: Server) => Destination): Destination {
    const { schedule, script } = this.#run
    const target = findTarget(schedule.plan, script.service, address)
    if (target.kind === 'closed') this.closedAddress = `${address.host}:${address.port}`
    if (!('server' in target)) return target

    const { server } = target
    if (target.kind === 'listener') {
      if (!schedule.started.has(server)) return need(server)
      if (server.kind !== 'connect') return { kind: server.kind, address: target.address }

      const requests = new ConnectorRequests(schedule.plan, server, shell.options.warn)
      return {
        kind: 'connect',
        address: target.address,
        translate: (method, body) => requests.translate(method, body),
      }
    }

    // A script that only waits for ZooKeeper must not start the brokers.
    const superUser = this.#superUsers.get(server)
    return {
      kind: target.kind,
      setSuperUsers: (names) =>
        schedule.options.setSuperUsers(present(schedule.clusterOf(server), 'a cluster'), names),
      get superUser(): SuperUser {
        if (superUser === undefined) need(server)
        return present(superUser, 'a running cluster')
      },
    }
  }

  #shellAccess(
    call: Call,
    outputs: Partial<Output>[],
    signal: AbortSignal,
  ): Omit<ProgramCall, 'resolve'> {
    const { args, env, cwd, stdin, shell } = call
    let outputBytes = 0
    const write = (output: Partial<Output>): void => {
      outputBytes += (output.stdout?.length ?? 0) + (output.stderr?.length ?? 0)
      if (outputBytes > MAX_OUTPUT_BYTES) shell.stop('a program printed over 32 MiB')
      else outputs.push(output)
    }

    return {
      args,
      env,
      stdin,
      signal,
      image: this.#run.script.service.image,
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
