import { narrowInteger } from '../../../connect/api/index.ts'
import { cacheByName } from '../../../src/base/patterns/java-pattern.ts'
import {
  bsonDate,
  isDocument,
  numberOf,
  type BsonDocument,
} from '../../databases/bson/bson-values.ts'
import type { IdStrategy } from './id-strategies.ts'
import { createProjection, documentsIn } from './projections.ts'
import type { RecordDocuments } from './record-documents.ts'
import { sinkClassOf, type SinkClass } from './sink-classes.ts'
import { TimeFormat } from './time-format.ts'
import {
  parseRenamingRules,
  parseRenamings,
  type RecordPart,
  type TopicValues,
} from './topic-settings.ts'

/** Edits a record's documents in place. Throws `DataError`. */
export type PostProcessor = (documents: RecordDocuments) => void
/** Returns the new name of a field. `path` is its parent's, and starts with `key` or `value`. */
type Renaming = (path: string, name: string) => string

/** The ID is added first, unless the chain says when. */
export function createPostProcessors(values: TopicValues, idOf: IdStrategy): PostProcessor[] {
  const names = values['post.processor.chain'].map((name) => sinkClassOf('sink.processor', name))
  if (!names.includes('DocumentIdAdder')) names.unshift('DocumentIdAdder')
  const processors = names.map((name) => createPostProcessor(name, values, idOf))
  const convertsTime = values['timeseries.timefield.auto.convert']
  return convertsTime && values['timeseries.timefield'] !== ''
    ? [...processors, timeConverterOf(values)]
    : processors
}

function createPostProcessor(
  name: SinkClass<'sink.processor'>,
  values: TopicValues,
  idOf: IdStrategy,
): PostProcessor {
  if (name === 'DocumentIdAdder') {
    const overwrites = values['document.id.strategy.overwrite.existing']
    return editing('value', (value, documents) => {
      if (overwrites || !value.has('_id')) value.set('_id', idOf(documents))
    })
  }
  if (name === 'KafkaMetaAdder') return editing('value', addKafkaMetadata)
  if (name === 'NullFieldValueRemover') return editing('value', removeNulls)
  if (name === 'field.renaming.RenameByMapping') {
    const renamings = parseRenamings(values['field.renamer.mapping'])
    return renamerOf(renamings.size, (path, field) => renamings.get(`${path}.${field}`) ?? field)
  }
  if (name === 'field.renaming.RenameByRegExp') return patternRenamerOf(values)
  const part = name.includes('Key') ? 'key' : 'value'
  const isAllowList = /^(?:Allow|White)/.test(name)
  return editing(part, createProjection(isAllowList, values[`${part}.projection.list`]))
}

function editing(
  part: RecordPart,
  edit: (document: BsonDocument, documents: RecordDocuments) => void,
): PostProcessor {
  return (documents) => {
    const document = documents.find(part)
    if (document !== null) edit(document, documents)
  }
}

function addKafkaMetadata(value: BsonDocument, { record }: RecordDocuments): void {
  value.set('topic-partition-offset', `${record.topic}-${record.kafkaPartition}-${record.offset}`)
  const name = record.timestampType === 'CreateTime' ? 'CREATE_TIME' : 'LOG_APPEND_TIME'
  if (record.timestampMs !== null) value.set(name, BigInt(record.timestampMs))
}

function removeNulls(document: BsonDocument): void {
  for (const [name, value] of document) {
    if (value === null) document.delete(name)
    else for (const child of documentsIn(value)) removeNulls(child)
  }
}

function patternRenamerOf(values: TopicValues): PostProcessor {
  const rules = parseRenamingRules(values['field.renamer.regexp']).map(
    ({ path, pattern, replacement }) => ({
      path,
      apply: cacheByName((name) => pattern.replaceAll(name, replacement)),
    }),
  )
  return renamerOf(rules.length, (path, field) =>
    rules.reduce(
      (name, rule) => (rule.path.test(`${path}.${field}`) ? rule.apply(name) : name),
      field,
    ),
  )
}

function renamerOf(ruleCount: number, renaming: Renaming): PostProcessor {
  const parts = ruleCount === 0 ? [] : (['key', 'value'] as const)
  return (documents) => {
    for (const part of parts) {
      const document = documents.find(part)
      if (document !== null) renameFields(document, part, renaming)
    }
  }
}

/** As in Java, a renamed field moves to the end, or is dropped if its new name is taken. */
function renameFields(document: BsonDocument, path: string, renaming: Renaming): void {
  const moved: BsonDocument = new Map()
  for (const [name, value] of document) {
    const newName = renaming(path, name)
    if (isDocument(value)) renameFields(value, `${path}.${newName}`, renaming)
    if (newName === name) continue
    document.delete(name)
    if (!document.has(newName) && !moved.has(newName)) moved.set(newName, value)
  }
  for (const [name, value] of moved) document.set(name, value)
}

/** A value that cannot be converted stays, and the server rejects the document. */
function timeConverterOf(values: TopicValues): PostProcessor {
  const field = values['timeseries.timefield']
  const format = new TimeFormat(values['timeseries.timefield.auto.convert.date.format'])
  return editing('value', (document) => {
    const value = document.get(field)
    const time = typeof value === 'string' ? format.parse(value) : numberOf(value)
    if (time !== null) document.set(field, bsonDate(narrowInteger(time, true, 64)))
  })
}
