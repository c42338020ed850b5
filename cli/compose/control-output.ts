// The flags and the output of a project's control API and dashboard.
import { bootstrapServersOf, type ProjectPlan } from '../../containers/servers/index.ts'
import {
  ProjectControl,
  type ClusterControl,
  type ProjectControlOptions,
} from '../../containers/compose/project-control.ts'
import { ConfigError } from '../../src/base/errors.ts'
import { DEFAULT_HTTP_HOST, TOKEN_VARIABLE } from '../../src/base/http-options.ts'
import { colors } from '../../src/real/colors.ts'
import { printWarning } from '../print-problem.ts'
import { readToken, type TokenFlags } from '../secret-input.ts'
import type { ReadyService } from '../start/serve.ts'

export interface ControlFlags
  extends
    TokenFlags,
    Pick<ProjectControlOptions, 'controlPort' | 'dashboard' | 'dashboardPort' | 'host'> {
  readonly allowedHost?: readonly string[]
}

/** Throws `ConfigError`. */
export function planControl(
  plan: ProjectPlan,
  flags: ControlFlags,
  log: ProjectControlOptions['log'],
): ProjectControl {
  const { tokenFile, allowedHost } = flags
  const fileToken = tokenFile === undefined ? undefined : readToken(flags)
  const control = new ProjectControl(plan, {
    ...flags,
    allowedHosts: allowedHost ?? [],
    readToken: () => fileToken ?? readToken(flags),
    log,
  })

  if (!control.hasServers && (tokenFile ?? allowedHost) !== undefined) {
    const flag = tokenFile === undefined ? '--allowed-host' : '--token-file'
    throw new ConfigError(`${flag} requires --control-port or a dashboard`)
  }

  const others = plan.servers
    .filter(({ kind }) => kind !== 'broker')
    .map(({ service }) => service.name)
  if (control.token !== undefined && others.length > 0) {
    printWarning(`The token does not protect the REST API of ${others.join(', ')}`)
  }
  return control
}

/** The variables and the top-level fields describe the first cluster. */
export function announceControl(
  plan: ProjectPlan,
  served: readonly ClusterControl[],
  token: string | undefined,
): Pick<ReadyService, 'ready' | 'env' | 'secretEnv' | 'banner'> {
  const clusters = served.map(({ cluster, control, dashboardUrls }) => ({
    bootstrapServers: bootstrapServersOf(plan, cluster),
    controlPort: control?.port,
    controlUrl: control?.url,
    controlHost: control?.host,
    dashboardUrl: dashboardUrls[0],
  }))
  const { controlUrl, dashboardUrl } = clusters[0] ?? {}

  const lines = served.flatMap(({ cluster, control, dashboardUrls }) => {
    const owner = served.length === 1 ? '' : ` of ${bootstrapServersOf(plan, cluster)}`
    const bindNote = control?.host === DEFAULT_HTTP_HOST ? '' : ` (listening on ${control?.host})`
    return [
      ...(control === null ? [] : [`control API${owner} at ${control.url}${bindNote}`]),
      ...dashboardUrls.map((url) => `dashboard${owner} at ${colors.bold(url)}`),
    ]
  })
  if (token !== undefined && lines.length > 0) lines.push('HTTP requests require the token')

  return {
    ready: { ...clusters[0], clusters },
    env: {
      ...(controlUrl !== undefined && { KAFKETTE_CONTROL_URL: controlUrl }),
      ...(dashboardUrl !== undefined && { KAFKETTE_DASHBOARD_URL: dashboardUrl }),
    },
    secretEnv: token === undefined ? {} : { [TOKEN_VARIABLE]: token },
    banner: lines.map((line) => `  ${line}\n`).join(''),
  }
}
