// The operations of Redpanda's admin API and HTTP Proxy that init scripts use, through Kafka's own APIs.
import { REDPANDA_SECURITY } from '../../images/redpanda.ts'
import type { Destination, ProgramCall } from '../../model/program.ts'
import { setScramPassword } from '../../../fixture/internal.ts'
import { isObject } from '../../../src/base/is-object.ts'
import { findScramMechanism } from '../../../src/base/scram.ts'
import type { Admin } from '../../../src/client/index.ts'
import { asSuperUser } from '../kafka/clients.ts'
import { ProgramExit, unsupported } from '../outcome.ts'

type Reply = readonly [status: number, body?: unknown]

const NOT_FOUND: Reply = [404, { message: 'Not found', code: 404 }]

export interface RedpandaHealth {
  readonly is_healthy: boolean
  readonly controller_id: number
  readonly all_nodes: readonly number[]
  readonly nodes_down: readonly number[]
  readonly leaderless_partitions: readonly string[]
  readonly under_replicated_partitions: readonly string[]
}

export function serveRedpandaApi(
  call: ProgramCall,
  { kind, superUser }: Extract<Destination, { superUser: unknown }>,
  {
    method,
    url,
    body,
  }: { readonly method: string; readonly url: URL; readonly body?: Buffer | undefined },
): Promise<Reply> {
  const route = `${method === 'HEAD' ? 'GET' : method} ${url.pathname}`

  return asSuperUser(call, superUser, async (admin): Promise<Reply> => {
    if (url.pathname === '/') return NOT_FOUND
    if (kind === 'redpanda-proxy') return serveProxy(admin, route)

    if (route === 'GET /v1/status/ready') return [200, { status: 'ready' }]
    if (route === 'GET /v1/cluster/health_overview') return [200, await describeHealth(admin)]
    if (route === 'GET /v1/security/users') return [200, await listUsers(admin)]
    if (route === 'POST /v1/security/users') return postUser(admin, body?.toString() ?? '')

    const error = unsupported(`${route} of Redpanda's admin API`)
    error.concernsSecurity = REDPANDA_SECURITY.test(body?.toString() ?? '')
    throw error
  })
}

async function serveProxy(admin: Admin, route: string): Promise<Reply> {
  if (route === 'GET /topics') return [200, (await admin.listTopics()).map(({ name }) => name)]
  if (route === 'GET /brokers') return [200, { brokers: (await describeHealth(admin)).all_nodes }]
  // The proxy cannot create topics.
  if (route === 'POST /topics') return NOT_FOUND
  throw unsupported(`${route} of Redpanda's HTTP Proxy`)
}

export async function describeHealth(admin: Admin): Promise<RedpandaHealth> {
  const { brokers, controllerId } = await admin.describeCluster()
  const partitions = (await admin.describeAllTopics()).flatMap((topic) =>
    topic.partitions.map((each, index) => ({ ...each, name: `kafka/${topic.name}/${index}` })),
  )

  const live = brokers.map(({ id }) => id)
  const all = [...new Set([...live, ...partitions.flatMap(({ replicas }) => replicas)])]
  const leaderless = partitions.filter(({ leader }) => leader < 0)
  const lagging = partitions.filter(({ isr, replicas }) => isr.length < replicas.length)
  return {
    is_healthy: leaderless.length + lagging.length === 0,
    controller_id: controllerId,
    all_nodes: all,
    nodes_down: all.filter((id) => !live.includes(id)),
    leaderless_partitions: leaderless.map(({ name }) => name),
    under_replicated_partitions: lagging.map(({ name }) => name),
  }
}

export async function listUsers(admin: Admin): Promise<string[]> {
  return (await admin.quotas.describeScram([])).map(({ user }) => user).sort()
}

export function setPassword(
  admin: Admin,
  user: string,
  mechanism: string,
  password: string,
): Promise<void> {
  const found = findScramMechanism(mechanism)
  if (found === undefined) throw new ProgramExit(1, `Invalid SCRAM mechanism ${mechanism}`)

  return setScramPassword(admin, user, found, password)
}

async function postUser(admin: Admin, text: string): Promise<Reply> {
  const { username, password, algorithm } = parseObject(text)
  if (
    typeof username !== 'string' ||
    typeof password !== 'string' ||
    !findScramMechanism(String(algorithm))
  ) {
    return [400, { message: 'expected a username, a password and a SCRAM algorithm', code: 400 }]
  }
  if ((await listUsers(admin)).includes(username))
    return [400, { message: 'User already exists', code: 400 }]

  await setPassword(admin, username, String(algorithm), password)
  return [200]
}

function parseObject(text: string): Readonly<Record<string, unknown>> {
  try {
    const value: unknown = JSON.parse(text)
    return isObject(value) ? value : {}
  } catch {
    return {}
  }
}
