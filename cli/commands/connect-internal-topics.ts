import { parseInternalTopics, type WorkerTopic } from '../../connect/store/internal-topic.ts'
import { ConfigError, hasErrorCode, KafketteError } from '../../src/base/errors.ts'
import type { Admin, Properties } from '../../src/client/index.ts'
import { argumentToolCommand, runArgumentTool, textOf } from '../argument-tool.ts'
import { readProperties } from '../command-config.ts'
import { explain, type ToolCommand, type ToolIo } from '../kafka-tool.ts'
import { argument, type ArgumentTool } from '../options/argument-parser.ts'
import { withAdmin } from '../tool-admin.ts'
import { ToolError, withCallName } from '../tool-errors.ts'

/** The exit codes of Kafka's tool. An invalid command line gives 1. */
const INVALID_CONFIG = 2
const FAILED = 3

const TOOL: ArgumentTool = {
  name: 'connect-internal-topics',
  about: "Manages the config, offset and status topics of Kafka Connect's distributed workers.",
  options: [],
  subcommands: [
    {
      name: 'create',
      description: 'Create the internal topics that do not exist.',
      options: [
        argument('--worker-config', 'String', "A distributed worker's properties file.", {
          isRequired: true,
        }),
      ],
    },
  ],
}

export function connectInternalTopicsCommand(): ToolCommand {
  const summary = "Create a Connect cluster's internal topics (connect-internal-topics.sh)."
  return argumentToolCommand(TOOL, summary, async (args, io) => {
    let code = 0
    const usageCode = await runArgumentTool(
      TOOL,
      args,
      io,
      async ({ values }) => {
        code = await create(textOf(values, 'worker-config') ?? '', io)
      },
      1,
    )
    return Math.max(usageCode, code)
  })
}

async function create(path: string, io: ToolIo): Promise<number> {
  try {
    const properties = readWorkerConfig(path)
    io.out('Parsed arguments and loaded worker properties')
    io.out('Subcommand: create')

    const topics = parseInternalTopics(properties)
    io.out('Running create command for internal topics')
    io.out('Admin properties loaded for topic admin')

    const servers = properties['bootstrap.servers'] ?? ''
    await withAdmin({ to: 'brokers', servers, properties }, io, async (admin) => {
      for (const topic of topics) {
        reportIgnoredSettings(topic, properties, io)
        await createTopic(admin, topic, io)
      }
    })
    io.out('Command executed successfully')
    return 0
  } catch (error) {
    if (!(error instanceof KafketteError)) throw error
    const isInvalid = error instanceof ConfigError
    io.err(isInvalid ? error.message : `Unexpected error: ${error.message}`)
    explain(error, io)
    return isInvalid ? INVALID_CONFIG : FAILED
  }
}

function readWorkerConfig(path: string): Properties {
  try {
    return readProperties(path)
  } catch (error) {
    if (!(error instanceof ToolError)) throw error
    const reason = error.message === path ? '' : `: ${error.message}`
    throw new ConfigError(`Unable to read worker config at ${path}${reason}`)
  }
}

function reportIgnoredSettings({ setting }: WorkerTopic, properties: Properties, io: ToolIo): void {
  const report = (name: string, reason: string): void => {
    const value = properties[name]
    if (value !== undefined) io.out(`Ignoring '${name}=${value}' setting, since ${reason}`)
  }

  if (setting === 'config.storage.topic') {
    report('config.storage.partitions', 'config topic partitions is always 1')
  }
  report(setting.replace(/topic$/, 'cleanup.policy'), 'compaction is always used')
}

/** Kafka's tool also says that a topic exists if it lacks the permission to create it. */
async function createTopic(admin: Admin, topic: WorkerTopic, io: ToolIo): Promise<void> {
  const { name, partitions, replicationFactor } = topic
  const configs = { ...topic.configs, 'cleanup.policy': 'compact' }
  try {
    const created = admin.createTopics([{ name, partitions, replicationFactor, configs }])
    await withCallName('createTopics', created)
    io.out(`Created internal topic: ${name}`)
  } catch (error) {
    if (!hasErrorCode(error, 'TOPIC_ALREADY_EXISTS')) throw error
    io.out(`Internal topic already exists: ${name}`)
  }
}
