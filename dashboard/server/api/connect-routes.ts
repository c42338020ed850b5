import { ConfigError } from '../../../src/base/errors.ts'
import type { ConnectorStatus, InstanceStatus } from '../../../fixture/connect/connector-status.ts'
import { route, type RequestContext, type Route } from '../../../fixture/control/route.ts'
import { BOOLEAN, optional, STRING } from '../../../fixture/control/schema.ts'
import type { PluginSetting } from '../../model/admin.ts'
import type { ConnectorRow, InstanceRow } from '../../model/responses.ts'
import { describePlugin, hideSecrets, readConfig } from './connector-secrets.ts'

const MAX_TEXT_BYTES = 256 * 1024
/** A generous estimate for a parsed document and the check's copies of its settings. */
const HEAP_BYTES_PER_TEXT_BYTE = 200
const EDITOR_INPUT = { text: STRING, name: optional(STRING), isUpdate: optional(BOOLEAN) }

interface ExpandedConnector {
  /** Absent until the connector has been assigned to a worker. */
  readonly status?: ConnectorStatus
  readonly info?: { readonly config: Readonly<Record<string, string>> }
}

/** Every path starts with `/connector`, which a Compose project rejects if its workers have a login. */
export const CONNECT_ROUTES: readonly Route[] = [
  // Configs may hold passwords, so the page gets only the two values that it shows.
  route('GET /connectors', 'Lists the connectors.', {}, async ({ k }) => {
    const response = await k.connect.request('GET', 'connectors?expand=status&expand=info')
    return Object.values(response as Record<string, ExpandedConnector>)
      .flatMap(({ status, info }) => (status === undefined ? [] : [rowOf(status, info?.config)]))
      .sort((a, b) => a.name.localeCompare(b.name))
  }),
  route('GET /connector-plugins', 'Lists the connector plugins.', {}, ({ k }) =>
    k.connect.request('GET', 'connector-plugins'),
  ),
  route(
    'GET /connector-plugin',
    "Lists a plugin's settings.",
    { className: STRING },
    async ({ k }, { className }): Promise<readonly PluginSetting[]> =>
      (await describePlugin(k.connect, className)).map((each) => ({
        name: each.name,
        isRequired: each.required,
        defaultValue: each.default_value,
        documentation: each.documentation,
      })),
  ),
  route(
    'GET /connector',
    "Returns a connector's config, with its secrets hidden.",
    { name: STRING },
    async ({ k }, { name }) => hideSecrets(k.connect, await readConfig(k.connect, name)),
  ),
  route(
    'POST /connector/check',
    'Checks a connector offline.',
    EDITOR_INPUT,
    async (context, input) => {
      await admitText(context, input.text)
      const { checkText } = await import('./connector-editor.ts')
      return checkText(context.k.connect, input)
    },
  ),
  route(
    'POST /connector',
    'Creates or updates a connector.',
    EDITOR_INPUT,
    async (context, input) => {
      await admitText(context, input.text)
      const { saveText } = await import('./connector-editor.ts')
      return saveText(context.k.connect, input)
    },
  ),
]

async function admitText({ memory }: RequestContext, text: string): Promise<void> {
  const bytes = Buffer.byteLength(text)
  if (bytes > MAX_TEXT_BYTES) {
    throw new ConfigError(`The editor accepts at most ${MAX_TEXT_BYTES / 1024} KiB of text`)
  }

  const purpose = { subject: 'Parsing the connector', remedy: "use the worker's REST API" }
  await memory.admit(bytes * HEAP_BYTES_PER_TEXT_BYTE, purpose)
}

function rowOf(
  { name, type, connector, tasks }: ConnectorStatus,
  config: Readonly<Record<string, string>> = {},
): ConnectorRow {
  return {
    name,
    type,
    className: config['connector.class'] ?? '',
    connector: instanceOf(connector),
    tasks: tasks.map((task) => ({ id: task.id, ...instanceOf(task) })),
    deadLetterTopic: config['errors.deadletterqueue.topic.name']?.trim() || null,
  }
}

function instanceOf({ state, worker_id: worker, trace }: InstanceStatus): InstanceRow {
  return { state, worker, trace: trace ?? null }
}
