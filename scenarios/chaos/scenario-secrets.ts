import { Redactor } from '../../src/base/redaction.ts'
import type { RunReport } from './report.ts'
import type { Scenario } from './scenario.ts'
import {
  commandOf,
  connectorsOf,
  deliveriesOf,
  expectationsOf,
  inputOf,
} from './scenario-fields.ts'

type Findings = Pick<RunReport, 'error' | 'violation' | 'checks' | 'stall'>

/** Returns a redactor for the secrets that the application is given, and may therefore print. */
export function createRedactor(scenario: Scenario): Redactor {
  const { cluster = {}, clusters = {}, links = [] } = scenario
  const app = commandOf(scenario)
  const redactor = new Redactor()
  const all = [cluster, ...Object.values(clusters)]
  for (const { security } of all) redactor.addUsers(security?.users)
  redactor.addCommand(app?.command ?? [])
  const sinks = expectationsOf(scenario).flatMap((each) => ('sink' in each ? each.sink : []))
  for (const hook of [scenario.setup, scenario.workload, ...sinks]) {
    if (typeof hook !== 'object' || 'list' in hook) continue
    if ('command' in hook)
      redactor.addCommand([hook.command].flat().flatMap((text) => text.split(' ')))
    for (const part of [hook, 'env' in hook && hook.env, 'headers' in hook && hook.headers]) {
      if (typeof part === 'object') redactor.addSettings(part as Record<string, string>)
    }
  }
  for (const settings of [
    process.env,
    app?.env,
    scenario.dependencies,
    ...all.flatMap(({ properties, connect }) => [properties, connect?.properties]),
    ...links.map(({ properties }) => properties),
    ...connectorsOf(scenario),
  ]) {
    redactor.addSettings(settings ?? {})
  }

  const outputs = deliveriesOf(scenario).flatMap(({ output }) => output)
  redactor.addTopics([inputOf(scenario)?.topic ?? [], outputs].flat())
  return redactor
}

/** Changes only free text, because a password such as "lost" must not change a violation's kind. */
export function redactFindings(
  redactor: Redactor,
  { error, violation, checks, stall }: Findings,
): Findings {
  return {
    error: error === null ? null : redactor.redact(error),
    violation: violation && {
      ...violation,
      summary: redactor.redact(violation.summary),
      timeline: redactor.redactAll(violation.timeline),
      ...(violation.lostWrites && { lostWrites: redactor.redactAll(violation.lostWrites) }),
    },
    ...(stall !== undefined && { stall: redactor.redactAll(stall) }),
    checks: checks.map((check) => ({ ...check, detail: redactor.redact(check.detail) })),
  }
}
