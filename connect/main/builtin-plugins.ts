import type { Plugin } from '../api/plugin-types.ts'
import { configProviderPlugins } from './config-providers.ts'
import { httpSinkPlugin } from '../built-in/http-sink.ts'
import { mockSinkPlugin, mockSourcePlugin } from '../built-in/mock-connectors.ts'
import { schemaSourcePlugin } from '../built-in/schema-source.ts'
import { printLine, verifiableSink, verifiableSource } from '../built-in/verifiable-connectors.ts'
import { fileStreamSinkPlugin } from '../built-in/file-stream-sink.ts'
import { fileStreamSourcePlugin } from '../built-in/file-stream-source.ts'
import { binaryConverterPlugins } from '../converters/binary-converters.ts'
import { jsonConverterPlugin } from '../converters/json-converter.ts'
import { simpleHeaderConverterPlugin } from '../converters/simple-header-converter.ts'
import { stringConverterPlugin } from '../converters/string-converter.ts'
import { transformPlugins } from '../transforms/builtin-transforms.ts'

export const builtinPlugins: readonly Plugin[] = [
  fileStreamSourcePlugin,
  fileStreamSinkPlugin,
  mockSourcePlugin,
  mockSinkPlugin,
  verifiableSource(printLine),
  verifiableSink(printLine),
  schemaSourcePlugin,
  httpSinkPlugin,
  jsonConverterPlugin,
  stringConverterPlugin,
  ...binaryConverterPlugins,
  simpleHeaderConverterPlugin,
  ...configProviderPlugins,
  ...transformPlugins,
]
