import { resolve } from 'node:path'
import { callerLanguage, setCallerLanguage } from '../../fixture/base/caller-language.ts'
import { SOCKET_VARIABLE } from '../../containers/compose/project-socket.ts'
import {
  addressesOf,
  diagnoseClusters,
  planProject,
  RunningProject,
  type ProjectPlan,
  type ProjectRunOptions,
} from '../../containers/servers/index.ts'
import { bootstrapVariables } from '../../fixture/internal.ts'
import { colors } from '../../src/real/colors.ts'
import { removeDirectory, temporaryDirectory } from '../../src/real/data-directory.ts'
import { assertRuntimeSupports } from '../../src/real/runtime-limits.ts'
import { loadPrograms } from '../container-tools/load-programs.ts'
import type { LogFlags } from '../log-flags.ts'
import { printWarning } from '../print-problem.ts'
import type { ServeFlags, ReadyService } from '../start/serve.ts'
import { announceControl, planControl, type ControlFlags } from './control-output.ts'
import { describeAddresses, describePlan, printServiceLine, readyInfo } from './plan-output.ts'
import { ProjectEngine } from './project-engine.ts'
import { selectionOf, type ProjectFlags } from './project-flags.ts'

export interface ComposeFlags extends ServeFlags, LogFlags, ControlFlags, ProjectFlags {
  readonly dockerApi?: boolean
  readonly dataDir?: string
  readonly protocol?: string
  readonly timeout?: number
  readonly lenient?: boolean
  readonly trustConnectors?: boolean
  readonly trace?: true | string
  readonly dryRun?: boolean
}

const TIMEOUT_MS = 60_000

/** The temporary directory is removed when the process exits. */
export async function printPlan(services: readonly string[], flags: ComposeFlags): Promise<void> {
  const plan = await planOf(services, flags, temporaryDirectory())
  // This checks the flags, and adds a note to each Kafka UI.
  planControl(plan, flags, printServiceLine)

  process.stdout.write(
    flags.json === true
      ? `${JSON.stringify(readyInfo(plan, null))}\n`
      : `${describePlan(plan)}\n${describeAddresses(plan, null)}`,
  )
}

export async function startProject(
  services: readonly string[],
  flags: ComposeFlags,
  hasCommand: boolean,
  signal: AbortSignal,
): Promise<ReadyService> {
  assertRuntimeSupports('compose')
  if (callerLanguage() === 'shell') setCallerLanguage('compose')

  const startedMs = performance.now()
  const scratch = temporaryDirectory()
  const plan = await planOf(services, flags, scratch)
  const control = planControl(plan, flags, printServiceLine)
  process.stderr.write(`${describePlan(plan)}\n`)
  if (flags.trace !== undefined && !hasCommand && flags.controlPort === undefined) {
    printWarning('Traces need a command or --control-port; without them, no failure is reported')
  }

  const engine = new ProjectEngine(flags, plan)
  const running = new RunningProject(plan, {
    logLevel: flags.logLevel ?? 'warn',
    timeoutMs: flags.timeout ?? TIMEOUT_MS,
    recording: recordingOf(flags, hasCommand, control.hasServers),
    trace: flags.trace,
    programs: loadPrograms,
    signal,
    onClient: () => (engine.hasClient = true),
    log: (service, line) => {
      printServiceLine(service, line)
      engine.logOf(service).write('stdout', `${line}\n`)
    },
  })
  const stop = async (): Promise<void> => {
    control.close()
    await engine.stop()
    await running.stop()
    removeDirectory(scratch)
  }

  await running.start()
  const [served, engineEnv] = await Promise.all([
    control.serve(running),
    engine.serve(running),
  ]).catch(async (error: unknown) => {
    await stop()
    throw error
  })
  if (hasCommand) {
    for (const url of served.flatMap(({ dashboardUrls }) => dashboardUrls))
      process.stderr.write(`dashboard at ${url}\n`)
  }

  const { ready, env, banner, secretEnv } = announceControl(plan, served, control.token)
  const startMs = Math.round(performance.now() - startedMs)
  return {
    ready: { ...readyInfo(plan, running), ...ready, containerSocket: engineEnv[SOCKET_VARIABLE] },
    env: { ...addressVariables(plan), ...env, ...engineEnv },
    secretEnv,
    banner: `${colors.green('ready')}  in ${startMs} ms\n${describeAddresses(plan, running)}${banner}`,
    failure: running.failure,
    ...(served.length > 0 && {
      diagnose: (options) =>
        diagnoseClusters(running.brokerClusters, options, (isIdle) =>
          engine.explainLogWait(isIdle),
        ),
    }),
    afterCommand: (result) => engine.exitCodeAfter(result),
    stop,
  }
}

function addressVariables(plan: ProjectPlan): Record<string, string> {
  const { bootstrapServers, connectUrl, schemaRegistryUrl } = addressesOf(plan)
  return {
    ...(bootstrapServers !== undefined && bootstrapVariables(bootstrapServers)),
    ...(connectUrl !== undefined && { KAFKA_CONNECT_URL: connectUrl }),
    ...(schemaRegistryUrl !== undefined && { SCHEMA_REGISTRY_URL: schemaRegistryUrl }),
  }
}

function recordingOf(
  flags: ComposeFlags,
  hasCommand: boolean,
  hasDashboard: boolean,
): ProjectRunOptions['recording'] {
  if (flags.controlPort !== undefined) return 'all'
  if (hasCommand || flags.diagnosisRequests === true) return 'diagnosis'
  return hasDashboard ? 'sample' : 'none'
}

function planOf(
  services: readonly string[],
  flags: ComposeFlags,
  scratch: string,
): Promise<ProjectPlan> {
  return planProject({
    ...flags,
    ...selectionOf(flags),
    dataDir: flags.dataDir && resolve(flags.dataDir),
    services,
    scratch,
  })
}
