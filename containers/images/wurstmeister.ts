// The wurstmeister/kafka image.
import { BROKER_RESTRICTIONS } from '../../fixture/internal.ts'
import { deriveListeners, kafkaSettings } from './apache.ts'
import { NO_REBALANCE_DELAY, sampleDefaults, type BrokerImageRules } from './broker-image.ts'
import { checkScript } from './command.ts'
import type { Draft } from './draft.ts'
import { parseListeners } from './listeners.ts'

const HOST_PLACEHOLDER = '_{HOSTNAME_COMMAND}'
const PORT_PLACEHOLDER = '_{PORT_COMMAND}'

export const WURSTMEISTER: BrokerImageRules = {
  files: ['/opt/kafka/config/server.properties'],
  settings: kafkaSettings,
  complete(draft, hasFile) {
    replaceCommands(draft)
    deriveListeners(draft)
    if (!hasFile) draft.setDefaults({ ...sampleDefaults(draft), ...NO_REBALANCE_DELAY })
  },
  dataDirectory: '/kafka/kafka-logs',
}

/** The image evaluates these variables in a shell, usually to find the Docker host's address. */
function replaceCommands(draft: Draft): void {
  const script = draft.variable('CUSTOM_INIT_SCRIPT') ?? ''
  checkScript(draft, 'CUSTOM_INIT_SCRIPT', script, BROKER_RESTRICTIONS)
  const skipped = draft.variablesLike(/^((BROKER_ID|RACK)_COMMAND|CUSTOM_INIT_SCRIPT)$/)
  draft.ignore(skipped, 'commands are not executed', 'warning')
  if (draft.variable('HOSTNAME_COMMAND') !== undefined) {
    draft.warn('HOSTNAME_COMMAND is not executed; its result is taken to be localhost')
    if (draft.get('listeners') === undefined)
      draft.setDefaults({ 'advertised.host.name': 'localhost' })
  }
  if (draft.variable('PORT_COMMAND') !== undefined) {
    draft.warn("PORT_COMMAND is not executed; its result is taken to be the listener's port")
  }
  const advertised = parseListeners(draft.get('advertised.listeners'))
  const dynamic = advertised.find(({ port }) => port === PORT_PLACEHOLDER)
  const bound = parseListeners(draft.get('listeners')).find(({ name }) => name === dynamic?.name)
  for (const [name, value] of Object.entries(draft.properties)) {
    draft.properties[name] = value
      .replaceAll(HOST_PLACEHOLDER, name === 'listeners' ? '0.0.0.0' : 'localhost')
      .replaceAll(PORT_PLACEHOLDER, bound?.port ?? draft.get('port') ?? '9092')
  }
}
