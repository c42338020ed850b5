import { hasErrorCode, messageOf } from '../../src/base/errors.ts'
import type { Admin, Properties } from '../../src/client/index.ts'
import { argumentToolCommand, connectionOf, runArgumentTool, textOf } from '../argument-tool.ts'
import { readProperties } from '../command-config.ts'
import { parseUuid } from '../java-values.ts'
import type { ToolCommand, ToolIo } from '../kafka-tool.ts'
import {
  argument,
  type ArgumentSpec,
  type ArgumentTool,
  type ParsedArguments,
} from '../options/argument-parser.ts'
import { controllerOf } from '../quorum/controller-file.ts'
import { endpointText, quorumReplication, quorumStatus } from '../quorum/quorum-text.ts'
import { withCallName, ToolError } from '../tool-errors.ts'
import { toolHost } from '../tool-host.ts'
import { withAdmin } from '../tool-admin.ts'

const DRY_RUN: ArgumentSpec = {
  names: ['--dry-run'],
  description: 'Print the change without applying it.',
}

const METADATA_QUORUM_TOOL: ArgumentTool = {
  name: 'metadata-quorum',
  about: 'This tool describes kraft metadata quorum status.',
  oneOf: [
    argument('--bootstrap-server', 'String', 'host:port of one or more brokers.'),
    argument('--bootstrap-controller', 'String', 'host:port of one or more controllers.'),
  ],
  options: [
    argument(
      '--command-config',
      'String',
      "A properties file for the admin client; for add-controller, the new controller's file.",
    ),
  ],
  subcommands: [
    {
      name: 'describe',
      description: 'Show the state of the quorum.',
      options: [
        { names: ['--status'], description: 'Show the leader, epoch, maximum lag and members.' },
        { names: ['--replication'], description: 'Show the offset and lag of each replica.' },
        { names: ['--human-readable'], description: 'With --replication: show relative times.' },
      ],
    },
    {
      name: 'add-controller',
      description: 'Add a controller that has caught up to the voters of a dynamic quorum.',
      options: [DRY_RUN],
    },
    {
      name: 'remove-controller',
      description: 'Remove a controller from the voters of a dynamic quorum.',
      options: [
        argument('--controller-id', 'Integer', 'Node ID of the controller.', {
          short: '-i',
          isRequired: true,
        }),
        argument(
          '--controller-directory-id',
          'String',
          "ID of the controller's metadata directory.",
          { short: '-d', isRequired: true },
        ),
        DRY_RUN,
        { names: ['--unregister'], description: 'Also remove its registration from the metadata.' },
      ],
    },
  ],
}

export function metadataQuorumCommand(): ToolCommand {
  const summary =
    'Describe the metadata quorum, and add or remove voters (kafka-metadata-quorum.sh).'
  return argumentToolCommand(METADATA_QUORUM_TOOL, summary, runMetadataQuorum)
}

export function runMetadataQuorum(args: readonly string[], io: ToolIo): Promise<number> {
  return runArgumentTool(METADATA_QUORUM_TOOL, args, io, (parsed) => run(parsed, io), 0)
}

async function run(parsed: ParsedArguments, io: ToolIo): Promise<void> {
  const file = textOf(parsed.values, 'command-config')
  if (file !== null && !toolHost().exists(file)) {
    throw new ToolError(`Properties file ${file} does not exist.`)
  }
  const properties = file === null ? null : readProperties(file)
  const connection = connectionOf(parsed, properties ?? {})
  const action = actionOf(parsed, properties, io)
  await withAdmin(connection, io, action)
}

type Action = (admin: Admin) => Promise<void>

/** Validates the arguments before connecting. Throws `ToolError`. */
function actionOf(parsed: ParsedArguments, properties: Properties | null, io: ToolIo): Action {
  if (parsed.command === 'describe') return describeAction(parsed, io)
  if (parsed.command === 'remove-controller') return removeAction(parsed, io)
  if (properties !== null) return addAction(parsed, properties, io)
  throw new ToolError(
    'You must supply the configuration file of the controller you are adding when using add-controller.',
  )
}

function describeAction({ values }: ParsedArguments, io: ToolIo): Action {
  const isStatus = values.has('status')
  const isReplication = values.has('replication')
  const isHuman = values.has('human-readable')
  if (isStatus && isReplication) {
    throw new ToolError(
      'Only one of --status or --replication should be specified with describe sub-command',
    )
  }
  if (!isStatus && !isReplication) {
    throw new ToolError(
      'One of --status or --replication must be specified with describe sub-command',
    )
  }
  if (isStatus && isHuman) {
    throw new ToolError('The option --human-readable is only supported along with --replication')
  }
  return async (admin) => {
    const { clusterId } = isStatus
      ? await withCallName(
          'listNodes',
          values.has('bootstrap-controller')
            ? admin.cluster.controllers()
            : admin.cluster.brokers(),
        )
      : { clusterId: '' }
    const quorum = await withCallName('describeMetadataQuorum', admin.quorum.describe())
    const lines = isStatus
      ? quorumStatus(clusterId, quorum)
      : quorumReplication(quorum, isHuman ? Date.now() : null)
    for (const line of lines) io.out(line)
  }
}

function addAction({ values }: ParsedArguments, properties: Properties, io: ToolIo): Action {
  const { id, directoryId, endpoints } = controllerOf(properties)
  const isDry = values.has('dry-run')
  return async (admin) => {
    if (!isDry)
      await withCallName('addRaftVoter', admin.quorum.addVoter(id, directoryId, endpoints))
    const listeners = endpoints.map(({ name, host, port }) => endpointText(name, host, port))
    io.out(
      `${isDry ? 'DRY RUN of adding' : 'Added'} controller ${id} with directory id ${directoryId} ` +
        `and endpoints: ${listeners.join(', ')}`,
    )
  }
}

function removeAction({ values }: ParsedArguments, io: ToolIo): Action {
  const id = Number(textOf(values, 'controller-id'))
  if (id < 0) throw new ToolError(`Invalid negative --controller-id: ${id}`)
  const directoryId = directoryIdOf(textOf(values, 'controller-directory-id') ?? '')
  const isDry = values.has('dry-run')
  const unregisters = values.has('unregister')
  const failure = (action: string, error: unknown): ToolError =>
    new ToolError(
      `Failed to ${action} ${id}: ${messageOf(error)}. To unregister the controller from the ` +
        `cluster, run \`kafka-cluster.sh unregister-controller --id ${id}\`.`,
    )

  return async (admin) => {
    try {
      if (!isDry) await withCallName('removeRaftVoter', admin.quorum.removeVoter(id, directoryId))
    } catch (error) {
      const isNoVoter = hasErrorCode(error, 'UNSUPPORTED_VERSION', 'VOTER_NOT_FOUND')
      throw unregisters && isNoVoter ? failure('remove KRaft voter', error) : error
    }
    const removed = isDry ? 'DRY RUN of removing' : 'Removed'
    io.out(`${removed} KRaft controller ${id} with directory id ${directoryId}`)
    if (!unregisters) return

    try {
      if (!isDry) await admin.cluster.unregisterController(id)
    } catch (error) {
      throw failure('unregister controller', error)
    }
    io.out(`${isDry ? 'DRY RUN of unregistering' : 'Unregistered'} KRaft controller ${id}`)
  }
}

function directoryIdOf(text: string): string {
  try {
    return parseUuid(text)
  } catch (error) {
    if (!(error instanceof ToolError)) throw error
    throw new ToolError(`Failed to parse --controller-directory-id: ${error.message}`)
  }
}
