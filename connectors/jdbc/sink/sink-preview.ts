import { isError } from '../../../src/base/errors.ts'
import type {
  PreviewContext,
  Properties,
  SinkPreview,
  SinkRecord,
} from '../../../connect/api/index.ts'
import { PreviewBadRecords } from '../../common/bad-records.ts'
import { offlineConnections, type OfflineConnection } from '../preview/offline-connection.ts'
import { OfflineDatabase, OfflineSession } from '../preview/offline-database.ts'
import { SqlPreview, type OfflineSink } from '../preview/sql-preview.ts'
import { storedNameOf } from '../table-names.ts'
import { FieldEncoders } from './field-encoders.ts'
import { fieldsOf, type RecordField } from './record-fields.ts'
import { sinkSettings, type SinkValues } from './sink-settings.ts'
import { isRecordError, JAVA_SINK, javaToleranceOf } from './write-errors.ts'
import { WritePlanner, type WritePlan } from './write-planner.ts'

/** If the dialect is unknown, the preview uses the first of these that accepts the record. */
const SCHEMES = ['postgresql', 'oracle', 'sqlite', 'mysql', 'mariadb'] as const

export function createJdbcSinkPreview(
  properties: Properties,
  context: PreviewContext,
): SinkPreview {
  const connections = offlineConnections(properties, SCHEMES)
  return new SqlPreview(
    connections.map((each) => new OfflineJdbcSink(each, context)),
    context,
  )
}

class OfflineJdbcSink implements OfflineSink {
  readonly database: OfflineDatabase
  readonly createsTables: boolean
  readonly deleteSetting?: string
  readonly #values: SinkValues
  readonly #context: PreviewContext
  readonly #planner: WritePlanner
  readonly #encoders: FieldEncoders
  readonly #badRecords: PreviewBadRecords

  constructor(connection: OfflineConnection, context: PreviewContext) {
    this.#values = sinkSettings.read(connection.properties)
    this.#context = context
    this.database = new OfflineDatabase(this.#values, connection)
    this.createsTables = this.#values['auto.create']
    if (this.#values['delete.enabled']) this.deleteSetting = 'delete.enabled'
    this.#planner = new WritePlanner(this.#values, this.database, context)
    this.#encoders = new FieldEncoders(this.#values, this.database, context)
    this.#badRecords = new PreviewBadRecords(connection.properties, context, JAVA_SINK)
  }

  async write(record: SinkRecord): Promise<OfflineSession | null> {
    try {
      const fields = fieldsOf(record, this.#values)
      const session = this.#sessionFor(record, fields)
      const plan = await this.#planner.plan(record, session)
      if (plan === null) return null

      await session.write(plan.statement, [plan.rowOf(record)])
      this.#checkValue(record)
      this.#checkTopic(record.topic, plan, session)
      for (const field of fields) this.#checkField(field)
      return session
    } catch (error) {
      if (!isError(error) || !isRecordError(error, this.#badRecords, this.#context)) throw error
      this.#badRecords.compareWithJava(error, javaToleranceOf(error))
      return this.#badRecords.report(record, error)
    }
  }

  #sessionFor({ value }: SinkRecord, fields: readonly RecordField[]): OfflineSession {
    const columns = fields.map((field) => ({
      name: storedNameOf(field.name, this.database.dialect, this.#values['quote.sql.identifiers']),
      isKey: field.isKey,
      definition: () => this.#encoders.definitionOf(field),
    }))
    return new OfflineSession(this.database, {
      isNew: this.createsTables && value !== null,
      type: this.#values['table.types'][0]?.toUpperCase(),
      columns,
      lookupResult: 'hstore',
    })
  }

  #checkValue({ value }: SinkRecord): void {
    const isIntended = 'string.output.value.column.name' in this.database.connection.properties
    if (typeof value !== 'string' || isIntended) return

    const message = `The value is a string, so all of it goes to the column ${this.#values['string.output.value.column.name']}. To get a column for each field, use a converter that provides a struct with a schema.`
    this.#context.report('doubtful', 'value.converter', message)
  }

  #checkTopic(topic: string, { table }: WritePlan, { schema }: OfflineSession): void {
    const isSplit =
      topic.includes('.') &&
      this.#values['table.name.format'].includes('${topic}') &&
      !table.name.includes('.')
    if (!isSplit || table.schema === schema) return

    const message = `The dots in the topic ${topic} select the table ${table.name} in the schema or database ${table.schema}, which the sink does not create. If that is not intended, set table.name.format or rename the topic with RegexRouter.`
    this.#context.report('doubtful', 'table.name.format', message)
  }

  /** Reports the fields that fail with another value, or in a column of their natural type. */
  #checkField(field: RecordField): void {
    const { problem } = this.#encoders.encoderOf(field)
    if (problem !== undefined) this.#context.report('doubtful', null, problem)
    if (problem !== undefined) return

    const { name, schema } = field
    const { target, connection } = this.database
    const typesStrings =
      target.kind === 'postgres' && !target.hasUntypedStrings && !connection.hidesParameters
    const unconverted =
      schema.type === 'MAP' || schema.type === 'ARRAY'
        ? undefined
        : this.#encoders.encoderOf(field, 'timestamp').unconverted
    if (this.createsTables) {
      const message = `auto.create makes an integer column for the ${schema.name} field ${name}. For a date or time column, set time.precision.mode=connect in the source.`
      if (unconverted === 'INT64') this.#context.report('doubtful', 'auto.create', message)
      return
    }

    if (
      unconverted === 'INT64' ||
      (unconverted === 'STRING' && (typesStrings || target.kind === 'mysql'))
    ) {
      const message = `Confluent's JDBC sink writes the ${schema.name} field ${name} as ${schema.type}, which a date or time column rejects. If the column has such a type, use the TimestampConverter transform.`
      this.#context.report('doubtful', null, message)
    }

    const comparesKeys =
      this.#values['delete.enabled'] || this.#values['insert.mode'].toLowerCase() === 'update'
    const isComparedUuid = schema.name === 'io.debezium.data.Uuid' && field.isKey && comparesKeys
    if (typesStrings && (isComparedUuid || schema.name === 'io.debezium.data.Enum')) {
      const message = `Confluent's JDBC sink sends the field ${name} as varchar, which PostgreSQL rejects for ${isComparedUuid ? 'a uuid key in an update or a delete' : 'an enum'}. If the column has that type, add stringtype=unspecified to connection.url.`
      this.#context.report('doubtful', 'connection.url', message)
    }
  }
}
