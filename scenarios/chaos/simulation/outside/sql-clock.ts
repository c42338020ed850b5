// Finds the SQL statements whose result depends on the server's clock, which stays real.
import { stripLiterals } from './messages.ts'

const CLOCK =
  /'now'|\b(?:now|sysdate|curtime|(?:unix|clock|statement|transaction)_timestamp)\s*\(\d?\)|\b(?:(?:current_|utc_|local)time(?:stamp)?)\b(?:\(\d?\))?/g
/** Splits a statement into clauses, each of which starts with its keyword. */
const CLAUSE = /;|(?=\b(?:select|from|where|having|when|then|else|set|values|returning|order)\b)/
const CONDITION = /^(?:where|having|when)\b.*@now/s
/** A comparison, or a deadline or an age that the service may compare with its own clock. */
const CALCULATION =
  /(?:[<+-]|(?<![-=])>)=?[\s(]*@now|@now(?:::\w+|[\s)])*[<>+-]|\b(?:age|date_?(?:add|sub|diff)|timestamp(?:add|diff))\s*\([^)]*@now/

/** A statement that only stores the time does not count, until another compares the column it updated. */
export class SqlClock {
  readonly #stamped = new Set<string>()

  isUsedBy(sql: string): boolean {
    const unquoted = sql.toLowerCase().replaceAll(/["`](\w+)["`]/g, '$1')
    const code = stripLiterals(unquoted.replaceAll(CLOCK, '@now')).replaceAll('from @now', '@now')
    for (const [, column = ''] of code.matchAll(/\b(\w+)\s*=\s*@now/g)) this.#stamped.add(column)

    const compared = [...code.matchAll(/\b(\w+)\s*(?:<(?!>)|>|\sbetween\b)/g)]
    if (compared.some(([, column = '']) => this.#stamped.has(column))) return true
    return CALCULATION.test(code) || code.split(CLAUSE).some((part) => CONDITION.test(part))
  }
}
