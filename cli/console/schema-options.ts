// Decides whether a console tool uses the schema registry, without loading any registry code.
import type { SchemaType } from '../../platform/registry/formats/schema-format.ts'
import type { Properties } from '../../src/client/index.ts'

const PACKAGE = 'io.confluent.kafka.formatter.'
const CLASS_PREFIXES = [
  ['AVRO', 'Avro'],
  ['JSON', 'json.JsonSchema'],
  ['PROTOBUF', 'protobuf.Protobuf'],
] as const
const ENABLING_PROPERTY = /^(?:schema\.registry\.url$|(?:key|value)\.schema(?:$|\.))/

export interface SchemaOptions {
  /** The format of Confluent's class, or null if a property enabled schemas for the default class. */
  readonly type: SchemaType | null
  /** The properties of the reader or formatter. */
  readonly properties: Properties
}

/** Returns null if neither the class nor its properties select the schema registry. */
export function schemaOptionsOf(
  role: 'Reader' | 'Formatter',
  { className, defaultClass }: { readonly className: string; readonly defaultClass: string },
  properties: Properties,
): SchemaOptions | null {
  if (className === defaultClass) {
    const isEnabled = Object.keys(properties).some((name) => ENABLING_PROPERTY.test(name))
    return isEnabled ? { type: null, properties } : null
  }
  const found = CLASS_PREFIXES.find(([, name]) => className === `${PACKAGE}${name}Message${role}`)
  return found === undefined ? null : { type: found[0], properties }
}

/** Lists Confluent's classes for the help text. */
export function schemaClassesHelp(role: 'Reader' | 'Formatter'): string {
  return CLASS_PREFIXES.map(([, name]) => `\n ${PACKAGE}${name}Message${role}`).join('')
}
