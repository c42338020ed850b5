import { networkInterfaces } from 'node:os'
import { startDemo, type Demo } from '../../teaching/lessons/runner/start-demo.ts'
import { PLAYGROUND_PATH } from '../../dashboard/model/index.ts'
import type { LessonFile } from '../../teaching/playground/page/lesson-files.ts'
import { createPage } from '../../teaching/playground/page/playground-page.ts'
import { formatHttpUrl, reachableHost } from '../../src/base/http-url.ts'
import { isLoopbackHost } from '../../src/base/ip-address.ts'
import { ignoreWarnings } from '../ignore-warnings.ts'
import { printWarning } from '../print-problem.ts'
import { readToken, type TokenFlags } from '../secret-input.ts'
import { listenForShutdown, REPEAT_GRACE_MS } from '../shutdown.ts'

const NO_TOKEN =
  'Without a token, anyone who can reach this port controls the cluster, and can read and write ' +
  "this machine's files through Connect. Use --token-file; the playground needs no token."

export interface ServeFlags extends TokenFlags {
  readonly port: number
  readonly host: string
  readonly allowedHost?: readonly string[]
  readonly json?: true
}

/** Serves the demo until shutdown is requested, and then ends the process. */
export async function serveDemo(
  files: readonly LessonFile[],
  lesson: string | undefined,
  flags: ServeFlags,
): Promise<void> {
  const { port, host, allowedHost: allowedHosts, json = false } = flags
  const token = readToken(flags)
  const { html, warnings } = await createPage(files, lesson)
  for (const warning of warnings) printWarning(warning)
  if (token === undefined && !isLoopbackHost(host)) printWarning(NO_TOKEN)
  // The fixture's warnings give advice on writing tests, for example about a deleted topic.
  ignoreWarnings('KafketteWarning')
  const stop = listenForShutdown({ stopsOnStdinEnd: json, repeatGraceMs: REPEAT_GRACE_MS })
  try {
    const demo = await startDemo({
      http: { port, host, allowedHosts, token },
      lesson,
      lessons: files.map((file) => file.lesson),
      playgroundHtml: html,
    })
    // A teacher's lesson may not await a call that fails.
    process.on('unhandledRejection', (reason) => demo.failLesson(reason))
    if (!stop.signal.aborted) console.log(json ? readyLine(demo) : readyText(demo, host))
    await stop.requested
    await demo.stop()
  } finally {
    stop.release()
  }
  // An abandoned lesson may have left a timer.
  process.exit()
}

function readyLine({ dashboardUrl, bootstrapServers, schemaRegistryUrl }: Demo): string {
  const playgroundUrl = dashboardUrl + PLAYGROUND_PATH
  const { pid } = process
  return JSON.stringify({ dashboardUrl, playgroundUrl, bootstrapServers, schemaRegistryUrl, pid })
}

function readyText(demo: Demo, host: string): string {
  const { dashboardUrl, bootstrapServers, schemaRegistryUrl } = demo
  const port = Number(new URL(dashboardUrl).port || 80)
  return [
    'The demo is ready. Open the dashboard in a browser, and press Ctrl-C to stop.',
    `  dashboard          ${dashboardUrl}`,
    `  playground         ${dashboardUrl}${PLAYGROUND_PATH}`,
    ...externalAddresses(host).map(
      (address) => `  for students       ${formatHttpUrl(address, port)}${PLAYGROUND_PATH}`,
    ),
    `  bootstrap servers  ${bootstrapServers}`,
    `  schema registry    ${schemaRegistryUrl}`,
  ].join('\n')
}

/** The URL of a server on all interfaces has a loopback address, which a class cannot use. */
function externalAddresses(host: string): readonly string[] {
  if (reachableHost(host) === host) return []
  return Object.values(networkInterfaces())
    .flatMap((addresses) => addresses ?? [])
    .filter(({ internal, family }) => !internal && family === 'IPv4')
    .map(({ address }) => address)
}
