// Runs the commands of one service within their time limits, and reports the result.
import { setTimeout as delay } from 'node:timers/promises'
import { ConfigError } from '../../src/base/errors.ts'
import type { Server } from '../servers/servers.ts'
import { hasCompleted, recordCompletion } from './completed-scripts.ts'
import type { InitCommand, InitScript } from './find-scripts.ts'
import { IMAGE_COMMANDS, lookupCommands, SERVER_COMMANDS } from './image-commands.ts'
import { ProgramCalls } from './program-calls.ts'
import type { ContainerProgram } from '../model/program.ts'
import { reachableText } from './reachable-text.ts'
import type { InitSchedule, ScriptStatus } from './schedule.ts'
import { changesSecurity, ScriptReport } from './script-report.ts'
import { locate } from '../shell/location.ts'
import { ScriptServers } from './script-servers.ts'
import { setsUpKafka } from './setup-commands.ts'
import { Shell, type ShellOutcome } from '../shell/shell.ts'

const MAX_RESTARTS = 3
const RESTART_DELAY_MS = 30_000
/** The real duration of a sleep between two requests grows from the first value to the second. */
const FIRST_POLL_MS = 10
const MAX_POLL_MS = 250
/** A script is stuck if it has slept this long without a change, in real and in simulated time. */
const STUCK = { realMs: 10_000, simulatedMs: 120_000 }
/** The limit on sleeps for a script that sends no requests, such as one that waits for a file. */
const MAX_SLEEPS = 2000
const CHECK_INTERVAL_MS = 100
/** The image may have a program that Kafkette lacks. */
const PROGRAM_LOOKUP = /\bcommand -v|(?<![\w-])(which|type|hash) /
const PROGRAM_PATH = /\/s?bin(\/|$)/
const ALL_ARGUMENTS = /\$[@*]/

export class ScriptRun {
  readonly script: InitScript
  readonly schedule: InitSchedule
  readonly report = new ScriptReport()
  readonly #calls: ProgramCalls
  readonly #shell: Shell
  #deadlineMs: number
  #waited = { realMs: 0, simulatedMs: 0, sleeps: 0, changeCount: 0 }
  #callsAtLastSleep = 0
  #serverStart: Promise<void> = Promise.resolve()

  constructor(
    script: InitScript,
    schedule: InitSchedule,
    programs: Readonly<Record<string, ContainerProgram>>,
  ) {
    const { service } = script
    this.script = script
    this.schedule = schedule
    this.#deadlineMs = performance.now() + schedule.options.timeoutMs

    const stoppedDependency = schedule
      .scriptsBefore([service], script)
      .find((each) => schedule.statuses.get(each.service) === 'stopped')?.service.name
    const servers = new ScriptServers(service, schedule, (server) => this.#startServer(server))
    this.#calls = new ProgramCalls({ service, servers, stoppedDependency, report: this.report })

    const isServer = !schedule.plan.skipped.some(
      (each) => each.service === service && each.kind === 'other',
    )
    this.#shell = new Shell({
      service,
      isServer,
      commands: {
        ...IMAGE_COMMANDS,
        ...lookupCommands(schedule.plan.project.services),
        ...(isServer && SERVER_COMMANDS),
        ...this.#calls.commandsFor(programs),
      },
      sleep: (delayMs) => this.#sleep(delayMs),
      warn: (text) => this.report.warn(locate(this.#shell.at, text)),
      onStep: () => this.#checkTime(),
    })
  }

  /** Rejects if a server does not start, or if the project would be less secure than in Docker. */
  async run(): Promise<ScriptStatus> {
    const { script, report, schedule } = this
    const { name } = script.service
    const timer = setInterval(() => this.#checkTime(), CHECK_INTERVAL_MS).unref()
    const status = await this.#runCommands().finally(() => clearInterval(timer))
    await this.#shell.files.exchangeVolumes()
    await this.#serverStart
    schedule.options.signal.throwIfAborted()

    for (const error of this.#shell.errors) report.fail([error], { text: error, change: null })
    report.hasSkippedProgram = this.#shell.skippedProgram !== null
    const unreached = this.#checkUnreached()
    report.checkAclsRan(script.text, unreached, schedule.plan.servers)
    this.#checkAssumedIdle()

    const isDone = await this.#recordCompletion()
    if (!isDone && report.weakensSecurity(script.text, schedule.plan)) {
      const hint = this.#shell.options.isServer ? [] : [`To run without them, add --skip ${name}`]
      const heading = `${name}: ACLs, users or security settings of its script may be missing`
      throw new ConfigError([heading, ...report.problems(), ...hint].join('\n  '))
    }

    for (const problem of report.problems()) schedule.options.log(name, `warning: ${problem}`)
    const isRepeat = isDone && !report.isComplete
    schedule.options.log(
      name,
      isRepeat
        ? 'the data directory has the changes of an earlier, complete run'
        : report.summary(script.text),
    )
    if (isDone) return 'finished'
    return report.hasSkippedProgram ? 'stopped' : status
  }

  #startServer(server: Server): Promise<void> {
    this.#serverStart = this.#withoutDeadline(() => this.schedule.startFor(this.script, server))
    return this.#serverStart
  }

  async #runCommands(): Promise<ScriptStatus> {
    for (const command of this.script.commands) {
      const outcome = await this.#runWithRestarts(command)
      if (outcome.kind === 'idle' || (outcome.kind === 'exited' && outcome.exitCode === 0)) continue

      const { closedAddress } = this.#calls
      const cause = closedAddress === null ? '' : `; no server listens at ${closedAddress}`
      const isStopped = outcome.kind === 'stopped'
      const reason = isStopped ? outcome.reason : `it exited with code ${outcome.exitCode}`
      this.report.ending = {
        text: locate(outcome.at, reason + cause),
        concernsSecurity: isStopped && outcome.concernsSecurity,
      }
      return isStopped ? 'stopped' : 'failed'
    }
    return 'finished'
  }

  async #runWithRestarts({ words, source }: InitCommand): Promise<ShellOutcome> {
    const restarts = source === 'healthcheck' || this.script.service.restartsOnFailure
    for (let attempt = 0; ; attempt += 1) {
      const outcome = await this.#shell.run(words, source)
      const hasFailed = outcome.kind === 'exited' && outcome.exitCode !== 0
      if (!hasFailed || !restarts || attempt === MAX_RESTARTS) return outcome

      await this.#sleep(RESTART_DELAY_MS)
    }
  }

