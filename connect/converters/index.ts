// The conversions to and from JSON that the bundled plugins reuse.
export { checkLimits, decodeUtf8, parseData } from './json-text.ts'
export { jsonToData, jsonToValue, UNDECLARED_FIELD } from './json-value-reader.ts'
export { JsonOutput, quoted } from './json-output.ts'
export { JsonWriter } from './json-writer.ts'
