// The name, version, doc and parameters that Confluent's AvroData derives from an Avro type.
import {
  DataError,
  DATE_NAME,
  DECIMAL_NAME,
  TIME_NAME,
  TIMESTAMP_NAME,
} from '../../../connect/api/index.ts'
import {
  isNamed,
  printJson,
  type AvroType,
  type EnumType,
  type AvroAttributes,
  type RecordType,
} from '../../../platform/registry/formats/avro/index.ts'
import { isJsonObject } from '../../../src/base/exact-json.ts'
import type { AvroSettings } from './avro-settings.ts'
import { DEFAULT_NAME, DEFAULT_PRECISION, logicalNameOf, PARAMETERS } from './conventions.ts'

type Parameter = readonly [key: string, value: string | null]

export interface Attributes {
  readonly name: string | null
  readonly version: number | null
  readonly doc: string | null
  readonly parameters: ReadonlyMap<string, string>
}

const LOGICAL_SCHEMAS = new Map([
  ['bytes decimal', DECIMAL_NAME],
  ['fixed decimal', DECIMAL_NAME],
  ['int date', DATE_NAME],
  ['int time-millis', TIME_NAME],
  ['long timestamp-millis', TIMESTAMP_NAME],
])

/** Throws `DataError` for a malformed `connect.*` property. */
export function attributesOf(type: AvroType, settings: AvroSettings): Attributes {
  const { properties } = type
  const hasMetadata = settings['connect.meta.data']
  const discards = settings['discard.type.doc.default']
  const logicalName = LOGICAL_SCHEMAS.get(`${type.type} ${logicalNameOf(type)}`)
  const name =
    logicalName ??
    textProperty(properties, 'connect.name') ??
    (isNamed(type) ? type.fullName : null)
  const typeDoc = isNamed(type) ? type.doc : null
  const connectDoc = hasMetadata || discards ? textProperty(properties, 'connect.doc') : null
  const parameters: Parameter[] = [
    ...(logicalName === DECIMAL_NAME ? decimalParameters(properties) : []),
    [PARAMETERS.fixedSize, type.type === 'fixed' ? String(type.size) : null],
    ...(type.type === 'record' && hasMetadata && !discards ? docParameters(type) : []),
    ...(type.type === 'enum' ? enumParameters(type, settings) : []),
    [PARAMETERS.legacyRecordDoc, hasMetadata && discards ? typeDoc : null],
    ...(hasMetadata ? declaredParameters(properties) : []),
    ...[...properties]
      .filter(([key]) => key.startsWith('avro'))
      .map(([key, json]): Parameter => [key, typeof json === 'string' ? json : printJson(json)]),
  ]
  return {
    name: name?.startsWith(DEFAULT_NAME) === true ? null : name,
    version: logicalName === undefined ? integerProperty(properties, 'connect.version') : 1,
    doc: (discards ? typeDoc : null) ?? connectDoc,
    parameters: new Map(parameters.filter((each): each is [string, string] => each[1] !== null)),
  }
}

/** The `connect.parameters` of a type or field. */
export function declaredParameters(
  properties: AvroAttributes,
): readonly (readonly [string, string])[] {
  const json = properties.get('connect.parameters') ?? {}
  if (isJsonObject(json) && Object.values(json).every((value) => typeof value === 'string')) {
    return Object.entries(json) as [string, string][]
  }
  throw new DataError('The property connect.parameters must be an object of strings')
}

function decimalParameters(properties: AvroAttributes): readonly Parameter[] {
  const precision = integerProperty(properties, 'precision') ?? DEFAULT_PRECISION
  return [
    ['scale', String(integerProperty(properties, 'scale') ?? 0)],
    [PARAMETERS.precision, precision === DEFAULT_PRECISION ? null : String(precision)],
  ]
}

function docParameters({ doc, fields }: RecordType): readonly Parameter[] {
  const documented = [...fields.values()].filter((field) => field.doc !== null)
  return [
    [PARAMETERS.recordDoc, doc],
    ...documented.map((field): Parameter => [PARAMETERS.fieldDoc + field.name, field.doc]),
  ]
}

function enumParameters(type: EnumType, settings: AvroSettings): readonly Parameter[] {
  const isGeneralized = settings['generalized.sum.type.support']
  const key = isGeneralized ? PARAMETERS.generalizedEnum : PARAMETERS.enum
  const metadata: readonly Parameter[] = settings['discard.type.doc.default']
    ? [[PARAMETERS.legacyEnumDoc, type.doc]]
    : [
        [PARAMETERS.enumDoc + type.name, type.doc],
        [PARAMETERS.enumDefault + type.name, type.defaultSymbol],
      ]
  return [
    ...(settings['connect.meta.data'] ? metadata : []),
    [key, type.fullName],
    ...type.symbols.map((symbol, index): Parameter => [
      `${key}.${symbol}`,
      isGeneralized ? String(index) : symbol,
    ]),
  ]
}

function textProperty(properties: AvroAttributes, key: string): string | null {
  const json = properties.get(key) ?? null
  if (json === null || typeof json === 'string') return json
  throw new DataError(`The property ${key} must be a string, found ${printJson(json)}`)
}

function integerProperty(properties: AvroAttributes, key: string): number | null {
  const json = properties.get(key) ?? null
  if (json === null || typeof json === 'number') return json
  throw new DataError(`The property ${key} must be an integer, found ${printJson(json)}`)
}