  /** Only a sleep after a request takes real time, because the script may be polling a server. */
  async #sleep(delayMs: number): Promise<void> {
    const { changeCount } = this.report
    if (changeCount > this.#waited.changeCount)
      this.#waited = { realMs: 0, simulatedMs: 0, sleeps: 0, changeCount }

    const waited = this.#waited
    if (this.#calls.count > this.#callsAtLastSleep && waited.realMs < STUCK.realMs) {
      const realMs = Math.min(
        delayMs,
        MAX_POLL_MS,
        Math.max(FIRST_POLL_MS, waited.realMs, delayMs / 50),
      )
      waited.realMs += realMs
      await delay(realMs)
    }
    this.#callsAtLastSleep = this.#calls.count

    waited.simulatedMs += delayMs
    waited.sleeps += 1
    const isStuck = waited.realMs >= STUCK.realMs && waited.simulatedMs >= STUCK.simulatedMs
    if (isStuck || waited.sleeps > MAX_SLEEPS) {
      return this.#shell.stop('it keeps waiting for a condition that does not become true')
    }
    await this.#shell.files.exchangeVolumes()
    await this.#withoutDeadline(() => this.schedule.turns.wait(delayMs))
    await this.#shell.files.exchangeVolumes()
  }

  async #withoutDeadline(wait: () => Promise<void>): Promise<void> {
    const remainingMs = this.#deadlineMs - performance.now()
    this.#deadlineMs = Infinity
    await wait()
    this.#deadlineMs = performance.now() + remainingMs
  }

  #checkTime(): void {
    const { signal, timeoutMs } = this.schedule.options
    if (signal.aborted || performance.now() > this.#deadlineMs) {
      this.#shell.stop(`it has not finished after ${timeoutMs} ms (--timeout)`)
    }
  }

  /** Returns the text of the commands that did not run here, but might have in Docker. */
  #checkUnreached(): string {
    const { service } = this.script
    const { files, coverage } = this.#shell
    const words = [coverage.unreachedText]

    const unknown = [...files.missed].find(
      (path) => !files.isKnownAbsent(path) && !PROGRAM_PATH.test(path),
    )
    if (unknown !== undefined && setsUpKafka(service, words))
      this.report.warn(
        `some of its commands did not run, perhaps because ${unknown} is not in its mounts`,
      )

    const isCertain =
      files.missed.size === 0 &&
      this.report.problems().length === 0 &&
      !PROGRAM_LOOKUP.test(this.script.text)
    return isCertain ? '' : reachableText(service, words).shell
  }

  /** A script has not finished if Bash might go on to change ACLs or credentials. */
  #checkAssumedIdle(): void {
    const { service, text: scriptText } = this.script
    const { assumedIdle, coverage } = this.#shell

    for (const { at, remainingText } of assumedIdle) {
      const mayRunAnything = ALL_ARGUMENTS.test(remainingText)
      const words = [coverage.withDefinitions(remainingText), mayRunAnything ? scriptText : '']
      const text = locate(
        at,
        'Kafkette assumes that this command never ends, so the commands after it did not run',
      )

      if (changesSecurity(reachableText(service, words)))
        this.report.ending ??= { text, concernsSecurity: true }
      else if (setsUpKafka(service, words)) this.report.warn(text)
    }
  }

  /** Returns whether the script has completed, now or earlier with this data directory. */
  async #recordCompletion(): Promise<boolean> {
    const { report, script } = this
    const { dataDir } = this.schedule.plan
    if (dataDir === null) return report.isComplete
    if (!report.isComplete) return !report.hasFailed('acls') && hasCompleted(dataDir, script)

    await recordCompletion(dataDir, script, [...this.#shell.files.used])
    return true
  }
}
