import { Redactor } from '../../src/base/redaction.ts'
import type { RunReport, StallReport } from './report.ts'
import type { Scenario } from './scenario.ts'
import { commandOf, connectorsOf, expectationsOf } from './scenario-fields.ts'

type Findings = Pick<RunReport, 'error' | 'violation' | 'checks' | 'stall'>

/** Knows the secrets that the application is given, and may therefore print. */
export function createRedactor(scenario: Scenario): Redactor {
  const { cluster = {}, clusters = {}, links = [] } = scenario
  const app = commandOf(scenario)
  const redactor = new Redactor()
  const all = [cluster, ...Object.values(clusters)]
  for (const { security } of all) redactor.addSettings(security?.users ?? {}, () => true)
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
      timeline: violation.timeline.map((entry) => ({
        ...entry,
        text: redactor.redact(entry.text),
      })),
    },
    ...(stall !== undefined && { stall: redactStall(redactor, stall) }),
    checks: checks.map((check) => ({ ...check, detail: redactor.redact(check.detail) })),
  }
}

function redactStall(redactor: Redactor, { partitions, lastCrash }: StallReport): StallReport {
  const redact = (text: string): string => redactor.redact(text)

  return {
    partitions: partitions.map((each) => ({
      ...each,
      group: each.group && redact(each.group),
      owner: each.owner && {
        memberId: redact(each.owner.memberId),
        clientId: redact(each.owner.clientId),
      },
    })),
    lastCrash: lastCrash && {
      ...lastCrash,
      message: redact(lastCrash.message),
      output: redact(lastCrash.output),
    },
  }
}
