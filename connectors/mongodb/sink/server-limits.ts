// The writes that MongoDB rejects regardless of what a collection contains. Only a preview needs them.
import { DataError } from '../../../connect/api/index.ts'
import { isDocument, type BsonDocument, type BsonValue } from '../../databases/bson/bson-values.ts'
import { BSON_TYPE, RawValue } from '../../databases/bson/raw-bson.ts'
import { isOperator } from './write-models.ts'
import type { PlannedWrite } from './write-planner.ts'

const MAX_DATABASE_BYTES = 63
const MAX_NAMESPACE_BYTES = 255
/** The names that wrap a value in Extended JSON. None is a query operator. */
const WRAPPER = /^\$(?:oid|date|binary|uuid|timestamp|number(?:Int|Long|Double|Decimal))$/
const PARSE_JSON = 'Extended JSON is parsed only in a string, so use StringConverter'

/** `timeField` is empty unless the collection is a time series. Throws `DataError`. */
export function checkServerLimits(write: PlannedWrite, timeField: string): void {
  const { model } = write
  checkNamespace(write)

  if (model.kind !== 'insert') checkFilter(model.filter)
  if (model.kind === 'delete') return
  if (model.kind === 'update') checkUpdate(model.document)

  if (timeField === '') {
    checkId(model.document.get('_id'))
    if (model.kind !== 'insert' && model.upsert) checkId(model.filter.get('_id'))
  } else if (model.kind !== 'insert') {
    throw rejection(
      `${model.kind}One in a time series collection. Use the default writemodel.strategy and no change.data.capture.handler`,
    )
  } else if (!hasType(model.document.get(timeField), BSON_TYPE.dateTime)) {
    throw rejection(
      `a measurement without a date in the field ${timeField}. timeseries.timefield.auto.convert=true converts a number, or a string that matches timeseries.timefield.auto.convert.date.format`,
    )
  }
}

function checkNamespace({ database, collection }: PlannedWrite): void {
  const namespace = `${database}.${collection}`
  if (Buffer.byteLength(database) > MAX_DATABASE_BYTES)
    throw rejection(`the database name ${database}, which exceeds ${MAX_DATABASE_BYTES} bytes`)
  if (Buffer.byteLength(namespace) > MAX_NAMESPACE_BYTES)
    throw rejection(`the namespace ${namespace}, which exceeds ${MAX_NAMESPACE_BYTES} bytes`)
  if (namespace.includes('$'))
    throw rejection(`the namespace ${namespace}, which contains $. The sink expands no variables`)
  if (/^(?:system)?\./.test(collection))
    throw rejection(`the collection name ${collection}, which starts with "system." or a dot`)
}

function checkFilter(filter: BsonDocument): void {
  for (const [name, value] of filter) {
    const [first = ''] = isDocument(value) ? value.keys() : []
    const wrapper = [name, first].find((each) => WRAPPER.test(each))
    if (wrapper !== undefined)
      throw rejection(`the unknown operator ${wrapper} in the filter on ${name}. ${PARSE_JSON}`)
  }
}

function checkId(id: BsonValue | undefined): void {
  if (Array.isArray(id) || hasType(id, BSON_TYPE.regex))
    throw rejection('an _id that is an array or a regular expression')

  const operator = nestedNamesOf(id).find(isOperator)
  if (operator !== undefined) throw rejection(`the field name ${operator} in _id. ${PARSE_JSON}`)
}

function checkUpdate(operators: BsonDocument): void {
  const paths = [...operators.values()].filter(isDocument).flatMap((fields) => [...fields.keys()])
  for (const [index, path] of paths.entries()) {
    if (path.split('.').includes('')) throw rejection(`the field name "${path}" in an update`)
    if (paths.some((other, at) => at !== index && `${other}.`.startsWith(`${path}.`)))
      throw rejection(`an update that changes the field ${path} twice`)
  }
}

function nestedNamesOf(value: BsonValue | undefined): string[] {
  if (Array.isArray(value)) return value.flatMap(nestedNamesOf)
  return isDocument(value) ? [...value.keys(), ...nestedNamesOf([...value.values()])] : []
}

function hasType(value: BsonValue | undefined, type: number): boolean {
  return value instanceof RawValue && value.type === type
}

function rejection(subject: string): DataError {
  return new DataError(`MongoDB rejects ${subject}`)
}
