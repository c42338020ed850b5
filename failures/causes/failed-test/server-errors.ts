// Brokers and connectors that failed, and clients that could not connect, log in or get access.
import type { RegistryRequest } from '../../history/traffic-history.ts'
import { apisSince, eventsOf, type Activity } from './activity.ts'
import { clientName, quote } from './phrases.ts'
import { row, type FailedTestRule } from './row.ts'

const NOT_FOUND = 404
const REGISTRY_ADVICE: Readonly<Record<number, string>> = {
  404: 'register the schema first, or check the subject name and the schema ID',
  409: "make the schema compatible, for example with a default for a new field, or change the subject's compatibility level",
  422: 'correct the schema',
}

export const SERVER_ERRORS: readonly FailedTestRule[] = [
  row('broker-failed', examineOutages, {
    needs: ['isOngoing', 'hasStoppedByItself'],
    uncertainIf: ['hasInjectedFault'],
    text: (it) => `broker ${it.broker} stopped by itself: ${it.reason}`,
    advice: (it, { code }) => `remove that cause, then use ${code.startBroker(it.broker)}`,
  }),
  row('security-protocol', examineRefusals, {
    needs: ['isSecurity'],
    text: (it) =>
      `a client's security protocol or TLS settings do not match listener ${it.listener}: ${it.reason}`,
    advice: (_, { code }) => `take the client's security settings from ${code.clientConfig}`,
  }),
  row('security-protocol', ({ errors }) => errors, {
    needs: [({ api, error }) => api === 'SaslHandshake' && error === 'ILLEGAL_SASL_STATE'],
    text: (it) =>
      `${clientName(it.clientId)} uses the wrong security protocol: it started a SASL login on a listener without SASL`,
    advice: (_, { code }) => `take the client's security settings from ${code.clientConfig}`,
  }),
  row('authentication', examineLogins, {
    refutedBy: ['isTokenRenewed'],
    text: (it) => `a client failed to authenticate with SASL ${it.mechanism}: ${it.reason}`,
    advice: (_, { code }) => `check its mechanism and credentials against ${code.clientConfig}`,
  }),
  row('denied', examineDenials, {
    refutedBy: ['isOptional'],
    // Several users may share a client ID, so a later success does not rule the denial out.
    uncertainIf: ['isResolved'],
    text: (it) =>
      `${it.principal} was denied ${it.operation} on ${it.resourceType} ${quote(it.resource)} (${it.api} from ${clientName(it.clientId)}): ${it.rule}`,
    advice:
      'check the user and the resource in the ACLs; a producer needs WRITE on its topic, and a consumer READ on its topic and group',
  }),
  row('unsupported-version', examineRefusals, {
    needs: ['isForVersion'],
    refutedBy: ['hasUsedOtherVersion'],
    text: (it) =>
      `${clientName(it.clientId ?? '')} sent ${it.api} v${it.version}, which is not supported, so its connection was closed`,
    advice: (it) => it.hint ?? '',
  }),
  row('refused-connection', examineRefusals, {
    refutedBy: ['isSecurity', 'isForVersion'],
    text: (it) => `a broker closed a connection on listener ${it.listener}: ${it.reason}`,
    advice: "check which program connects to this port, and the broker's limits",
  }),
  row('task-failed', examineTasks, {
    refutedBy: ['isOutdated'],
    uncertainIf: ['isTolerated'],
    text: (it) =>
      `${typeof it.task === 'number' ? `task ${it.task} of ` : ''}connector ${quote(it.group)} ${it.isTolerated ? 'reported' : 'has failed'}: ${it.reason}`,
    advice: (it) =>
      it.isTolerated
        ? 'with errors.tolerance=all, the task skips such records'
        : 'Connect does not restart it; correct the configuration or the record',
  }),
  row('rejected-schema', examineRegistryErrors, {
    refutedBy: ['isResolved', 'isProbe'],
    text: (it) =>
      `the schema registry rejected ${it.method} ${it.path} with status ${it.status}: ${it.reason}`,
    advice: (it) => REGISTRY_ADVICE[it.status] ?? 'check how the serializer handles this error',
  }),
]

