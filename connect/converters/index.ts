// The conversions to and from JSON that the bundled plugins reuse.
export { checkLimits, decodeUtf8, parseData } from './json-text.ts'
export { jsonToData, jsonToValue, UNDECLARED_FIELD } from './json-value-reader.ts'
export { JsonWriter, quoted } from './json-writer.ts'
