// The logical types that `sql.complex.types.enable` adds.
import {
  BYTES_SCHEMA,
  DataError,
  Decimal,
  decimalSchema,
  INT32_SCHEMA,
  logicalTypeOf,
  Schema,
  Struct,
  structSchema,
  type Value,
} from '../../connect/api/index.ts'
import { present } from '../../src/base/assert.ts'

const PACKAGE = 'io.confluent.connect.jdbc.data'

export const JSON_SCHEMA = new Schema('STRING', { name: `${PACKAGE}.Json`, version: 1 })

/** Only the elements of an array have this type. */
export const VARIABLE_DECIMAL_SCHEMA = structSchema(
  { scale: INT32_SCHEMA, value: BYTES_SCHEMA },
  {
    name: `${PACKAGE}.VariableScaleDecimal`,
    version: 1,
    doc: 'Variable scaled decimal',
    optional: true,
  },
)

const UNSCALED = decimalSchema(0)
const DECIMAL = present(logicalTypeOf(UNSCALED), 'the Decimal type')

export function toVariableDecimal({ unscaled, scale }: Decimal): Struct {
  const value = DECIMAL.toBase(UNSCALED, new Decimal(unscaled, 0))
  return new Struct(VARIABLE_DECIMAL_SCHEMA, { scale, value })
}

/** Also reads Debezium's type of the same name. Throws `DataError`. */
export function fromVariableDecimal(value: Value): Decimal {
  if (!(value instanceof Struct)) throw new DataError('A VariableScaleDecimal must be a struct')
  const { unscaled } = DECIMAL.fromBase(UNSCALED, value.get('value')) as Decimal
  return new Decimal(unscaled, Number(value.get('scale')))
}
