import { signalProcess } from '../../src/real/process-tree.ts'
import { poll } from '../../src/real/until.ts'
import { argumentToolCommand, runArgumentTool, textOf } from '../argument-tool.ts'
import type { ToolCommand, ToolIo } from '../kafka-tool.ts'
import { argument, type ArgumentTool, type ParsedArguments } from '../options/argument-parser.ts'
import { RunningServer, type NodeDescription } from '../server/running-servers.ts'
import { ToolError } from '../tool-errors.ts'

const TIMEOUT_MS = 60_000

const SERVER_STOP_TOOL: ArgumentTool = {
  name: 'server-stop',
  about:
    'Stops the nodes that "kafkette server" runs for this user, and waits until they have exited.\n' +
    'Brokers stop before controllers. SIGNAL=KILL skips the controlled shutdown.',
  subcommands: [],
  options: [
    argument('--node-id', 'Integer', 'Stop only the nodes with this node.id.'),
    argument('--process-role', 'String', 'Stop only the nodes with exactly these process.roles.'),
  ],
}

export function serverStopCommand(): ToolCommand {
  const summary = 'Stop the nodes that "kafkette server" runs (kafka-server-stop.sh).'
  return argumentToolCommand(SERVER_STOP_TOOL, summary, (args, io) =>
    runArgumentTool(SERVER_STOP_TOOL, args, io, (parsed) => stopServers(parsed, io), 0),
  )
}

async function stopServers(parsed: ParsedArguments, io: ToolIo): Promise<void> {
  const signal = (process.env['SIGNAL'] || 'TERM').replace(/^SIG/, '')
  const isKill = signal === 'KILL' || signal === '9'
  if (!isKill && !['TERM', '15', 'INT', '2'].includes(signal))
    throw new ToolError(`SIGNAL must be TERM, INT or KILL, not "${signal}"`)

  if (parsed.values.has('node-id') && parsed.values.has('process-role'))
    io.err('warning: --process-role is ignored, because --node-id takes precedence')

  const servers = RunningServer.list().filter(({ node }) => isSelected(node, parsed))
  if (servers.length === 0) throw new ToolError('No kafka server to stop')

  // A broker's controlled shutdown needs the controllers.
  const { brokers = [], controllers = [] } = Object.groupBy(servers, ({ node }) =>
    node.roles.includes('controller') ? 'controllers' : 'brokers',
  )
  for (const group of [brokers, controllers])
    await Promise.all(group.map((server) => stopServer(server, isKill, io)))
}

function isSelected({ nodeId, roles }: NodeDescription, { values }: ParsedArguments): boolean {
  if (values.has('node-id')) return nodeId === Number(values.get('node-id'))

  const wanted = textOf(values, 'process-role')
  return wanted === null || wanted.split(',').sort().join() === roles.toSorted().join()
}

async function stopServer(server: RunningServer, isKill: boolean, io: ToolIo): Promise<void> {
  const pid = server.owner()?.pid
  if (isKill && pid !== undefined) signalProcess(pid, 'SIGKILL')
  else server.requestStop()

  const { nodeId, roles } = server.node
  const name = `node ${nodeId} (${roles.join(', ')})`
  if (!(await poll({ timeoutMs: TIMEOUT_MS }, () => server.owner() === null)))
    throw new ToolError(`${name} did not stop within ${TIMEOUT_MS} ms; SIGNAL=KILL ends it at once`)
  io.out(`stopped ${name}`)
}
