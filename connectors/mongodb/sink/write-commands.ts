// Turns write models into the commands that Java's driver sends for a bulk write.
import type { AnyBulkWriteOperation, Document } from 'mongodb'
import { followsJava, type PluginContext } from '../../../connect/api/index.ts'
import type { BsonDocument } from '../../databases/bson/bson-values.ts'
import { toDriverValue, type MongoDriver } from '../../databases/mongodb.ts'
import { checkOperators, type WriteModel } from './write-models.ts'

const REORDERED =
  'Records are sent in order, although bulk.write.ordered=false. The MongoDB Kafka connector groups the inserts, replacements, updates and deletes of a batch, so an older write can undo a newer one.'

/** Throws `DataError`. */
export function operationOf(driver: MongoDriver, model: WriteModel): AnyBulkWriteOperation {
  checkOperators(model)

  const convert = (document: BsonDocument): Map<string, unknown> =>
    toDriverValue(driver, document) as Map<string, unknown>
  if (model.kind === 'insert') return { insertOne: { document: convert(model.document) } }

  const filter = convert(model.filter) as Document
  if (model.kind === 'delete') return { deleteOne: { filter } }

  const { upsert } = model
  const document = convert(model.document)
  return model.kind === 'update'
    ? { updateOne: { filter, update: Object.fromEntries(document), upsert } }
    : { replaceOne: { filter, replacement: document, upsert } }
}

/**
 * A command has writes of one kind. Node's driver would send the deletes of an unordered bulk write
 * last, while Java's sends each kind in the order of its first write.
 */
export function splitIntoCommands<Write extends Pick<WriteModel, 'kind'>>(
  writes: readonly Write[],
  isOrdered: boolean,
  context: PluginContext,
): Write[][] {
  const runs: Write[][] = []
  for (const write of writes) {
    const last = runs.at(-1)
    if (last?.[0]?.kind === write.kind) last.push(write)
    else runs.push([write])
  }
  if (isOrdered) return runs

  const groups = Map.groupBy(writes, ({ kind }) => kind)
  const regroups = groups.size < runs.length && followsJava(context, REORDERED)
  return regroups ? [...groups.values()] : runs
}
