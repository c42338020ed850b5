import { parentPort, workerData } from 'node:worker_threads'
import { present } from '../../src/base/assert.ts'
import type { ConnectorContext } from '../api/plugin-types.ts'
import type { RunnableConnector } from '../runtime/plugin-isolation.ts'
import type {
  ConnectorAnswer,
  ConnectorCall,
  ConnectorThreadData,
  FromConnector,
  ToConnector,
} from './thread-connector.ts'
import { plainError } from './thread-messages.ts'
import { connectorIn } from './thread-plugins.ts'
import { PULSE_MS } from './watched-thread.ts'

// The entry point of a thread that runs one connector instance. Tasks have their own threads.

const port = present(parentPort, 'the port to the worker')
const { className, connector, modules } = workerData as ConnectorThreadData
const instance = (await connectorIn(modules, className)).create()
/** The worker has already checked that the offsets match the connector's type. */
const alterOffsets: RunnableConnector['alterOffsets'] = instance.alterOffsets
const context: ConnectorContext = {
  connector,
  requestTaskReconfiguration: () => post({ kind: 'reconfiguration' }),
  raiseError: (error) => post({ kind: 'failure', error: plainError(error) }),
  warn: (message) => post({ kind: 'warning', message }),
}

port.on('message', (message: ToConnector) => void answer(message))
post({ kind: 'alive' })
setInterval(() => post({ kind: 'alive' }), PULSE_MS)

async function answer({ number, call }: ToConnector): Promise<void> {
  try {
    post({ kind: 'answer', number, answer: await carryOut(call) })
  } catch (error) {
    post({ kind: 'refusal', number, error: plainError(error) })
  }
}

async function carryOut(call: ConnectorCall): Promise<ConnectorAnswer> {
  switch (call.kind) {
    case 'start':
      await instance.start?.(call.properties, context)
      return null
    case 'taskConfigs':
      return await instance.taskConfigs(call.maxTasks)
    case 'stop':
      await instance.stop?.()
      return null
    case 'validate':
      return (await instance.validate?.(call.properties)) ?? []
    case 'alterOffsets':
      return (await alterOffsets?.call(instance, call.properties, call.offsets)) ?? false
  }
}

function post(message: FromConnector): void {
  port.postMessage(message)
}
