// JSON Schema documents. json-schema.ts is separate, because it loads ajv.
export {
  isArray,
  isJsonMap,
  parseDocument,
  payloadText,
  printDocument,
  toDecimal,
  toDocument,
  type JsonObject,
  type JsonValue,
} from './json-document.ts'
export type { SchemaNode } from './schema-node.ts'
export { findImpliedTypes } from './schema-shape.ts'
