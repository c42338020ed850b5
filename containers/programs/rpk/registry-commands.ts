import type { RegisteredSchema } from '../../../platform/registry/client/index.ts'
import { basicAuthorization, parseUrl, transfer } from '../http/transfer.ts'
import { requireFile } from '../files.ts'
import { ProgramExit, unsupported } from '../outcome.ts'
import { table, type RpkCall, type RpkCommand } from './rpk-call.ts'

/** By `--type` or file extension. */
const SCHEMA_TYPES: ReadonlyMap<string, string> = new Map([
  ['avro', 'AVRO'],
  ['avsc', 'AVRO'],
  ['proto', 'PROTOBUF'],
  ['protobuf', 'PROTOBUF'],
  ['json', 'JSON'],
])

export const REGISTRY_COMMANDS: Readonly<Record<string, RpkCommand>> = {
  'registry schema create': {
    options: 'schema= type= references= format=',
    minArguments: 1,
    change: 'schemas',
    run: createSchema,
  },
  'registry schema list': { options: 'format=', run: listSchemas },
  'registry subject list': {
    run: async (rpk) => rpk.print((await request<string[]>(rpk, 'GET', '/subjects')).join('\n')),
  },
  'registry compatibility-level set': {
    options: 'level= global',
    change: 'schemas',
    run: setLevel,
  },
}

async function request<Result>(
  rpk: RpkCall,
  method: string,
  path: string,
  value?: unknown,
): Promise<Result> {
  const [host = ''] = rpk.hosts('registry.hosts', 8081)
  const url = parseUrl(host.replace(/\/$/, '') + path)
  if (url === null) throw rpk.flags.usageError('invalid registry.hosts')

  const body = value === undefined ? undefined : Buffer.from(JSON.stringify(value))
  const credentials = `${rpk.setting('user') ?? ''}:${rpk.setting('pass') ?? ''}`
  const headers = { ...basicAuthorization(url, credentials), 'content-type': 'application/json' }

  const result = await transfer(rpk.call, { url, method, headers, body }, rpk.outcome)
  if ('problem' in result) throw new ProgramExit(1, `Error: ${url.host}: ${result.message}`)
  if (result.status !== 200) throw new ProgramExit(1, `Error: ${result.body.toString()}`)
  return JSON.parse(result.body.toString()) as Result
}

async function createSchema(rpk: RpkCall): Promise<void> {
  const { call, flags } = rpk
  const file = flags.value('schema') ?? ''
  const schemaType = SCHEMA_TYPES.get(
    flags.value('type')?.toLowerCase() ?? file.replace(/.*\./, ''),
  )
  if (schemaType === undefined)
    throw flags.usageError('expected --schema with a known extension, or --type')

  const references = flags.list('references').map((text) => {
    const [, name, subject, version] = /^(.+):(.+):(\d+)$/.exec(text) ?? []
    if (version === undefined) throw unsupported('--references other than name:subject:version')
    return { name, subject, version: Number(version) }
  })
  const schema = { schema: requireFile(call, file).toString(), schemaType, references }

  const path = `/subjects/${encodeURIComponent(flags.positionals[0] ?? '')}`
  await request(rpk, 'POST', `${path}/versions`, schema)
  const summary = summaryOf(await request(rpk, 'POST', path, schema))
  rpk.printAs(summary, schemaTable([summary]))
}

async function listSchemas(rpk: RpkCall): Promise<void> {
  const subjects = rpk.flags.positionals
  const summaries = (await request<RegisteredSchema[]>(rpk, 'GET', '/schemas'))
    .filter(({ subject }) => subjects.length === 0 || subjects.includes(subject))
    .map(summaryOf)
  rpk.printAs(summaries, schemaTable(summaries))
}

async function setLevel(rpk: RpkCall): Promise<void> {
  const { flags } = rpk
  const compatibility = flags.value('level')?.toUpperCase()
  if (compatibility === undefined) throw flags.usageError('--level is required')

  const subjects =
    flags.has('global') || flags.positionals.length === 0
      ? ['', ...flags.positionals]
      : flags.positionals
  for (const subject of subjects) {
    await request(rpk, 'PUT', `/config${subject && `/${encodeURIComponent(subject)}`}`, {
      compatibility,
    })
  }
  rpk.print(
    table([
      ['SUBJECT', 'LEVEL', 'ERROR'],
      ...subjects.map((subject) => [subject || '{GLOBAL}', compatibility]),
    ]),
  )
}

function summaryOf({
  subject,
  version,
  id,
  schemaType = 'AVRO',
}: RegisteredSchema): Record<string, string | number> {
  return { subject, version, id, type: schemaType }
}

function schemaTable(summaries: readonly Record<string, string | number>[]): string {
  return table([
    ['SUBJECT', 'VERSION', 'ID', 'TYPE'],
    ...summaries.map((each) => Object.values(each)),
  ])
}
