// Reports converters and transforms that change a field's value because of a little-known default.
import { Decimal } from '../api/data/logical.ts'
import type { Schema } from '../api/data/schema.ts'
import { isList, isStruct, type Value } from '../api/data/value.ts'
import type { PreviewWrite } from '../api/preview.ts'
import { JsonWriter } from '../converters/json-writer.ts'
import type { Component } from './checked-connector.ts'
import type { OfflineTask } from './offline-task.ts'

const BASE64_WRITER = new JsonWriter({ hasNumericDecimals: false, replacesNull: false })
const KEEP_NULL = { 'replace.null.with.default': 'false', 'ignore.default.for.nullables': 'true' }
const KEEP_DECIMAL = { 'decimal.format': 'NUMERIC', 'json.decimal.format': 'NUMERIC' }

interface Field {
  readonly name: string
  readonly schema: Schema
  readonly value: Value
}

/** `after` is omitted for a source's converter, which writes every field. */
export function checkNulls(
  task: OfflineTask,
  stage: Component,
  before: Value,
  after?: Value,
): void {
  const remedy = findRemedy(stage, KEEP_NULL)
  if (remedy === undefined) return

  for (const { name, schema, value } of fieldsOf(before)) {
    if (value !== null || !schema.isOptional || schema.defaultValue === null) continue

    if (after !== undefined) {
      const results = fieldsOf(after).filter((field) => field.name === name)
      if (results.length === 0 || results.some((field) => field.value === null)) continue
    }

    const message = `${stage.setting}: the null in the field ${name} is replaced with the field's default. To keep it, set ${remedy}`
    task.report('doubtful', stage.setting, message)
  }
}

/** Reports decimals written as Base64. `writes` have no schema, so a reader cannot know the scale. */
export function checkDecimals(
  task: OfflineTask,
  stage: Component,
  data: Value,
  writes: readonly Pick<PreviewWrite, 'text'>[],
): void {
  const remedy = findRemedy(stage, KEEP_DECIMAL)
  if (remedy === undefined) return

  for (const { name, schema, value } of fieldsOf(data)) {
    if (!(value instanceof Decimal) || String(value.scale) !== schema.parameters?.['scale'])
      continue

    const encoded = BASE64_WRITER.value(schema, value)
    if (!writes.some(({ text }) => text.includes(encoded))) continue

    const message = `the decimal field ${name} is written as Base64 text, without its scale. To write a number, set ${remedy}`
    task.report('doubtful', stage.setting, message)
  }
}

/** Returns `name=value` for the first remedy that the plugin defines and the user has not set. */
function findRemedy(
  { plugin, prefix, settings }: Component,
  remedies: Readonly<Record<string, string>>,
): string | undefined {
  const found = Object.entries(remedies).find(
    ([name]) => plugin?.config.keys.has(name) === true && !(name in settings),
  )
  return found && prefix + found.join('=')
}

/** The fields at every depth, except those of Debezium's own metadata. */
function fieldsOf(data: Value): readonly Field[] {
  if (isList(data)) return data.flatMap(fieldsOf)
  if (!isStruct(data) || data.schema.name?.startsWith('io.debezium.') === true) return []

  return data.schema.fields.flatMap(({ name, schema }) => {
    const value = data.getWithoutDefault(name)
    return [{ name, schema, value }, ...fieldsOf(value)]
  })
}
