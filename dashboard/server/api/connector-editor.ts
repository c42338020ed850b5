// Checks and saves the text of the page's connector editor. Loaded on its first use.
import { randomUUID } from 'node:crypto'
import { bundledPlugins } from '../../../connect/bundled/index.ts'
import { checkConnector } from '../../../connect/check/index.ts'
import { deleteMockRegistry } from '../../../platform/registry/client/mock-registry.ts'
import { ConfigFileError } from '../../../src/base/config-file-error.ts'
import { ConfigError } from '../../../src/base/errors.ts'
import { HIDDEN, Redactor } from '../../../src/base/redaction.ts'
import {
  inspectConnectorText,
  type ConnectorDefinition,
} from '../../../src/real/connector-files/index.ts'
import type { ConnectWorkers } from '../../../fixture/connect/connect-workers.ts'
import type { ConnectorCheck } from '../../model/admin.ts'
import { hideSecrets, readConfig, restoreSecrets, type Settings } from './connector-secrets.ts'

const MAX_SETTINGS = 1000

export interface EditorInput {
  /** JSON, properties or a Strimzi resource. */
  readonly text: string
  /** For a new connector, it replaces the name in the text. */
  readonly name?: string
  /** Whether the text replaces the config of the existing connector `name`. */
  readonly isUpdate?: boolean
}

interface Draft {
  /** With the stored secrets. */
  readonly definition: ConnectorDefinition
  /** Without them. */
  readonly written: Settings
  readonly redactor: Redactor
}

export async function checkText(
  connect: ConnectWorkers,
  input: EditorInput,
): Promise<ConnectorCheck> {
  const { definition, written, redactor } = await readDraft(connect, input)
  const shown = await hideSecrets(connect, written)

  const registry = `dashboard-${randomUUID()}`
  const worker = { ...connect.describeSetup(), bundled: bundledPlugins, registry }
  const result = await checkConnector(definition, worker).finally(() =>
    deleteMockRegistry(`mock://${registry}`),
  )

  return {
    verdict: result.verdict,
    settings: Object.entries(shown).map(([name, value]) => ({ name, value })),
    findings: result.findings.map(({ severity, setting, message }) => ({
      severity,
      setting,
      message: redactor.redact(message),
    })),
    recordKinds: result.recordKinds,
    needsServer: result.needsServer.map((text) => redactor.redact(text)),
  }
}

/** Resolves when the worker has validated and stored the config, before the tasks start. */
export async function saveText(
  connect: ConnectWorkers,
  input: EditorInput,
): Promise<{ readonly name: string }> {
  const { definition, redactor } = await readDraft(connect, input)
  const { name, target, problems } = definition

  const fatal = problems.find(({ isFatal }) => isFatal)
  if (fatal !== undefined) throw new ConfigError(`Line ${fatal.line}: ${fatal.message}`)
  if (name === '') throw new ConfigError('The connector needs a name')
  // A URL cannot have these path segments, so the connector could never be deleted.
  if (/^\.\.?$/.test(name)) throw new ConfigError(`"${name}" is not a valid connector name`)

  const config = connect.prepare(definition.config)
  try {
    if (input.isUpdate) {
      await connect.request('PUT', `connectors/${encodeURIComponent(name)}/config`, config)
    } else {
      const state = target === 'STARTED' ? {} : { initial_state: target }
      await connect.request('POST', 'connectors', { name, config, ...state })
    }
  } catch (error) {
    throw redactor.redactError(error)
  }
  return { name }
}

async function readDraft(connect: ConnectWorkers, input: EditorInput): Promise<Draft> {
  const parsed = await parseConnector(input.text)
  const name = input.name ?? parsed.name.trim()
  if (input.isUpdate && parsed.name !== '' && parsed.name !== name) {
    throw new ConfigError(`A connector cannot be renamed: "name" must stay "${name}"`)
  }
  if (input.isUpdate && parsed.target !== 'STARTED') {
    throw new ConfigError('An initial state applies only to a new connector. Remove it')
  }

  const stored = input.isUpdate ? await readConfig(connect, name) : {}
  const shown = await hideSecrets(connect, stored)
  const redactor = new Redactor()
  redactor.addSettings(stored, (setting) => shown[setting] === HIDDEN)

  const written = name === '' ? parsed.config : { ...parsed.config, name }
  const config = restoreSecrets(written, stored, shown)
  return { definition: { ...parsed, name, config }, written, redactor }
}

async function parseConnector(text: string): Promise<ConnectorDefinition> {
  const { connectors, workers, otherResources } = await inspectConnectorText(text).catch(
    (error: unknown) => {
      if (!(error instanceof ConfigFileError)) throw error
      throw new ConfigError(
        error.line === null ? error.problem : `Line ${error.line}: ${error.problem}`,
      )
    },
  )

  const [connector] = connectors
  if (connector === undefined || connectors.length > 1) {
    throw new ConfigError(`Expected one connector, but the text defines ${connectors.length}`)
  }
  // Any text parses as properties, including a curl command with a JSON body.
  if (connector.format === 'properties' && !('connector.class' in connector.config)) {
    throw new ConfigError(
      'Expected JSON with no text around it, or properties with connector.class',
    )
  }
  if (workers.length + otherResources > 0) {
    throw new ConfigError('Only a KafkaConnector resource can be applied. Remove the others')
  }
  if (Object.keys(connector.config).length > MAX_SETTINGS) {
    throw new ConfigError(`The editor accepts at most ${MAX_SETTINGS} settings`)
  }
  if (!connector.autoRestart) return connector

  const message = "autoRestart has no effect here, because it needs Strimzi's operator"
  const problem = { line: connector.line, message, isFatal: false }
  return { ...connector, problems: [...connector.problems, problem] }
}
