import type { PredicatePlugin, TransformPlugin } from '../api/plugin-types.ts'
import {
  hasHeaderKeyPlugin,
  recordIsTombstonePlugin,
  topicNameMatchesPlugin,
} from './predicates.ts'
import { castPlugins } from './cast.ts'
import { dropHeadersPlugin, headerFromPlugins, insertHeaderPlugin } from './header-transforms.ts'
import { extractFieldPlugins } from './extract-field.ts'
import { filterPlugin } from './filter.ts'
import { flattenPlugins } from './flatten.ts'
import { hoistFieldPlugins } from './hoist-field.ts'
import { insertFieldPlugins } from './insert-field.ts'
import { maskFieldPlugins } from './mask-field.ts'
import { regexRouterPlugin } from './regex-router.ts'
import { replaceFieldPlugins } from './replace-field.ts'
import { setSchemaMetadataPlugins } from './set-schema-metadata.ts'
import { timestampConverterPlugins } from './timestamp-converter.ts'
import { timestampRouterPlugin } from './timestamp-router.ts'
import { valueToKeyPlugin } from './value-to-key.ts'

/** All transforms and predicates that come with Apache Kafka. */
export const transformPlugins: readonly (TransformPlugin | PredicatePlugin)[] = [
  ...castPlugins,
  dropHeadersPlugin,
  ...extractFieldPlugins,
  filterPlugin,
  ...flattenPlugins,
  ...headerFromPlugins,
  ...hoistFieldPlugins,
  ...insertFieldPlugins,
  insertHeaderPlugin,
  ...maskFieldPlugins,
  regexRouterPlugin,
  ...replaceFieldPlugins,
  ...setSchemaMetadataPlugins,
  ...timestampConverterPlugins,
  timestampRouterPlugin,
  valueToKeyPlugin,
  hasHeaderKeyPlugin,
  recordIsTombstonePlugin,
  topicNameMatchesPlugin,
]
