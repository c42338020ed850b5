import {
  isUnsupportedVersion,
  type Admin,
  type EndpointDescription,
} from '../../src/client/index.ts'
import { argumentToolCommand, connectionOf, runArgumentTool, textOf } from '../argument-tool.ts'
import { printApiVersions } from '../cluster/api-versions.ts'
import { table, widthOf } from '../columns.ts'
import { readProperties } from '../command-config.ts'
import type { ToolCommand, ToolIo } from '../kafka-tool.ts'
import {
  argument,
  type ArgumentGroup,
  type ArgumentSpec,
  type ArgumentTool,
  type ParsedArguments,
} from '../options/argument-parser.ts'
import { withCallName, ToolError } from '../tool-errors.ts'
import { withAdmin } from '../tool-admin.ts'

const NODES: ArgumentGroup = {
  oneOf: [
    argument('--bootstrap-server', 'String', 'host:port of one or more brokers.', { short: '-b' }),
    argument('--bootstrap-controller', 'String', 'host:port of one or more controllers.', {
      short: '-C',
    }),
  ],
  options: [
    argument('--config', 'String', 'DEPRECATED: use --command-config.'),
    argument('--command-config', 'String', 'A properties file for the admin client.', {
      short: '-c',
    }),
  ],
}
const NODE_ID = argument('--id', 'Integer', 'The node to unregister.', {
  short: '-i',
  isRequired: true,
})
const INCLUDE_FENCED: ArgumentSpec = {
  names: ['--include-fenced-brokers'],
  description: 'Include fenced brokers.',
}

const CLUSTER_TOOL: ArgumentTool = {
  name: 'cluster',
  about: 'The Kafka cluster tool.',
  options: [],
  subcommands: [
    { name: 'cluster-id', description: 'Print the cluster ID.', ...NODES },
    {
      name: 'unregister',
      description: 'Unregister a broker that has been permanently removed.',
      ...NODES,
      options: [...NODES.options, NODE_ID],
    },
    {
      name: 'unregister-controller',
      description: 'Unregister a controller that has left the quorum.',
      ...NODES,
      options: [...NODES.options, NODE_ID],
    },
    {
      name: 'list-endpoints',
      description: 'List the nodes with their addresses.',
      ...NODES,
      options: [...NODES.options, INCLUDE_FENCED],
    },
    { name: 'api-versions', description: 'List the API versions of each node.', ...NODES },
  ],
}

export function clusterCommand(): ToolCommand {
  const summary =
    'Show the cluster ID, nodes and API versions, or unregister a node (kafka-cluster.sh).'
  return argumentToolCommand(CLUSTER_TOOL, summary, runCluster)
}

export function runCluster(args: readonly string[], io: ToolIo): Promise<number> {
  return runArgumentTool(CLUSTER_TOOL, args, io, (parsed) => run(parsed, io), 1)
}

async function run(parsed: ParsedArguments, io: ToolIo): Promise<void> {
  const file = configFile(parsed, io)
  const connection = connectionOf(parsed, file === null ? {} : readProperties(file))
  const { command, values } = parsed
  const includeFenced = values.has('include-fenced-brokers')
  if (includeFenced && connection.to === 'controllers') {
    throw new ToolError(
      'The option --include-fenced-brokers is only supported with --bootstrap-server option',
    )
  }
  await withAdmin(connection, io, async (admin) => {
    const isController = connection.to === 'controllers'
    if (command === 'unregister' || command === 'unregister-controller') {
      const role = command === 'unregister' ? 'Broker' : 'Controller'
      await unregister(admin, role, Number(textOf(values, 'id')), io)
      return
    }
    const { clusterId, endpoints } = await withCallName(
      'listNodes',
      admin.cluster.nodes({ includeFenced }),
    )
    if (command === 'cluster-id') io.out(`Cluster ID: ${clusterId}`)
    else if (command === 'api-versions') await printApiVersions(admin, endpoints, io)
    else for (const line of endpointTable(endpoints, isController)) io.out(line)
  })
}

function configFile({ values }: ParsedArguments, io: ToolIo): string | null {
  const old = textOf(values, 'config')
  const file = textOf(values, 'command-config')
  if (old !== null && file !== null) {
    throw new ToolError('--config and --command-config cannot be specified together.')
  }
  if (old !== null) {
    io.out(
      'Option --config has been deprecated and will be removed in a future version. ' +
        'Use --command-config instead.',
    )
  }
  return file ?? old
}

async function unregister(
  { cluster }: Admin,
  role: 'Broker' | 'Controller',
  id: number,
  io: ToolIo,
): Promise<void> {
  try {
    const response = role === 'Broker' ? cluster.unregister(id) : cluster.unregisterController(id)
    await withCallName(`unregister${role}`, response)
    io.out(`${role} ${id} is no longer registered.`)
  } catch (error) {
    if (!isUnsupportedVersion(error)) throw error
    io.out(`The target cluster does not support the ${role.toLowerCase()} unregistration API.`)
  }
}

/** The output of `list-endpoints`. Controllers are never fenced, so they have no STATE column. */
export function endpointTable(
  endpoints: readonly EndpointDescription[],
  isController: boolean,
): readonly string[] {
  const hasRacks = endpoints.some(({ rack }) => rack !== null)
  const racks = endpoints.map(({ rack }) => rack ?? '')
  return table(endpoints, [
    { title: 'ID', width: 10, cell: ({ id }) => id },
    { title: 'HOST', minWidth: endpoints.length === 0 ? 100 : 0, cell: ({ host }) => host },
    { title: 'PORT', width: 10, cell: ({ port }) => port },
    { title: 'RACK', width: hasRacks ? widthOf(0, racks) : 10, cell: ({ rack }) => rack ?? 'null' },
    !isController && {
      title: 'STATE',
      width: 10,
      cell: ({ isFenced }) => (isFenced ? 'fenced' : 'unfenced'),
    },
    { title: 'ENDPOINT_TYPE', width: 15, cell: () => (isController ? 'controller' : 'broker') },
  ])
}
