import { startDemo, type Demo, type DemoOptions } from '../../lessons/runner/start-demo.ts'
import { ignoreWarnings, KAFKAJS_WARNING } from '../ignore-warnings.ts'
import { listenForShutdown, REPEAT_GRACE_MS } from '../shutdown.ts'

/** Serves the demo until shutdown is requested, and then ends the process. */
export async function runDemo(options: DemoOptions, json: boolean): Promise<void> {
  silenceClients()
  const stop = listenForShutdown({ stopsOnStdinEnd: json, repeatGraceMs: REPEAT_GRACE_MS })
  try {
    const demo = await startDemo(options)
    if (!stop.signal.aborted) console.log(json ? readyLine(demo) : readyText(demo))
    await stop.requested
    await demo.stop()
  } finally {
    stop.release()
  }
  // Killed kafkajs clients have retry timers that cannot be cancelled.
  process.exit()
}

function readyLine({ dashboardUrl, bootstrapServers, schemaRegistryUrl }: Demo): string {
  return JSON.stringify({ dashboardUrl, bootstrapServers, schemaRegistryUrl, pid: process.pid })
}

function readyText({ dashboardUrl, bootstrapServers, schemaRegistryUrl }: Demo): string {
  return [
    'The demo is ready. Open the dashboard in a browser, and press Ctrl-C to stop.',
    `  dashboard          ${dashboardUrl}`,
    `  bootstrap servers  ${bootstrapServers}`,
    `  schema registry    ${schemaRegistryUrl}`,
  ].join('\n')
}

/**
 * kafkajs 2.2.4 can leave a rejection unhandled when a connection breaks. Lessons break
 * connections on purpose, and report the failures that matter.
 */
function silenceClients(): void {
  // The fixture's warnings give advice on writing tests, for example about a deleted topic.
  ignoreWarnings(KAFKAJS_WARNING, 'KafketteWarning')
  process.on('unhandledRejection', (reason) => {
    if (!(reason instanceof Error && reason.name.startsWith('KafkaJS'))) throw reason
  })
}
