// Users cannot update a bundled library, so each release checks them against npm's advisories.
import * as v from 'valibot'
import { ROOT } from '../build/manifest.ts'
import type { SbomComponent } from '../build/sbom.ts'
import { readLockFile, type LockFile } from './lock-file.ts'
import { tryRun, type Result } from './programs.ts'

export type Audit =
  | { readonly outcome: 'passed' }
  | { readonly outcome: 'failed'; readonly advisories: readonly string[] }
  | { readonly outcome: 'not-run'; readonly reason: string }

const Advisory = v.object({ title: v.string(), severity: v.string(), url: v.string() })
const Vulnerability = v.object({
  /** A string names a vulnerable dependency, which has its own entry. */
  via: v.array(v.union([v.string(), Advisory])),
  /** The paths of the affected copies, as in the lock file. */
  nodes: v.array(v.string()),
})
const Report = v.pipe(
  v.string(),
  v.parseJson(),
  v.object({
    auditReportVersion: v.literal(2),
    vulnerabilities: v.record(v.string(), Vulnerability),
  }),
)

/** With `offline` or `omit` in its configuration, npm would skip packages and report no problem. */
const FLAGS = ['--no-offline', '--include=dev', '--include=optional', '--include=peer']

export async function auditComponents(shipped: readonly SbomComponent[]): Promise<Audit> {
  return judgeAudit(await tryRun(['npm', 'audit', '--json', ...FLAGS]), readLockFile(ROOT), shipped)
}

/** npm audits the whole lock file. This keeps the advisories of the copies that are shipped. */
export function judgeAudit(npm: Result, lock: LockFile, shipped: readonly SbomComponent[]): Audit {
  const report = v.safeParse(Report, npm.stdout)
  if (!report.success) {
    return {
      outcome: 'not-run',
      reason: npm.failure ?? 'npm printed a report of an unknown format',
    }
  }

  const advisories = shipped.flatMap(({ name, version }) => {
    const { via = [], nodes = [] } = report.output.vulnerabilities[name] ?? {}
    if (!nodes.some((path) => lock.packages[path]?.version === version)) return []

    return via
      .filter((cause) => typeof cause !== 'string')
      .map(({ title, severity, url }) => `${name} ${version} (${severity}): ${title}, ${url}`)
  })
  if (advisories.length === 0) return { outcome: 'passed' }
  return { outcome: 'failed', advisories: [...new Set(advisories)] }
}

/** Leaves out why an audit did not run, because the reason can name a private registry. */
export function describeAudit(audit: Audit): string {
  switch (audit.outcome) {
    case 'passed':
      return 'Audit: passed. npm has no advisory for a shipped package. It does not cover Node.'
    case 'failed':
      return ['Audit: FAILED. Update these packages:', ...audit.advisories].join('\n  ')
    case 'not-run':
      return 'Audit: NOT RUN. "npm audit" gave no report, so the shipped packages are unchecked.'
  }
}