function examineOutages({ outages, faults }: Activity) {
  const hasInjectedFault = faults.some(({ hits }) => hits > 0)
  return outages.map((it) => ({ ...it, hasInjectedFault, hasStoppedByItself: Boolean(it.reason) }))
}

function* examineRefusals({ events, clients }: Activity) {
  for (const refusal of eventsOf(events, 'connection.refused')) {
    const own = clients.filter(({ clientId }) => clientId === (refusal.clientId ?? ''))
    const hasUsedOtherVersion = apisSince(own, refusal.atMs).includes(refusal.api ?? '')
    yield { ...refusal, isForVersion: refusal.api !== undefined, hasUsedOtherVersion }
  }
}

function* examineLogins({ events }: Activity) {
  const logins = eventsOf(events, 'connection.authenticated')
  const lastMs = new Map(logins.map(({ mechanism, atMs }) => [mechanism, atMs]))

  for (const login of eventsOf(events, 'authentication.failed')) {
    const isTokenRenewed = login.isExpired && (lastMs.get(login.mechanism) ?? 0) > login.atMs
    yield { ...login, error: 'SASL_AUTHENTICATION_FAILED', isTokenRenewed }
  }
}

function* examineDenials({ events, errors }: Activity) {
  const rejections = errors.filter(({ error }) => error.endsWith('_AUTHORIZATION_FAILED'))

  for (const denial of eventsOf(events, 'authorization.denied')) {
    const own = rejections.filter((it) => it.api === denial.api && it.clientId === denial.clientId)
    const isResolved = own.length > 0 && own.every((it) => it.isResolved)
    // Clients keep working if their telemetry requests are denied.
    const isOptional = denial.api.includes('Telemetry')
    yield { ...denial, topic: denial.resource, error: own[0]?.error, isResolved, isOptional }
  }
}

/** A finding names a connector in its `group` field, because a connector groups its tasks. */
function* examineTasks({ view, connectFailures }: Activity) {
  for (const { name: group, connector, tasks } of view.connectors) {
    for (const { id: task, state, trace = '' } of [{ ...connector, id: null }, ...tasks]) {
      if (state === 'FAILED') yield { group, task, reason: summarizeTrace(trace) }
    }
  }

  for (const { event } of connectFailures) {
    const { connector, task, message } = event.fields
    const isTolerated = event.kind === 'record.failed'
    // The status of a connector that still exists is more recent.
    const isOutdated = !isTolerated && view.connectors.some(({ name }) => name === connector)
    yield { group: String(connector), task, reason: String(message), isTolerated, isOutdated }
  }
}

function* examineRegistryErrors({ registryRequests }: Activity) {
  for (const request of registryRequests) {
    const { method, path, status, message: reason } = request
    if (reason === null) continue

    const topic = subjectOf(request).replace(/-(key|value)$/, '')
    const isResolved = registryRequests.some(
      (it) => it.atMs >= request.atMs && resolves(it, request),
    )
    // Clients read a subject's settings to learn whether it has any.
    const isProbe = status === NOT_FOUND && (method === 'DELETE' || /^\/(config|mode)\b/.test(path))
    yield { ...request, topic, reason, isResolved, isProbe }
  }
}

/** A serializer may look a schema up before it registers it. */
function resolves(later: RegistryRequest, failed: RegistryRequest): boolean {
  return failed.status === NOT_FOUND
    ? later.status !== NOT_FOUND && subjectOf(later) === subjectOf(failed)
    : later.message === null && later.method === failed.method && later.path === failed.path
}

/** The whole path if it names no subject. */
function subjectOf({ path }: RegistryRequest): string {
  return /\/subjects\/([^/]+)/.exec(path)?.[1] ?? path
}

/** The innermost messages of a trace. The outer ones only say that the task has ended. */
function summarizeTrace(trace: string): string {
  const parts = trace.split(/^\s*Caused by: /m).map((part) =>
    part
      .replace(/\n\s+at .*/s, '')
      .replace(/^(\w+\.)+(?=\w+: )/, '')
      .trim(),
  )

  const inner = parts.at(-1) ?? ''
  const outer = parts.at(-2)
  const isRepeated = outer?.includes(inner.replace(/^\w+: /, '')) ?? true
  return isRepeated ? inner : `${outer}; caused by ${inner}`
}
