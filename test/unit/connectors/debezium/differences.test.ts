// Differences that the comparison with Java Debezium leaves out, because each would end its task.
import { describe, expect, it } from 'vitest'
import type { Properties, SourceTaskContext } from '../../../../connect/api/plugin-types.ts'
import { checkGuardrail } from '../../../../connectors/debezium/common/guardrail.ts'
import { CaptureScope } from '../../../../connectors/debezium/postgres/capture-scope.ts'
import type { PostgresColumn } from '../../../../connectors/debezium/postgres/catalog.ts'
import {
  ColumnTypes,
  type PostgresType,
} from '../../../../connectors/debezium/postgres/column-types.ts'

const SETTINGS = {
  'topic.prefix': 'shop',
  'database.hostname': 'localhost',
  'database.user': 'app',
  'database.dbname': 'shop',
  'plugin.name': 'pgoutput',
}

function typeNamed(name: string): PostgresType {
  const element = name.endsWith('[]') ? typeNamed(name.slice(0, -2)) : null
  return { name, modifier: -1, labels: null, element, delimiter: ',' }
}

/** Compiles a table whose first column is `id`, its primary key. `columns` are names and types. */
function compile(
  context: SourceTaskContext,
  settings: Properties,
  columns: Record<string, string> = {},
  attributes: Partial<PostgresColumn> = {},
) {
  const scope = CaptureScope.forTask({ ...SETTINGS, ...settings }, context)
  const types = new ColumnTypes(scope.values, 2, context)
  const all = Object.entries({ id: 'int4', ...columns }).map(([name, typeName]) => ({
    name,
    typeName,
    type: types.of(typeNamed(typeName), name),
    length: null,
    scale: null,
    comment: null,
    labels: null,
    isOptional: true,
    defaultValue: null,
    ...(name !== 'id' && attributes),
  }))
  return scope.compile({ namespace: 'public', name: 't', columns: all, primaryKey: ['id'] })
}

function contextOf(strict: boolean) {
  const warnings: string[] = []
  const context = { strict, warn: (message: string) => void warnings.push(message) }
  return { context: context as SourceTaskContext, warnings }
}

const EXCLUDED_KEY = { 'message.key.columns': 'public.t:k', 'column.exclude.list': 'public.t.k' }
const GUARDRAIL = { 'guardrail.collections.max': '1', 'guardrail.collections.limit.action': 'FAIL' }
const CASES: Record<string, (context: SourceTaskContext) => unknown> = {
  decoderbufs: (context) => compile(context, { 'plugin.name': 'decoderbufs' }),
  connector_and_driver: (context) => compile(context, { 'lsn.flush.mode': 'connector_and_driver' }),
  'differ only in case': (context) => compile(context, {}, { a: 'int4', A: 'int4' }),
  'no included column follows it': (context) =>
    compile(context, EXCLUDED_KEY, { k: 'text' }).keyOf(['1', 'a'], true),
  'address of a Java object': (context) =>
    compile(context, {}, { grid: 'text[]' }).valueOf(['1', '{{a},{b}}']),
  'guardrail.collections.max': (context) => checkGuardrail(GUARDRAIL, context, () => 2),
}

describe.each(Object.entries(CASES))('the difference "%s"', (text, run) => {
  it('fails in strict mode', async () => {
    await expect(async () => await run(contextOf(true).context)).rejects.toThrow(text)
  })

  it('otherwise warns once', async () => {
    const { context, warnings } = contextOf(false)
    for (const _ of [1, 2]) await run(context)
    expect(warnings.filter((warning) => warning.includes(text))).toEqual([
      expect.stringContaining('Debezium 3.7.1'),
    ])
  })
})

it('writes the default for an inconvertible value of a required column only in strict mode', () => {
  const attributes = { isOptional: false, defaultValue: 5 }
  const read = (strict: boolean) =>
    compile(contextOf(strict).context, {}, { span: 'interval' }, attributes)
      .valueOf(['1', 'infinity'])
      .get('span')
  expect(read(true)).toBe(5)
  expect(() => read(false)).toThrow('Cannot convert a value of column public.t.span')
})
