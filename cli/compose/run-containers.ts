import { homedir } from 'node:os'
import { join } from 'node:path'
import { EngineSocket } from '../../containers/docker/engine-socket.ts'
import { Engine } from '../../containers/engine/engine.ts'
import type { EngineOptions } from '../../containers/engine/engine-context.ts'
import { diagnoseClusters } from '../../containers/servers/index.ts'
import { callerLanguage, setCallerLanguage } from '../../fixture/base/caller-language.ts'
import { parseRelease } from '../../fixture/internal.ts'
import { ConfigError } from '../../src/base/errors.ts'
import { contentOf, removeDirectory, temporaryDirectory } from '../../src/real/data-directory.ts'
import { assertRuntimeSupports } from '../../src/real/runtime-limits.ts'
import { loadPrograms } from '../container-tools/load-programs.ts'
import type { LogFlags } from '../log-flags.ts'
import { printWarning } from '../print-problem.ts'
import type { CommandResult, ReadyService } from '../start/serve.ts'
import { printServiceLine } from './plan-output.ts'

export interface ContainersFlags
  extends LogFlags, Pick<EngineOptions, 'protocol' | 'lenient' | 'trustConnectors' | 'trace'> {}

const FAILED = 1

export function createEngine(flags: ContainersFlags, scratch: string): Engine {
  const { protocol, lenient, trustConnectors, trace, logLevel = 'warn' } = flags
  return new Engine({
    protocol,
    lenient,
    trustConnectors,
    trace,
    logLevel,
    scratch,
    programs: loadPrograms,
    print: printServiceLine,
  })
}

export async function startEngine(flags: ContainersFlags): Promise<ReadyService> {
  assertRuntimeSupports('compose')
  if (flags.protocol !== undefined) parseRelease(flags.protocol, '--protocol')
  if (callerLanguage() === 'shell') setCallerLanguage('compose')
  rejectOtherEngine()

  const scratch = temporaryDirectory()
  const engine = createEngine(flags, scratch)
  const socket = new EngineSocket(() => Promise.resolve(engine))
  await socket.listen()
  // These load while the command starts. If that fails, its first request gets the error.
  void Promise.allSettled([
    socket.load(),
    import('../../containers/engine/container-shell.ts').then(loadPrograms),
  ])

  return {
    ready: {},
    env: socket.variables,
    banner: '',
    failure: new Promise(() => {}),
    get diagnose(): ReadyService['diagnose'] {
      // A rejected container explains the failure better than a cluster's diagnosis.
      if (engine.rejections.size > 0) return undefined

      const wait = engine.logWait.explain()
      if (engine.clusters.length > 0)
        return (options) => diagnoseClusters(engine.clusters, options, () => wait)
      if (wait === null) return undefined

      const text = `Kafkette diagnosis: ${wait}`
      return () => Promise.resolve({ cause: null, text, tracePath: null, isIdle: true })
    },
    afterCommand: async (result) => {
      if (engine.createdCount + engine.rejections.size === 0 && !result.isInterrupted) {
        printWarning(
          'The command created no container; it may have skipped its Kafka tests, or used another engine',
        )
      }
      return exitCodeAfter(engine, result)
    },
    stop: async () => {
      socket.close()
      await engine.stop()
      removeDirectory(scratch)
    },
  }
}

/** A suite may catch the error of a container that did not start, and report a pass. */
export function exitCodeAfter({ rejections }: Engine, { exitCode }: CommandResult): number {
  if (rejections.size === 0) return exitCode

  const heading =
    exitCode === 0
      ? 'the command passed, but did not get what it asked for'
      : 'the command did not get what it asked for'
  process.stderr.write(`kafkette: ${[`${heading}:`, ...rejections].join('\n  ')}\n`)
  return exitCode || FAILED
}

/** Testcontainers prefers this setting to DOCKER_HOST, so the tests would not run on Kafkette. */
function rejectOtherEngine(): void {
  const file = join(homedir(), '.testcontainers.properties')
  if (!/^\s*tc\.host\s*[=:]\s*\S/m.test(contentOf(file))) return

  throw new ConfigError(
    `${file} sets tc.host, which would send the tests to another engine; remove that line`,
  )
}
