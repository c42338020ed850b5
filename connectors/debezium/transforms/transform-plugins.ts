import type { TransformPlugin } from '../../../connect/api/plugin-types.ts'
import { eventRouterPlugin } from './event-router.ts'
import { extractNewRecordStatePlugin } from './extract-new-record-state.ts'
import { logicalTopicRouterPlugins } from './logical-topic-router.ts'

export const debeziumTransformPlugins: readonly TransformPlugin[] = [
  extractNewRecordStatePlugin,
  eventRouterPlugin,
  ...logicalTopicRouterPlugins,
]
