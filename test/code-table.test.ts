import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, expectTypeOf, test } from 'vitest'
import { ERROR_CODES, WARNING_CODES } from '../src/base/code-table.ts'
import type { KafketteErrorCode, KafketteWarningCode } from '../fixture/index.ts'
import { KafketteError } from '../src/base/errors.ts'
import { ErrorCode } from '../src/wire/error-codes.ts'
import { errorReference } from '../tools/error-reference.ts'
import { listFiles } from './support/repository-files.ts'

const ROOT = join(import.meta.dirname, '..')
/** The ways in which source code gives an error or a warning its code. */
const USES = [
  /\b(?:new (?:\w+Error|HelpRequested)|super)\(\s*'([A-Z][A-Z_]+)',/g,
  /(?<!\[)\bcode(?:: \w+)?(?::| =) (?:.* : )?'([A-Z][A-Z_]+)'/g,
  /\bnew ActiveFaults\(\s*'[^']+',\s*'(\w+)'/g,
  /'([A-Z_]+)'(?<=^export type \w+ErrorCode = .*)/gm,
]
/** These sources raise the errors that Node or SQLite would raise in their place. */
const NODE_CODES = Object.entries({
  'scenarios/sandbox/': ['ABORT_ERR', 'ERR_INVALID_ARG_TYPE', 'ERR_UNHANDLED_REJECTION'],
  'scenarios/sandbox/files/sqlite-connection.ts': [
    'SQLITE_CANTOPEN',
    'SQLITE_IOERR_READ',
    'SQLITE_IOERR_WRITE',
  ],
  'scenarios/sandbox/network/telemetry.ts': ['ECONNREFUSED'],
  'src/real/shared-port.ts': ['EADDRINUSE'],
})

const sources = listFiles('*.ts', ':!test', ':!examples').map((file) => ({
  file,
  text: readFileSync(join(ROOT, file), 'utf8'),
}))
const declared = [...Object.values(ERROR_CODES), WARNING_CODES].flatMap(Object.keys)
const uses = sources.flatMap(({ file, text }) =>
  USES.flatMap((use) => [...text.matchAll(use)].map(([, code]) => ({ file, code: code! }))),
)

test('docs/reference/errors.md is up to date (npm run generate)', () => {
  expect(readFileSync(join(ROOT, 'docs/reference/errors.md'), 'utf8')).toBe(errorReference())
})

test('every code that is used is declared in src/base/code-table.ts or by Kafka or Node', () => {
  const unknown = uses
    .filter(
      ({ file, code }) =>
        !NODE_CODES.some(([path, codes]) => file.startsWith(path) && codes.includes(code)),
    )
    .filter(({ code }) => !declared.includes(code) && !(code in ErrorCode))
  expect(unknown).toEqual([])
})

test('every declared code is used, and is declared once', () => {
  expect(declared.filter((code) => !uses.some((use) => use.code === code))).toEqual([])
  expect(declared).toEqual([...new Set(declared)])
})

test('only the generator loads the descriptions', () => {
  const load = /^(?:import|export) (?!type )[^']*'[^']*\/code-table\.ts'/m
  const loaders = sources.filter(({ text }) => load.test(text)).map(({ file }) => file)
  expect(loaders).toEqual(['tools/error-reference.ts'])
})

test('the code types are closed, but an error accepts any code', () => {
  expectTypeOf<'NO_TOPIC'>().toExtend<KafketteErrorCode>()
  expectTypeOf<'MINE'>().not.toExtend<KafketteErrorCode>()
  expectTypeOf<'KAFKETTE_LEAKS'>().toExtend<KafketteWarningCode>()
  class OwnError extends KafketteError {
    override readonly code: string = 'OWN'
  }
  expect(new KafketteError('MINE', 'text').code === 'MINE').toBe(true)
  expect(new OwnError(String(1), 'text').code).toBe('OWN')
})
