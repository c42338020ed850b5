// Starts a Compose project without published ports, describes it for a scenario, and stops it.
import {
  planProject,
  RunningProject,
  type ProjectPlan,
  type ServerOptions,
} from '../../containers/servers/index.ts'
import type { DescribeCalls, ProjectQuery, ProjectState } from '../../scenarios/chaos/internal.ts'
import { ConfigError } from '../../src/base/errors.ts'
import { notifyParent, serveCalls } from '../../src/real/child-calls.ts'
import { loadPrograms } from '../container-tools/load-programs.ts'
import { describeCluster } from './describe-cluster.ts'

/** A script without any of these cannot change a topic or a broker config. */
const KAFKA_TOOL =
  /\b(kafka-(topics|configs|[a-z-]*producer)|rpk|kcat|kafkacat|ensure-topic)\b|\/v3\/clusters/

const aborter = new AbortController()

async function describe(query: ProjectQuery): Promise<ProjectState> {
  // Connectors would read and write the user's databases, so the workers do not start.
  const whole = await planOf({ ...query, unchecked: true }, (text) =>
    log('compose', `warning: ${text}`),
  )
  const workers = whole.servers.flatMap(({ kind, service }) =>
    kind === 'connect' ? service.name : [],
  )
  const clusters = whole.clusters.filter(({ brokers }) => brokers.length > 0)
  if (clusters.length !== 1) {
    const names = clusters.map(({ nodes }) => nodes.map(({ service }) => service.name).join(', '))
    const found = names.length === 0 ? 'none' : `${names.length} (${names.join('; ')}); use --skip`
    throw new ConfigError(`expected one Kafka cluster, but found ${found}`)
  }

  const plan = await planOf({ ...query, skip: [...query.skip, ...workers] }, () => undefined)
  for (const { service, notes } of [...plan.servers, ...plan.skipped]) {
    for (const { level, text } of notes)
      if (level === 'warning') log(service.name, `warning: ${text}`)
  }

  const running = new RunningProject(plan, {
    logLevel: 'error',
    timeoutMs: query.timeoutMs,
    recording: 'sample',
    isPrivate: true,
    programs: loadPrograms,
    signal: aborter.signal,
    log,
  })
  await running.start()

  try {
    const state = await describeCluster(plan, running)
    const notRun = new Set([...running.unfinished, ...workers])
    return {
      ...state,
      others: [
        ...state.others,
        ...workers.map((name) => `the Connect worker ${name} and its connectors`),
      ],
      unfinished: whole.scripts
        .filter(({ service, text }) => notRun.has(service.name) && !isOnlyForConnect(text))
        .map(({ service }) => service.name),
    }
  } finally {
    await running.stop()
  }
}

/** Such a script cannot finish without the workers, and no topic depends on it. */
function isOnlyForConnect(script: string): boolean {
  return script.includes('/connectors') && !KAFKA_TOOL.test(script)
}

/** A scenario has security of its own, so an ineffective restriction cannot weaken it. */
function planOf(
  query: ProjectQuery & Pick<ServerOptions, 'unchecked'>,
  warn: (text: string) => void,
): Promise<ProjectPlan> {
  return planProject({ ...query, cwd: process.cwd(), env: process.env, lenient: true, warn })
}

function log(service: string, line: string): void {
  notifyParent({ text: `${service} | ${line}` })
}

serveCalls({ describe, abort: () => aborter.abort() } satisfies DescribeCalls)
