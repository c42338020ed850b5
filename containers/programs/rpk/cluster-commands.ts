import { REDPANDA_SECURITY, REDPANDA_SETTINGS } from '../../images/redpanda.ts'
import { splitList } from '../../images/variables.ts'
import { UnsupportedCall } from '../../model/program.ts'
import { ConfigResourceType, type Admin, type DescribedConfig } from '../../../src/client/index.ts'
import { splitPair } from '../flags.ts'
import { hasAuthorizer } from '../kafka/clients.ts'
import { unsupported } from '../outcome.ts'
import { describeHealth } from './admin-api.ts'
import { section, table, type RpkCall, type RpkCommand } from './rpk-call.ts'
import { topicTable } from './topic-commands.ts'

const WATCH_INTERVAL_MS = 2000

export const CLUSTER_COMMANDS: Readonly<Record<string, RpkCommand>> = {
  'cluster info': {
    options: 'print-cluster|c print-brokers|b print-topics|t print-internal-topics|i',
    run: info,
  },
  'cluster health': { options: 'watch|w exit-when-healthy|e format=', run: health },
  'cluster config get': { minArguments: 1, run: getConfig },
  'cluster config set': {
    options: 'no-confirm',
    minArguments: 1,
    change: 'configs',
    run: setConfig,
  },
}

function info(rpk: RpkCall): Promise<void> {
  const { flags } = rpk
  const isAll = !['cluster', 'brokers', 'topics'].some((name) => flags.has(`print-${name}`))
  const shows = (name: string): boolean => isAll || flags.has(`print-${name}`)

  return rpk.withKafka(async (admin) => {
    const { clusterId, controllerId, brokers } = await admin.describeCluster()
    const rows = brokers.map(({ id, host, port }) => [
      id === controllerId ? `${id}*` : id,
      host,
      port,
    ])
    const topics = (await admin.describeAllTopics())
      .filter(({ isInternal }) => !isInternal || shows('internal-topics'))
      .filter(({ name }) => flags.positionals.length === 0 || flags.positionals.includes(name))

    const sections = new Map<string, string>()
    if (shows('cluster')) sections.set('CLUSTER', clusterId ?? '')
    if (shows('brokers')) sections.set('BROKERS', table([['ID', 'HOST', 'PORT'], ...rows]))
    if (shows('topics') && topics.length > 0) sections.set('TOPICS', topicTable(topics))
    rpk.printSections(sections)
  })
}

function health(rpk: RpkCall): Promise<void> {
  const waits = rpk.flags.has('exit-when-healthy')

  return rpk.withAdminApi(async (admin) => {
    let state = await describeHealth(admin)
    while (!state.is_healthy) {
      if (!waits) break
      await rpk.call.sleep(WATCH_INTERVAL_MS)
      state = await describeHealth(admin)
    }

    const { leaderless_partitions: leaderless, under_replicated_partitions: lagging } = state
    const reasons = (['leaderless_partitions', 'under_replicated_partitions'] as const).filter(
      (name) => state[name].length > 0,
    )
    const text = table([
      ['Healthy:', state.is_healthy],
      ['Unhealthy reasons:', reasons],
      ['Controller ID:', state.controller_id],
      ['All nodes:', state.all_nodes],
      ['Nodes down:', state.nodes_down],
      [`Leaderless partitions (${leaderless.length}):`, leaderless],
      [`Under-replicated partitions (${lagging.length}):`, lagging],
    ])
    rpk.printAs(state, section('CLUSTER HEALTH OVERVIEW', text))
    if (rpk.flags.has('watch') && !waits) await rpk.call.sleep(Infinity)
  })
}

async function findConfig(
  admin: Admin,
  setting: string | undefined,
): Promise<DescribedConfig | undefined> {
  const [broker] = (await admin.describeCluster()).brokers
  const configs = await admin.configResources.describe({
    type: ConfigResourceType.BROKER,
    name: String(broker?.id),
  })
  return configs.find(({ name }) => name === setting)
}

function getConfig(rpk: RpkCall): Promise<void> {
  const [property = ''] = rpk.flags.positionals

  return rpk.withAdminApi(async (admin) => {
    const value = (await findConfig(admin, REDPANDA_SETTINGS[property]))?.value ?? null
    if (value === null) throw unsupported(`rpk cluster config get ${property}`)
    rpk.print(value)
  })
}

function setConfig(rpk: RpkCall): Promise<void> {
  const words = rpk.flags.positionals
  const isOnePair = words.length === 2 && !words[0]?.includes('=')
  const pairs = (isOnePair ? [words.join('=')] : words).map((word) => splitPair(word, '='))

  return rpk.withAdminApi(async (admin) => {
    for (const [property, value] of pairs) {
      if (value === undefined) throw rpk.flags.usageError('expected a property and its value')
      if (REDPANDA_SECURITY.test(property)) await setSecurityProperty(rpk, admin, property, value)
      else await setProperty(rpk, admin, property, value)
    }
    rpk.print('Successfully updated configuration.')
  })
}

/** Kafka's listeners and authorizer are fixed at start-up, so a new restriction cannot pass. */
async function setSecurityProperty(
  rpk: RpkCall,
  admin: Admin,
  property: string,
  value: string,
): Promise<void> {
  const { call } = rpk
  if (property.startsWith('admin_api_'))
    return call.warn(`ignoring ${property}: only init scripts reach the admin API`)

  const authorizes = await hasAuthorizer(admin)
  if (property === 'superusers') {
    if (!authorizes) return call.warn('ignoring superusers: authorization is off')

    const names = splitList(value.replaceAll(/[[\]"']/g, ''))
    if (names.some((name) => /[;\n]/.test(name))) throw fixedProperty(property)
    return rpk.findAdminApi().setSuperUsers(names)
  }

  if (property !== 'enable_sasl' && property !== 'kafka_enable_authorization')
    throw fixedProperty(property)
  const isOn = authorizes && (property !== 'enable_sasl' || (await requiresSasl(admin)))
  if (value === String(isOn)) return
  if (value !== 'false') throw fixedProperty(property)
  call.warn(fixedProperty(property).message)
}

async function requiresSasl(admin: Admin): Promise<boolean> {
  const protocols = await findConfig(admin, 'listener.security.protocol.map')
  const controller = await findConfig(admin, 'controller.listener.names')
  return (protocols?.value ?? '')
    .split(',')
    .every((entry) => entry.includes(':SASL_') || entry.startsWith(`${controller?.value}:`))
}

async function setProperty(
  { call }: RpkCall,
  admin: Admin,
  property: string,
  value: string,
): Promise<void> {
  const config = await findConfig(admin, REDPANDA_SETTINGS[property])
  if (config === undefined) return call.warn(`ignoring ${property}: Kafka has no equivalent`)
  if (config.value === value) return

  if (config.isReadOnly) {
    // The script's later topics would get the wrong defaults.
    if (property.startsWith('default_topic_')) throw fixedProperty(property)
    return call.warn(fixedProperty(property).message)
  }

  // Null removes a limit, and an empty value restores the default.
  const operation = value === '' ? 'DELETE' : 'SET'
  await admin.configs.alter({ type: 'BROKER', name: '' }, [
    { name: config.name, operation, value: value === 'null' ? '-1' : value },
  ])
}

function fixedProperty(property: string): UnsupportedCall {
  const error = new UnsupportedCall(
    `${property} cannot change while the broker runs; set redpanda.${property} with --set in its command`,
  )
  error.concernsSecurity = REDPANDA_SECURITY.test(property)
  return error
}
