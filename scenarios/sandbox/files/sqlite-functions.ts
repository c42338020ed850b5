// Replaces SQLite's sources of time and randomness. A function that a connection defines takes
// precedence over the built-in one, also in column defaults, triggers and views.
import type {
  DatabaseSync,
  FunctionOptions,
  SQLInputValue,
  SQLOutputValue,
  StatementSync,
} from 'node:sqlite'
import type { Runtime } from '../runtime.ts'
import { loadSqlite } from './sqlite-files.ts'

/** The positions of each function's time values. */
const TIME_ARGUMENTS = {
  date: [0],
  time: [0],
  datetime: [0],
  julianday: [0],
  unixepoch: [0],
  strftime: [1],
  timediff: [0, 1],
}
const KEYWORDS = { current_date: 'date', current_time: 'time', current_timestamp: 'datetime' }

/** Indexes and generated columns accept only deterministic functions. */
const TIME_OPTIONS = { varargs: true, deterministic: true, useBigIntArguments: true }

export interface FunctionRegistry {
  function(
    name: string,
    options: FunctionOptions,
    fn: (...args: SQLOutputValue[]) => SQLInputValue,
  ): void
}

let unmodified: DatabaseSync | undefined
const statements = new Map<string, StatementSync>()

export function replaceFunctions(database: FunctionRegistry, { clock, random }: Runtime): void {
  const now = (): SQLOutputValue =>
    callBuiltIn('strftime', ['%Y-%m-%d %H:%M:%fZ', clock.wallMs() / 1000, 'unixepoch'])

  database.function('random', {}, () => random.bytes(8).readBigInt64BE())
  database.function('randomblob', {}, (size) =>
    random.bytes(Math.max(1, Math.trunc(Number(size)) || 1)),
  )

  for (const [keyword, name] of Object.entries(KEYWORDS)) {
    database.function(keyword, {}, () => callBuiltIn(name, [now()]))
  }

  for (const [name, positions] of Object.entries(TIME_ARGUMENTS)) {
    database.function(name, TIME_OPTIONS, (...args) => {
      for (const position of positions) {
        const value = position === args.length ? 'now' : args[position]
        if (typeof value !== 'string' || !/^(?:now|subsec|subsecond)$/i.test(value)) continue

        args[position] = now()
        if (/^s/i.test(value) && name !== 'timediff') args.push('subsec')
      }
      return callBuiltIn(name, args)
    })
  }
}

function callBuiltIn(name: string, args: SQLOutputValue[]): SQLOutputValue {
  const sql = `SELECT ${name}(${args.map(() => '?').join()}) AS result`
  let statement = statements.get(sql)

  if (statement === undefined) {
    unmodified ??= new (loadSqlite().DatabaseSync)(':memory:')
    statement = unmodified.prepare(sql)
    statement.setReadBigInts(true)
    statements.set(sql, statement)
  }
  return statement.get(...args)?.result ?? null
}
