// Connects a new process of the service to the network, the files and the effect log of its run.
import { KafketteError } from '../../../../src/base/errors.ts'
import type { CallSites } from '../../../sandbox/diagnostics/call-sites.ts'
import type { FileSystem } from '../../../sandbox/files/file-system.ts'
import type { Program } from '../../../sandbox/modules/program.ts'
import { ServiceProcess } from '../../../sandbox/service-process.ts'
import { expectationsOf } from '../../scenario-fields.ts'
import type { Scenario } from '../../scenario.ts'
import type { Driver } from './driver.ts'
import { formatSite, type EffectLog } from './effect-log.ts'
import type { Incarnation } from './incarnation.ts'
import type { ServiceNetwork } from './service-network.ts'

/** What the processes of a run share. */
export interface Surroundings {
  readonly scenario: Scenario
  readonly driver: Driver
  readonly program: Program
  readonly files: FileSystem
  readonly network: ServiceNetwork
  readonly effects: EffectLog
  readonly callSites: CallSites | null
  readonly onOutput: ((text: string) => void) | undefined
}

export interface Launch {
  readonly pid: number
  readonly env: Record<string, string>
  /** `how` is such as "exited with code 1". */
  readonly onExit: (how: string) => void
}

export function createProcess(
  owner: Incarnation,
  surroundings: Surroundings,
  { pid, env, onExit }: Launch,
): ServiceProcess {
  const { driver, program, files, network, effects, callSites, onOutput } = surroundings
  const { ports, name } = owner.instance.machine
  // A sink command can read any file, so a log may then be an output.
  const hasLogs = !expectationsOf(surroundings.scenario).some(
    (each) => 'sink' in each && 'command' in each.sink,
  )

  return new ServiceProcess({
    program,
    files,
    callSites,
    env,
    pid,
    hostname: name,
    ports: {
      ...ports,
      network: network.mount(owner, ports),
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
    onEscape: (need, site) => {
      const subject = site === null ? 'the service' : formatSite(site, program.command.cwd)
      const text = `${subject} needs ${need}. The simulator cannot provide that; run the service in real time, without --simulate`
      driver.clock.abort(new KafketteError('APPLICATION', text))
    },
  })
}
