import { relative } from 'node:path'
import type { Note } from '../../containers/images/index.ts'
import { namesBroker } from '../../containers/init/find-scripts.ts'
import {
  addressesOf,
  bootstrapServersOf,
  idOf,
  type ProjectPlan,
  type RunningProject,
  type Server,
  type Skipped,
} from '../../containers/servers/index.ts'
import { colors } from '../../src/real/colors.ts'
import { widthOf } from '../columns.ts'

/** Lists the services that run, are translated and are skipped, in the order of the file. */
export function describePlan({ project, servers, skipped, scripts }: ProjectPlan): string {
  const scripted = new Set(scripts.map(({ service }) => service))
  const unrelated = skipped.filter(
    ({ service, kind, notes }) =>
      kind !== 'zookeeper' && notes.length === 0 && !scripted.has(service),
  )
  const listed = project.services.filter(
    (service) => !unrelated.some((each) => each.service === service),
  )
  const width = widthOf(
    0,
    listed.map(({ name }) => name),
  )

  const rows = listed.flatMap((service) => {
    const row = (verb: string, text: string, notes: readonly Note[]): string[] => [
      `${verb}  ${printable(service.name).padEnd(width)}  ${printable(text)}`,
      ...notes.map(({ level, text: note }) =>
        level === 'warning'
          ? `        ${colors.yellow('warning')}: ${printable(note)}`
          : colors.dim(`        ${printable(note)}`),
      ),
    ]
    const image = service.image ? ` (${service.image})` : ''
    return [
      ...servers
        .filter((each) => each.service === service)
        .flatMap((each) => row(colors.green('run '), roleOf(each) + image, each.notes)),
      ...skipped
        .filter(
          (each) => each.service === service && (each.kind !== 'other' || !scripted.has(service)),
        )
        .flatMap(({ reason, notes }) => row(colors.dim('skip'), reason + image, notes)),
      ...scripts
        .filter((each) => each.service === service)
        .map(({ commands }) => [...new Set(commands.map(({ source }) => source))].join(' and '))
        .flatMap((sources) => row(colors.green('run '), `init script in its ${sources}`, [])),
    ]
  })
  const reasonOf = ({ service, kind, reason }: Skipped): string =>
    kind === 'other' && namesBroker(service, servers)
      ? 'a Kafka client; any topics that it would create are missing'
      : reason
  for (const [reason, members] of Map.groupBy(unrelated, reasonOf)) {
    const names = members.map(({ service }) => service.name).join(', ')
    rows.push(`${colors.dim('skip')}  ${printable(`${names.padEnd(width)}  ${reason}`)}`)
  }

  const files = project.files.map((file) => relative('.', file)).join(', ')
  return [`project ${printable(project.name)} from ${files}`, ...rows, ''].join('\n')
}

export function describeAddresses(plan: ProjectPlan, running: RunningProject | null): string {
  const { servers, clusters, network } = plan
  const width = widthOf(
    0,
    servers.map(({ service }) => service.name),
  )
  const rows = servers.map((server) => {
    const pid = running === null ? [] : [colors.dim(`pid ${running.pidOf(server)}`)]
    const cells = [server.service.name.padEnd(width), ...addressesOfServer(plan, server), ...pid]
    return `  ${cells.join('  ')}`.trimEnd()
  })
  const shared = new Set(
    network.forwards.map(({ host }) => host).filter((host) => host !== '127.0.0.1'),
  )
  const clusterRows = clusters.flatMap((cluster) => {
    const topics = running?.topicsOf(cluster) ?? [...cluster.topics.keys()]
    return [
      `  bootstrap.servers=${colors.bold(bootstrapServersOf(plan, cluster))}`,
      ...(topics.length > 0 ? [`  topics: ${topics.join(', ')}`] : []),
    ]
  })
  return [
    ...rows,
    '',
    ...clusterRows,
    ...(shared.size > 0 ? [`  listening on ${[...shared].join(', ')}`] : []),
    ...(plan.keepsData ? [] : ['  data is deleted on exit; --data-dir keeps it']),
    '',
  ].join('\n')
}

/** The output of `--json` and `--ready-file`. */
export function readyInfo(
  plan: ProjectPlan,
  running: RunningProject | null,
): Record<string, unknown> {
  const services = plan.servers.map((server) => ({
    name: server.service.name,
    kind: server.kind,
    addresses: addressesOfServer(plan, server),
    release: server.broker?.release.name,
    releaseReason: server.broker?.release.reason,
    pid: running?.pidOf(server),
  }))
  const skipped = plan.skipped.map(({ service, reason }) => ({ name: service.name, reason }))
  const initScripts = plan.scripts.map(({ service }) => service.name)
  return { ...addressesOf(plan), services, skipped, initScripts }
}

export function printServiceLine(service: string, line: string): void {
  process.stderr.write(`${colors.dim(`${service} |`)} ${line}\n`)
}

function addressesOfServer({ network }: ProjectPlan, server: Server): string[] {
  return (network.endpoints.get(server) ?? []).map(
    ({ name, host, port }) => `${name}://${host}:${port}`,
  )
}

function roleOf(server: Server): string {
  if (server.kind === 'connect') return 'Connect worker'
  if (server.kind === 'registry') return 'schema registry'
  return `node ${idOf(server)}, ${server.properties['process.roles']?.replace(/\s*,\s*/, ' and ')}`
}

/** Text from the file must not control the terminal. */
function printable(text: string): string {
  return text.replaceAll(/\p{Cc}/gu, ' ')
}
