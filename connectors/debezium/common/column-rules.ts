import { createHash, getHashes } from 'node:crypto'
import { toProblem } from '../../../src/base/config-def.ts'
import {
  followsJava,
  type PluginContext,
  type Properties,
  type SettingProblem,
} from '../../../connect/api/index.ts'
import { serializeString } from './java-string.ts'
import { matchesAny, patternListProblem, type NameFilter } from './name-filters.ts'
import { DEBEZIUM } from './java-validation.ts'
import type { ColumnType } from './semantic-types.ts'

/** The attributes of a column that the rules read. */
export interface ColumnDescription {
  readonly name: string
  /** The database's name of the type, without length or scale. */
  readonly typeName: string
  readonly length: number | null
  readonly scale: number | null
  /** Null unless `include.schema.comments` is set. */
  readonly comment: string | null
}

type Rewrite = <Raw>(type: ColumnType<Raw>, column: ColumnDescription) => ColumnType<Raw>

interface Rule {
  readonly matches: NameFilter
  readonly subject: 'name' | 'typeName'
  readonly isMask: boolean
  readonly rewrite: Rewrite
}

const MAX_MASK_LENGTH = 1_000_000
const TRUNCATE = /^column\.truncate\.to\.(\d{1,9})\.chars$/
const MASK = /^column\.mask\.with\.(\d{1,9})\.chars$/
const HASH = /^column\.mask\.hash\.(v2\.)?([^.]+)\.with\.salt\.(.+)$/
/** Java's object stream header. Hash version 1 digests the serialized form of a string. */
const STREAM_HEADER = Buffer.from([0xac, 0xed, 0, 5])

export const COLUMN_RULE_FAMILIES = ['column.truncate.to.* column.mask.with.* column.mask.hash.*']

/**
 * Truncates, masks or annotates columns. Debezium applies only the first matching rule. Unless
 * in strict mode, a matching mask or hash applies before it, so that no other rule can expose the value.
 */
export class ColumnRules {
  readonly #rules: Rule[] = []
  readonly #context: PluginContext

  constructor(properties: Properties, context: PluginContext) {
    this.#context = context
    const add = (pattern: RegExp, create: (match: RegExpExecArray) => Rewrite): void => {
      for (const [name, list] of Object.entries(properties)) {
        const match = pattern.exec(name)
        if (match === null) continue
        const subject = name.startsWith('datatype.') ? 'typeName' : 'name'
        const isMask = name.startsWith('column.mask.')
        this.#rules.push({ matches: matchesAny(list), subject, isMask, rewrite: create(match) })
      }
    }
    add(TRUNCATE, ([, length]) => truncate(Number(length)))
    add(MASK, ([, length]) => mask('*'.repeat(Number(length))))
    add(/^(?:column|datatype)\.propagate\.source\.type$/, () => propagateType)
    add(HASH, ([, v2, algorithm = '', salt = '']) => hash(algorithm, salt, v2 !== undefined))
  }

  apply<Raw>(tableId: string, column: ColumnDescription, type: ColumnType<Raw>): ColumnType<Raw> {
    const matching = this.#rules.filter(({ matches, subject }) =>
      matches(`${tableId}.${column[subject]}`),
    )
    const [first] = matching
    if (first === undefined) return type
    const hiding = matching.find(({ isMask }) => isMask)
    if (hiding === undefined || hiding === first) return first.rewrite(type, column)
    const message = `Column ${tableId}.${column.name} is masked here. ${DEBEZIUM} does not mask it, because it applies only the truncate or propagate rule that also matches.`
    const isExposed = followsJava(this.#context, message)
    return first.rewrite(isExposed ? type : hiding.rewrite(type, column), column)
  }
}

/** A setting that truncates, masks or hashes columns. */
interface RuleSetting {
  readonly name: string
  /** The setting's name without its salt, for messages. */
  readonly setting: string
  readonly list: string
  readonly isMask: boolean
}

export function columnRulesOf(properties: Properties): readonly RuleSetting[] {
  return Object.entries(properties)
    .filter(([name]) => /^column\.(?:truncate|mask)\./.test(name))
    .map(([name, list]) => ({
      name,
      setting: name.replace(/(?<=\.salt\.).*/, '[hidden]'),
      list,
      isMask: name.startsWith('column.mask.'),
    }))
}

/** A malformed rule must not be ignored, because it would publish the values that it should hide. */
export function columnRuleProblems(properties: Properties): readonly SettingProblem[] {
  return columnRulesOf(properties).flatMap(({ name, setting, list }) => {
    const problem = toProblem(ruleNameProblem(name) ?? patternListProblem(list))
    if (problem === null) return []
    return [{ name, kind: problem.kind, message: `${setting} is invalid. ${problem.message}` }]
  })
}

function ruleNameProblem(name: string): string | null {
  const algorithm = HASH.exec(name)?.[2]
  if (algorithm !== undefined) {
    return getHashes().includes(digestName(algorithm)) ? null : `Unknown hash ${algorithm}.`
  }
  if (TRUNCATE.test(name) || Number(MASK.exec(name)?.[1]) <= MAX_MASK_LENGTH) return null
  return `Expected column.truncate.to.N.chars, column.mask.with.N.chars (N up to ${MAX_MASK_LENGTH}) or column.mask.hash.ALGORITHM.with.salt.SALT.`
}

function digestName(javaName: string): string {
  return javaName.toLowerCase().replace(/^sha-/, 'sha').replace('/', '-')
}

function annotate<Raw>(type: ColumnType<Raw>, more: Record<string, string>): ColumnType<Raw> {
  const parameters = { ...type.schema.parameters, ...more }
  return { ...type, schema: type.schema.with({ parameters }) }
}

function truncate(maxLength: number): Rewrite {
  return (type, { length }) => {
    if (length !== null && length <= maxLength) return type
    return {
      ...annotate(type, { truncateLength: String(maxLength) }),
      rewrite: (original) => {
        const value = type.rewrite === undefined ? original : type.rewrite(original)
        if (typeof value === 'string') return value.slice(0, maxLength)
        return Buffer.isBuffer(value) ? value.subarray(0, maxLength) : value
      },
    }
  }
}

function mask(text: string): Rewrite {
  return (type) => ({
    ...annotate(type, { masked: 'true' }),
    rewrite: type.schema.type === 'STRING' ? () => text : undefined,
  })
}

function hash(algorithm: string, salt: string, isV2: boolean): Rewrite {
  return (type, { length }) => ({
    ...annotate(type, { masked: 'true' }),
    rewrite: (value) => {
      if (typeof value !== 'string') return value
      const digest = createHash(digestName(algorithm)).update(salt)
      const input = isV2 ? value : Buffer.concat([STREAM_HEADER, serializeString(value)])
      const hex = digest.update(input).digest('hex')
      return length === null || length <= 0 ? hex : hex.slice(0, length)
    },
  })
}

function propagateType<Raw>(type: ColumnType<Raw>, column: ColumnDescription): ColumnType<Raw> {
  const { typeName, length, scale, comment, name } = column
  const entries = Object.entries({ type: typeName.toUpperCase(), length, scale, comment, name })
    .filter(([, value]) => value !== null && value !== '')
    .map(([key, value]) => [`__debezium.source.column.${key}`, String(value)] as const)
  return annotate(type, Object.fromEntries(entries))
}
