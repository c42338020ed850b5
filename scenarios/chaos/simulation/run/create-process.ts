// Connects a new process of the service to the network, the files and the effect log of its run.
import { ConfigError } from '../../../../src/base/errors.ts'
import type { CallSites } from '../../../sandbox/diagnostics/call-sites.ts'
import type { TimerWatch } from '../../../sandbox/diagnostics/timer-watch.ts'
import type { FileSystem } from '../../../sandbox/files/file-system.ts'
import type { CompiledService } from '../../../sandbox/modules/program.ts'
import { ServiceProcess } from '../../../sandbox/service-process.ts'
import { NotSimulatedError } from '../../../../src/base/not-simulated-error.ts'
import type { SourceLine } from '../../../sandbox/runtime.ts'
import type { Stray } from '../../app/application.ts'
import type { Recorder } from '../../history/recorder.ts'
import { expectationsOf } from '../../scenario-fields.ts'
import type { Scenario } from '../../scenario.ts'
import type { Driver } from './driver.ts'
import { formatSite, type EffectLog } from './effect-log.ts'
import type { ProcessIncarnation } from './incarnation.ts'
import type { ServiceNetwork } from './service-network.ts'

/** What the processes of a run share. */
export interface Surroundings {
  readonly scenario: Scenario
  readonly driver: Driver
  readonly history: Recorder
  readonly program: CompiledService
  readonly files: FileSystem
  readonly network: ServiceNetwork
  readonly effects: EffectLog
  readonly callSites: CallSites | null
  readonly timers: TimerWatch | null
  /** Differs between runs whose UUIDs would otherwise collide in a server's rows. */
  readonly salt: string
  readonly onOutput: ((text: string) => void) | undefined
}

export interface ProcessLaunch {
  readonly pid: number
  readonly env: Record<string, string>
  /** `how` is a phrase such as "exited with code 1". */
  readonly onExit: (how: string) => void
}

export function createProcess(
  owner: ProcessIncarnation,
  surroundings: Surroundings,
  { pid, env, onExit }: ProcessLaunch,
): ServiceProcess {
  const { driver, history, program, files, network, effects, callSites, onOutput } = surroundings
  const { ports, name } = owner.instance.machine
  // A sink command can read any file, so a log may then be an output.
  const hasLogs = !expectationsOf(surroundings.scenario).some(
    (each) => 'sink' in each && 'command' in each.sink,
  )

  const subjectAt = (site: SourceLine | null): string =>
    site === null ? 'the service' : formatSite(site, program.command.cwd)

  const onEscape = (need: string, site: SourceLine | null): void => {
    const text = `${subjectAt(site)} needs ${need}. The simulator cannot provide that; run the service in real time, without --simulate`
    driver.clock.abort(new NotSimulatedError(text))
  }

  const onStray = ({ kind, host, port }: Stray, site: SourceLine | null): void => {
    const start = `${subjectAt(site)} connects to ${host}:${port}`
    if (kind === 'foreign') onEscape(`the protocol of the server at ${host}:${port}`, site)
    else if (kind === 'server')
      driver.clock.abort(new ConfigError(`${start}, which no --proxy names`))
    else if (kind === 'registry')
      driver.clock.abort(new ConfigError(`${start}, where no schema registry listens`))
    // The run continues, so that it also shows any other mistake in the setup.
    else history.add({ kind: 'error', message: `${start}, where no broker listens without --port` })
  }

  return new ServiceProcess({
    program,
    files,
    callSites,
    env,
    pid,
    hostname: name,
    salt: surroundings.salt,
    ports: {
      ...ports,
      clock: surroundings.timers?.follow(ports.clock) ?? ports.clock,
      network: network.mount(owner, ports, onStray),
    },
    canReach: (address) => network.canReach(owner, address),
    beforeEffect: ({ data, isLog, ...local }) => {
      const effect = isLog === true && hasLogs ? { ...local, isLog, isWrite: false } : local
      return effects.add(owner, { effect, data }).fate.kind === 'fail' ? 'error' : 'proceed'
    },
    onOutput: (text) => {
      owner.addOutput(text)
      onOutput?.(text)
    },
    onExit: ({ code, signal }) =>
      onExit(signal === null ? `exited with code ${code}` : `was killed by ${signal}`),
    onEscape,
  })
}
