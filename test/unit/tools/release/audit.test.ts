import { expect, it } from 'vitest'
import { toComponent } from '../../../../tools/build/sbom.ts'
import { describeAudit, judgeAudit } from '../../../../tools/release/audit.ts'

const LOCK = {
  packages: {
    'node_modules/library': { version: '2.0.0' },
    'node_modules/tool': { version: '1.0.0' },
    'node_modules/tool/node_modules/library': { version: '1.0.0' },
  },
}
const LIBRARY = toComponent({ name: 'library', version: '2.0.0' })
const via = [{ title: 'Overflow', severity: 'high', url: 'https://example.com/1' }]

/** Each target lists the library, and npm exits with 1 if it finds any advisory. */
const judge = (stdout: string) =>
  judgeAudit({ failure: 'exit 1', stdout }, LOCK, [LIBRARY, LIBRARY])
const report = (vulnerabilities: object) =>
  JSON.stringify({ auditReportVersion: 2, vulnerabilities })

it('fails for an advisory of a shipped package', () => {
  expect(judge(report({ library: { via, nodes: ['node_modules/library'] } }))).toEqual({
    outcome: 'failed',
    advisories: ['library 2.0.0 (high): Overflow, https://example.com/1'],
  })
})

it("ignores a development tool, and the tool's own version of a shipped package", () => {
  const tool = { via: [...via, 'library'], nodes: ['node_modules/tool'] }
  const library = { via, nodes: ['node_modules/tool/node_modules/library'] }
  expect(judge(report({ tool, library }))).toEqual({ outcome: 'passed' })
})

it.each(['', '{"statusCode":405}', '{"auditReportVersion":3,"vulnerabilities":{}}'])(
  'does not pass if npm prints %j',
  (stdout) => {
    expect(judge(stdout)).toEqual({ outcome: 'not-run', reason: 'exit 1' })
    expect(describeAudit(judge(stdout))).toContain('NOT RUN')
  },
)
