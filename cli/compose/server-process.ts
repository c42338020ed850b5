// A Connect worker or a registry of `kafkette compose`. Each kind loads only its own modules.
import type { WorkerEvent } from '../../connect/index.ts'
import type { ServerCalls, ServerNotice, ServerSpec } from '../../containers/servers/index.ts'
import type { Intercept } from '../../platform/registry/index.ts'
import { present } from '../../src/base/assert.ts'
import { Redactor } from '../../src/base/redaction.ts'
import { notifyParent, serveCalls } from '../../src/real/child-calls.ts'
import type { HttpResponse } from '../../src/real/http-exchange.ts'

const LEADER_CHECK_MS = 200

interface RunningServer {
  /** Only a registry has one. */
  readonly node?: { readonly isLeader: boolean }
  stop(): Promise<void>
}

interface HeldRequest {
  readonly serve: () => Promise<HttpResponse>
  readonly respond: (response: HttpResponse | null) => void
}

/** The registry requests that wait for the parent, which has the faults. */
const held = new Map<number, HeldRequest>()
let lastRequestId = 0
let server: RunningServer | null = null
let isWatched = false
let wasLeader = false

serveCalls({
  start: async (spec) => {
    Object.assign(process.env, spec.environment)
    server = await (spec.kind === 'connect' ? startConnect(spec) : startRegistry(spec))
  },
  watch: () => {
    isWatched = true
    reportLeader()
    if (server?.node !== undefined) setInterval(reportLeader, LEADER_CHECK_MS).unref()
  },
  serve: (id) => present(held.get(id), 'a held request').serve(),
  respond: (id, response) => {
    held.get(id)?.respond(response)
    held.delete(id)
  },
  stop: async () => server?.stop(),
} satisfies ServerCalls)

function notify(notice: ServerNotice): void {
  if (isWatched) notifyParent(notice)
}

function reportLeader(): void {
  const isLeader = server?.node?.isLeader === true
  if (isLeader !== wasLeader) notify({ kind: 'leader', isLeader })
  wasLeader = isLeader
}

function reportEvent(event: WorkerEvent): void {
  if (event.level !== 'debug') notify({ kind: 'event', event })
}

const intercept: Intercept = ({ method, originalUrl, headers }, serve) => {
  if (!isWatched) return serve()

  return new Promise((resolve) => {
    lastRequestId += 1
    held.set(lastRequestId, { serve, respond: resolve })
    notify({ kind: 'request', id: lastRequestId, request: { method, originalUrl, headers } })
  })
}

async function startConnect({ properties, logLevel }: ServerSpec): Promise<RunningServer> {
  const { startDistributed } = await import('../../connect/index.ts')
  const { HttpInterWorkerClient, RestServer } = await import('../../connect/rest/index.ts')
  const { bundle } = await import('../../connectors/index.ts')
  const { workerLogging, workerPorts } = await import('../connect/worker-output.ts')
  const { logUncaughtErrors } = await import('../connect/worker-process.ts')
  const redactor = new Redactor()
  logUncaughtErrors(redactor)
  const logging = workerLogging({ logLevel })

  return startDistributed({
    workerProperties: properties,
    ports: workerPorts({ logLevel }),
    rest: new RestServer(),
    bundled: bundle,
    redactor,
    client: new HttpInterWorkerClient(properties),
    logLevel: logging.logLevel,
    onEvent: (event) => {
      reportEvent(event)
      logging.onEvent(event)
    },
    onSuppressedEvent: reportEvent,
  })
}

async function startRegistry({ properties, logLevel, own }: ServerSpec): Promise<RunningServer> {
  const { createRegistry } = await import('../registry/run-registry.ts')
  const registry = createRegistry(properties, { logLevel }, intercept)

  await registry.start()
  await registry.listenPrivately(own.host, own.port, { [own.user]: own.password })
  return registry
}
