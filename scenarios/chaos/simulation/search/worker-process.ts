// Runs schedules for a search. The sandbox patches globals, so it needs a process of its own.
import { writeSync } from 'node:fs'
import { present } from '../../../../src/base/assert.ts'
import { serveCalls } from '../../../../src/real/child-calls.ts'
import { startLoopWatchdog } from '../../../sandbox/diagnostics/loop-watchdog.ts'
import { runOutside } from '../../../sandbox/process/context.ts'
import { installSandbox } from '../../../sandbox/host.ts'
import { CompiledService } from '../../../sandbox/modules/program.ts'
import type { SourceLine } from '../../../sandbox/runtime.ts'
import { formatMs } from '../../format-ms.ts'
import { formatSite } from '../run/effect-log.ts'
import type { Subject } from '../subject.ts'
import { SearchSession, type SessionHost } from './session.ts'
import { FATAL_PREFIX, type WorkerCalls } from './worker-calls.ts'
import { RealRegistry } from '../run/real-registry.ts'

/** The CPU time that the service may use without returning to the event loop. */
const LOOP_LIMIT_MS = 20_000
const INSPECTOR_PORT = 9229

let host: SessionHost | undefined
let session: SearchSession | undefined

async function createHost({ command, scenario }: Subject): Promise<SessionHost> {
  const program = new CompiledService(command)
  const onLoop = (site: SourceLine | null): void => {
    const place = site === null ? 'in a library' : `at ${formatSite(site, command.cwd)}`
    const text = `the service is in an endless loop ${place}: it used the limit of ${formatMs(LOOP_LIMIT_MS)} of CPU time without returning to the event loop`
    writeSync(process.stderr.fd, `${FATAL_PREFIX}${text}\n`)
    process.kill(process.pid, 'SIGKILL')
  }

  const watchdog = startLoopWatchdog({ limitMs: LOOP_LIMIT_MS, program, onLoop })
  return {
    program,
    registry: await RealRegistry.start(scenario),
    onEvent: () => watchdog.beat(),
    print: (text) => void runOutside(() => process.stdout.write(text)),
  }
}

const calls: WorkerCalls = {
  async learn(
    subject: Subject,
    ...args: Parameters<SearchSession['learn']>
  ): ReturnType<SearchSession['learn']> {
    host ??= await createHost(subject)
    session = new SearchSession(subject, host)

    const lesson = await session.learn(...args)
    if (args[0]?.prints === true) await flushOutput()
    return lesson
  },

  async run(...args: Parameters<SearchSession['run']>): ReturnType<SearchSession['run']> {
    const trial = await present(session, 'the session').run(...args)
    if (args[1]?.prints === true) await flushOutput()
    return trial
  },

  awaitDebugger(flags: readonly string[]): void {
    const [, hostname, port = INSPECTOR_PORT] = /=(?:(\S+):)?(\d+)\b/.exec(flags.join(' ')) ?? []
    process.getBuiltinModule('node:inspector').open(Number(port), hostname, true)

    // oxlint-disable-next-line no-debugger -- Set your breakpoints, and resume to start the replay.
    if (flags.some((flag) => flag.startsWith('--inspect-brk'))) debugger
  },

  measure() {
    const { user, system } = process.cpuUsage()
    const { heapUsed, rss } = process.memoryUsage()
    return { cpuMs: (user + system) / 1000, heapBytes: heapUsed, rssBytes: rss }
  },
}

installSandbox()
serveCalls(calls)

function flushOutput(): Promise<unknown> {
  return new Promise((resolve) => process.stdout.write('', resolve))
}
