// The subcommands of cub and dub in Confluent's images. Newer images have both in ub.
import {
  asSuperUser,
  awaitReady,
  basicAuthorization,
  defineProgram,
  findZooKeeper,
  Flags,
  parseDurationMs,
  parseUrl,
  ProgramExit,
  readMapping,
  unsupported,
  waitForAll,
  type ContainerProgram,
  type ProgramCall,
} from '../../containers/programs/index.ts'
import { isObject } from '../../src/base/is-object.ts'
import type { Admin } from '../../src/client/index.ts'
import { readProperties } from '../command-config.ts'
import { withAdmin } from '../tool-admin.ts'
import { inContainer } from './container-host.ts'

interface Subcommand {
  readonly options?: string
  readonly argumentCount: number
  readonly run: (call: ProgramCall, flags: Flags) => Promise<unknown>
}

const SUBCOMMANDS: ReadonlyMap<string, Subcommand> = new Map(
  Object.entries<Subcommand>({
    'kafka-ready': {
      options:
        'bootstrap_broker_list|b= bootstrap-servers= zookeeper_connect|z= config|c= security-protocol|s=',
      argumentCount: 2,
      run: waitForBrokers,
    },
    'zk-ready': {
      argumentCount: 2,
      run: (call, { positionals: [servers = ''] }) => Promise.resolve(findZooKeeper(call, servers)),
    },
    'sr-ready': httpService('/config'),
    'connect-ready': httpService('/'),
    'kr-ready': httpService('/topics'),
    'ksql-server-ready': httpService('/info'),
    'control-center-ready': httpService('/'),
    'ensure-topic': { options: 'create_if_not_exists', argumentCount: 3, run: ensureTopic },
    wait: {
      argumentCount: 3,
      run: (call, flags) =>
        waitForAll(call, [flags.positionals.slice(0, 2).join(':')], timeoutOf(flags)),
    },
    'http-ready': {
      argumentCount: 2,
      run: (call, flags) => waitForAll(call, flags.positionals.slice(0, 1), timeoutOf(flags)),
    },
    ensure: {
      argumentCount: 1,
      run: ({ env }, { positionals: [name = ''] }) =>
        env[name] ? Promise.resolve() : Promise.reject(new ProgramExit(1, `${name} is required.`)),
    },
  }),
)

export function confluentHelper(name: string): ContainerProgram {
  return defineProgram(async (call, outcome) => {
    const [word = '', ...args] = call.args
    const program = `${name} ${word}`
    const subcommand = SUBCOMMANDS.get(word)
    if (subcommand === undefined) throw unsupported(program)

    const { options = '', argumentCount, run } = subcommand
    const flags = new Flags(args, { program, options, usageExitCode: 2 })
    if (flags.has('create_if_not_exists')) outcome.change = 'topics'
    if (flags.positionals.length !== argumentCount)
      throw flags.usageError(`expected ${argumentCount} arguments`)

    await run(call, flags)
    return 0
  })
}

/** The last argument. These helpers never wait forever. */
function timeoutOf({ positionals }: Flags): number {
  return Math.max(1, parseDurationMs(positionals.at(-1) ?? ''))
}

function httpService(path: string): Subcommand {
  return {
    options: 'secure ignore_cert ignore-cert username= password=',
    argumentCount: 3,
    run: (call, flags) => {
      const [host, port] = flags.positionals
      const url = parseUrl(`${flags.has('secure') ? 'https' : 'http'}://${host}:${port}${path}`)
      if (url === null) throw flags.usageError('invalid host or port')

      return waitForAll(call, [url.href], timeoutOf(flags), {
        headers: basicAuthorization(
          url,
          `${flags.value('username') ?? ''}:${flags.value('password') ?? ''}`,
        ),
        tls: { rejectUnauthorized: flags.value('ignore_cert', 'ignore-cert') === undefined },
      })
    },
  }
}

function withConfiguredAdmin<T>(
  call: ProgramCall,
  { file, servers }: { readonly file?: string; readonly servers?: string },
  run: (admin: Admin) => Promise<T>,
): Promise<T> {
  return inContainer(call, null, async () => {
    const properties = file === undefined ? {} : readProperties(file)
    const connection = {
      to: 'brokers',
      servers: servers ?? properties['bootstrap.servers'] ?? '',
      properties,
    } as const
    return await withAdmin(connection, { err: (line) => call.stderr(`${line}\n`) }, run)
  })
}

async function waitForBrokers(call: ProgramCall, flags: Flags): Promise<void> {
  const expected = Number(flags.positionals[0])
  if (!Number.isInteger(expected)) throw flags.usageError('expected a number of brokers')

  const zookeeper = flags.value('zookeeper_connect')
  const source = {
    file: flags.value('config'),
    servers: flags.value('bootstrap_broker_list', 'bootstrap-servers'),
  }
  const countBrokers = async (admin: Admin): Promise<number> =>
    (await admin.describeCluster()).brokers.length
  const count = (): Promise<number> =>
    zookeeper === undefined
      ? withConfiguredAdmin(call, source, countBrokers)
      : asSuperUser(call, findZooKeeper(call, zookeeper), countBrokers)

  let found = 0
  const error = await awaitReady(call, `${expected} brokers`, timeoutOf(flags), async () => {
    found = await count().catch((cause: unknown) => {
      if (call.serversMayStart === true && cause instanceof ProgramExit) return 0
      throw cause
    })
    return found >= expected
  })
  if (error !== null) throw new ProgramExit(1, `${error.message}; found ${found}`)
}

function ensureTopic(call: ProgramCall, flags: Flags): Promise<void> {
  const [file, path = ''] = flags.positionals
  const { name, partitions, replicationFactor, config } = readMapping(call, path)
  if (typeof name !== 'string' || !Number(partitions) || !Number(replicationFactor)) {
    throw new ProgramExit(1, `Error: ${path} needs a name, partitions and a replicationFactor`)
  }
  const entries = Object.entries(isObject(config) ? config : {}).map(
    ([key, value]) => [key, String(value)] as const,
  )
  const wanted = {
    name,
    partitions: Number(partitions),
    replicationFactor: Number(replicationFactor),
    configs: Object.fromEntries(entries),
  }

  return withConfiguredAdmin(call, { file }, async (admin) => {
    if (flags.has('create_if_not_exists')) {
      const created = await admin.createTopics([wanted], { ifNotExists: true })
      if (created.length > 0) return
    }

    const [topic] = await admin.describeTopics([name])
    const actual = await admin.configs.describe({ type: 'TOPIC', name })
    const isSame =
      topic?.partitions.length === wanted.partitions &&
      topic.partitions[0]?.replicas.length === wanted.replicationFactor &&
      entries.every(([key, value]) =>
        actual.some((each) => each.name === key && each.value === value),
      )
    if (!isSame) throw new ProgramExit(1, `Error: the topic ${name} differs from ${path}`)
  })
}
