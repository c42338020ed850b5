// Predicts what a user's pipeline does to a change stream.
import { isDocument, type BsonDocument, type BsonValue } from '../bson/bson-values.ts'
import {
  applyPipeline,
  flagOf,
  operatorOf,
  valueAtPath,
  type PipelineResult,
} from './offline-pipeline.ts'
import {
  DOCUMENT_OPERATIONS,
  SAMPLE_OBJECT_ID,
  sampleEvent,
  type EventOptions,
} from './sample-events.ts'

const STREAM_STAGES = `$match $project $addFields $set $unset $replaceRoot $replaceWith $redact
  $changeStreamSplitLargeEvent`.split(/\s+/)
const DDL_OPERATIONS = `drop rename dropDatabase create createIndexes dropIndexes modify
  shardCollection reshardCollection refineCollectionShardKey`.split(/\s+/)
/** Real events may have these fields, although the samples do not. */
const OCCASIONAL_FIELDS =
  `lsid txnNumber to collectionUUID operationDescription stateBeforeChange nsType commitTimestamp
  splitEvent`.split(/\s+/)

/** Three-valued logic, in which `Math.min` is AND and `Math.max` is OR. */
const NO = 0
const MAYBE = 0.5
const YES = 1

/**
 * Returns null if the pipeline drops every event of this kind. A condition on data counts as
 * satisfied, because the sample stands for the documents that pass.
 */
export function applyToEvent(
  stages: readonly BsonDocument[],
  event: BsonDocument,
): PipelineResult | null {
  // A stage may add a field by copying one that only other documents have.
  const added = stages
    .flatMap((stage) => (stage.has('$match') ? [] : [...stage.values()]))
    .map((argument) => valueAtPath(argument, 'newRoot') ?? argument)
    .flatMap((argument) => (isDocument(argument) ? [...argument.keys()].map(rootOf) : []))
    .filter((name) => !name.startsWith('fullDocument'))
  const possible = [...OCCASIONAL_FIELDS, ...added].map((name) => [name, null] as const)

  return applyPipeline(
    stages,
    event,
    (query, current) => matchQuery(query, new Map([...possible, ...current])) !== NO,
  )
}

/**
 * Says why the stream would deliver nothing, or returns null. `required` lists the paths that the
 * connector reads from every event.
 */
export function pipelineProblem(
  stages: readonly BsonDocument[],
  images: Pick<EventOptions, 'hasPostImage' | 'hasPreImage'>,
  required: readonly string[],
): string | null {
  if (stages.length === 0) return null
  if (stages.some(({ size }) => size !== 1)) return 'must have exactly one field in each stage'

  const names = stages.flatMap((stage) => [...stage.keys()])
  const illegal = names.find((name) => !STREAM_STAGES.includes(name))
  if (illegal !== undefined)
    return `has the stage ${illegal}, but a change stream allows only ${STREAM_STAGES.join(', ')}`

  const document = new Map([['_id', SAMPLE_OBJECT_ID]])
  const options = { ...images, namespace: ['db', 'coll'], document, timestampMs: 0 } as const
  const results = [...DOCUMENT_OPERATIONS, ...DDL_OPERATIONS].flatMap(
    (operation) => applyToEvent(stages, sampleEvent(operation, options)) ?? [],
  )
  if (results.length === 0) {
    return 'can match no change event. operationType is in lower case, and the fields of a document are under fullDocument, which a delete lacks and an update has only with a lookup'
  }

  const removes = (path: string): boolean =>
    results[0]?.isExact === true &&
    results.every((result) => !result.isExact || valueAtPath(result.document, path) === undefined)
  if (removes('_id._data')) return "changes the event's _id, which is the resume token"

  const missing = required.find(removes)
  return missing === undefined ? null : `removes ${missing}, which the connector needs`
}

function matchQuery(query: BsonDocument, event: BsonDocument): number {
  const results = [...query].map(([name, condition]) => {
    if (!name.startsWith('$')) return matchField(name, condition, event)
    if (!Array.isArray(condition)) return MAYBE

    const parts = condition.filter(isDocument).map((part) => matchQuery(part, event))
    if (name === '$and') return Math.min(YES, ...parts)
    if (name === '$or') return Math.max(NO, ...parts)
    return name === '$nor' ? YES - Math.max(NO, ...parts) : MAYBE
  })
  return Math.min(YES, ...results)
}

/** Only the operation type and the absence of a field are the same for all events of a kind. */
function matchField(path: string, condition: BsonValue, event: BsonDocument): number {
  if (path === 'operationType') return matchValue(condition, event.get(path))
  return event.has(rootOf(path)) ? MAYBE : matchValue(condition, undefined)
}

function matchValue(condition: BsonValue, value: BsonValue | undefined): number {
  if (!isDocument(condition) || operatorOf(condition) === undefined) {
    if (value === undefined) return Number(condition === null)
    return typeof condition === 'string' ? Number(condition === value) : MAYBE
  }

  const results = [...condition].map(([operator, operand]) => {
    const any = Math.max(NO, ...[operand].flat().map((each) => matchValue(each, value)))
    if (['$eq', '$in'].includes(operator)) return any
    if (['$ne', '$nin', '$not'].includes(operator)) return YES - any
    if (operator === '$exists') return Number((flagOf(operand) ?? true) === (value !== undefined))
    return value === undefined && operand !== null ? NO : MAYBE
  })
  return Math.min(YES, ...results)
}

function rootOf(path: string): string {
  return path.split('.')[0] ?? ''
}
