import { Redactor } from '../../src/base/redaction.ts'
import type { SecretSettings } from '../../fixture/base/test-trace.ts'
import type { TracedCluster } from './traced-cluster.ts'

/** Knows the credentials of a cluster. */
export function createTraceRedactor(
  { options, security, registry, project }: TracedCluster,
  others: readonly SecretSettings[],
): Redactor {
  const redactor = new Redactor()
  const settings = [
    process.env,
    options.properties,
    options.connect?.properties,
    options.registry?.properties,
    registry?.clientProperties,
    (project ?? security)?.ownLogin,
    ...others,
  ]
  for (const each of settings) redactor.addSettings(each ?? {})
  redactor.addCommand(options.connect?.java?.jvmOptions ?? [])

  redactor.addUsers(options.security?.users)
  redactor.addUsers(options.registry?.users)

  const certificates = security?.certificates
  const keys = [certificates?.broker, ...(certificates?.clients.values() ?? [])].map(
    (pair) => pair?.key,
  )
  // Without the PEM headers, which also reveal the keys that the cluster does not know.
  for (const key of keys) redactor.addEncoded(key?.replaceAll(/-----.+-----/g, ''))
  for (const token of [options.dashboard?.token, options.metrics?.token]) redactor.addEncoded(token)
  return redactor
}

/** Learns the secrets in a record of Connect's config topic. */
export function addConnectConfig(redactor: Redactor, value: string): void {
  try {
    const { properties = {}, key } = JSON.parse(value) as {
      readonly properties?: Readonly<Record<string, string>>
      readonly key?: string
    }
    redactor.addSettings({ ...properties, 'session.secret': key })
  } catch {
    // Connect ignores a malformed record too.
  }
}
