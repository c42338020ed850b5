import { expect, it } from 'vitest'
import { ScriptReport } from '../../../../containers/init/script-report.ts'
import { plainServer } from '../../../support/compose/plain-service.ts'

const GRANT = '--allow-principal User:a'
const ADD_USER = '--user new --add-config SCRAM-SHA-256=[password=p]'
const REMOVE_USER = '--delete-config SCRAM-SHA-256'
const AUTHORIZER = { 'authorizer.class.name': 'StandardAuthorizer' }
const BROKERS = {
  plain: {},
  scram: { 'sasl.enabled.mechanisms': 'SCRAM-SHA-256' },
  closed: AUTHORIZER,
  open: { ...AUTHORIZER, 'allow.everyone.if.no.acl.found': 'true' },
}
const EVENTS = {
  granted: (report) => report.succeed(['a'], 'acls'),
  addedUser: (report) => report.succeed(['b'], 'users'),
  topicFailed: (report) => report.fail(['c'], { text: '', change: 'topics' }),
  userFailed: (report) => report.fail(['d'], { text: '', change: 'users' }),
  skipped: (report) => (report.hasSkippedProgram = true),
  ended: (report) => (report.ending = { text: '', concernsSecurity: false }),
  endedAtSecurity: (report) => (report.ending = { text: '', concernsSecurity: true }),
} satisfies Record<string, (report: ScriptReport) => unknown>

type Events = (keyof typeof EVENTS)[]

function reportOf(events: Events): ScriptReport {
  const report = new ScriptReport()
  for (const event of events) EVENTS[event](report)
  return report
}

it.each<[string, Events, string[]]>([
  [GRANT, [], []],
  [REMOVE_USER, ['ended'], ['scram']],
  [REMOVE_USER, ['userFailed'], ['scram']],
  [REMOVE_USER, ['topicFailed'], []],
  [ADD_USER, ['ended'], []],
  ['true', ['endedAtSecurity'], ['scram', 'closed', 'open']],
])('with %s and %j, weakens the brokers %j', (text, events, weakened) => {
  const clusters = [{ users: [{ name: 'admin', password: 'initial' }] }]
  const found = Object.entries(BROKERS).filter(([, properties]) =>
    reportOf(events).weakensSecurity(text, {
      servers: [plainServer({ properties })],
      clusters,
    } as never),
  )
  expect(found.map(([name]) => name)).toEqual(weakened)
})

it.each<[Events, string]>([
  [[], 'set up nothing'],
  [['addedUser', 'topicFailed'], 'set up users, and had errors in its topics'],
  [
    ['addedUser', 'userFailed'],
    'had errors in its users; users that it did not create cannot log in',
  ],
  [['addedUser', 'skipped'], 'set up users; the changes of the skipped programs are missing'],
  [['addedUser', 'ended'], 'did not finish, so any later changes are missing; it set up users'],
])('summarizes %j', (events, summary) => {
  expect(reportOf(events).summary(ADD_USER)).toBe(`the script ${summary}`)
})

it.each<[keyof typeof BROKERS, string, Events, string[]]>([
  ['plain', GRANT, [], []],
  ['closed', '', [], []],
  ['closed', GRANT, ['granted'], ['some of its ACL commands did not run']],
])(
  'with a %s broker, the unreached text %j and %j, reports %j',
  (broker, unreached, events, problems) => {
    const report = reportOf(events)
    report.checkAclsRan(GRANT, unreached, [plainServer({ properties: BROKERS[broker] })])
    expect(report.problems()).toEqual(problems)
  },
)

it('ignores the failure of a call that has succeeded before', () => {
  const report = new ScriptReport()
  report.succeed(['a'], 'topics')
  report.fail(['a'], { text: 'it exists', change: 'topics' })
  expect(report.isComplete).toBe(true)
})

it.each([
  [10, []],
  [12, ['and 2 more']],
])('lists ten of %i problems', (count, rest) => {
  const report = new ScriptReport()
  for (let index = 0; index < count; index += 1) report.warn(String(index))
  expect(report.problems().slice(10)).toEqual(rest)
})
