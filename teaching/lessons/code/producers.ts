import type { Configs } from '../api/settings.ts'
import {
  code,
  commaList,
  javaClient,
  javaEntries,
  pythonClient,
  pythonEntries,
} from './fragment.ts'
import type { Fragment, Texts } from './fragment.ts'

/** One record for each combination of a key and a value. */
export interface Records {
  readonly topic: string
  readonly key?: string | readonly string[]
  readonly value: string | readonly string[] | null
  readonly partition?: number
  /** The output for each record. `outcome` is "success" or the error. */
  readonly print?: 'offset' | 'partition' | 'outcome'
}

export function produce(records: Records, configs: Configs = {}): readonly Fragment[] {
  return [createProducer(configs), send(records, 'producer', configs)]
}

/** Writes the records that the topic has before the round. */
export function seed(...batches: readonly Records[]): readonly Fragment[] {
  return [createProducer({}, 'setup'), ...batches.map((records) => send(records, 'setup'))]
}

export function createProducer(configs: Configs = {}, name = 'producer'): Fragment {
  const { 'partitioner.ignore.keys': ignoresKeys, ...common } = configs
  // librdkafka's default hash differs from that of the other two clients.
  const partitioner = ignoresKeys === 'true' ? 'random' : 'murmur2_random'
  const python = ignoresKeys === undefined ? common : { ...common, partitioner }

  return {
    javascript: code`
      const ${name} = kafka.producer(${kafkajsOptions(configs)})
      await ${name}.connect()`,
    python: pythonClient(name, 'Producer', python),
    java: javaClient(name, 'KafkaProducer', configs),
    close: { javascript: `await ${name}.disconnect()`, java: name },
  }
}

/** kafkajs takes `acks` and the request timeout from `configs` with each send. */
export function send(records: Records, name = 'producer', configs: Configs = {}): Fragment {
  let texts: Texts = {
    javascript: sendInJavaScript(records, name, configs),
    python: sendInPython(records, name),
    java: sendInJava(records, name),
  }

  for (const field of ['key', 'value'] as const) {
    const items = records[field]
    if (Array.isArray(items)) texts = forEach(field, items, texts)
  }

  return { ...texts, python: defineReport(records.print) + texts.python }
}

/** Sends one record with each value of `acks`. */
export function compareAcks(size: 'big' | 'ok', configs: Configs): Fragment {
  const isBig = size === 'big'

  return {
    javascript: code`
      const value = ${isBig ? "'x'.repeat(2000)" : "'order'"}
      for (const acks of ['0', '1', 'all']) {
        const key = '${size}-' + acks
        const producer = kafka.producer(${kafkajsOptions(configs)})
        await producer.connect()
        await producer.send({
          topic: 'orders',
          acks: acks === 'all' ? -1 : +acks,
          timeout: ${configs['request.timeout.ms'] ?? false},
          messages: [{ key, value }],
        }).then(
          () => console.log('success'),
          (error) => console.log(error.message))
        await producer.disconnect()
      }`,
    python: code`
      ${defineReport('outcome')}value = ${isBig ? '"x" * 2000' : '"order"'}
      for acks in ["0", "1", "all"]:
          producer = Producer({
              "bootstrap.servers": servers,
              "acks": acks,
              ${pythonEntries(configs)}
          })
          producer.produce(
              "orders", key="${size}-" + acks,
              value=value, on_delivery=report)
          producer.flush()`,
    java: code`
      var value = ${isBig ? '"x".repeat(2000)' : '"order"'};
      for (var acks : List.of("0", "1", "all")) {
        Map<String, Object> configs = Map.of(
          ${javaEntries(configs, '"bootstrap.servers", servers', '"acks", acks')});
        try (var producer = new KafkaProducer<>(
            configs, new StringSerializer(),
            new StringSerializer())) {
          producer.send(new ProducerRecord<>(
            "orders", "${size}-" + acks, value)
          ).get();
          System.out.println("success");
        } catch (ExecutionException error) {
          System.out.println(error.getCause());
        }
      }`,
  }
}

/** Sends the records in a transaction, and leaves it open. */
export function beginTransaction(records: Records): Fragment {
  const { python, java } = send(records)

  return {
    javascript: `const txn = await producer.transaction()\n${send(records, 'txn').javascript}`,
    python: `producer.init_transactions()\nproducer.begin_transaction()\n${python}`,
    java: `producer.initTransactions();\nproducer.beginTransaction();\n${java}`,
  }
}

export const ABORT_TRANSACTION: Fragment = {
  javascript: 'await txn.abort()',
  python: 'producer.abort_transaction()',
  java: 'producer.abortTransaction();',
}

function kafkajsOptions(configs: Configs): string {
  const { retries, 'retry.backoff.ms': backoffMs, 'transactional.id': id } = configs
  const retry =
    backoffMs === undefined
      ? `{ retries: ${retries} }`
      : `{\n  retries: ${retries},\n  initialRetryTime: ${backoffMs},\n}`
  const randomPartitioner = code`
    () => (record) =>
      Math.floor(Math.random() *
        record.partitionMetadata.length)`

  const options = code`
    {
      transactionalId: '${id ?? false}',
      transactionTimeout: ${configs['transaction.timeout.ms'] ?? false},
      idempotent: ${configs['enable.idempotence'] ?? (id !== undefined && 'true')},
      maxInFlightRequests: ${id !== undefined && 1},
      retry: ${retries !== undefined && retry},
      createPartitioner: ${configs['partitioner.ignore.keys'] === 'true' && randomPartitioner},
    }`

  return options === '{\n}' ? '' : options
}

function sendInJavaScript(records: Records, name: string, configs: Configs): string {
  const { topic, print } = records
  const { acks } = configs
  const fields = fieldsOf(records, "'", 'null').map(([field, text]) =>
    field === text ? field : `${field}: ${text}`,
  )
  const inline = fields.join(', ')
  const message = code`
    {
      ${commaList(fields, 36)},
    }`

  const call = code`
    await ${name}.send({
      topic: '${topic}',
      acks: ${acks === 'all' ? '-1, // all' : acks !== undefined && `${acks},`}
      timeout: ${configs['request.timeout.ms'] ?? false},
      messages: [${inline.length > 21 ? message : `{ ${inline} }`}],
    })`

  if (print === undefined) return call
  if (print !== 'outcome') {
    return `const [sent] = ${call}\nconsole.log(sent.${print === 'offset' ? 'baseOffset' : print})`
  }
  return code`
    ${call}.then(
      () => console.log('success'),
      (error) => console.log(error.message))`
}

function sendInPython(records: Records, name: string): string {
  const fields = fieldsOf(records, '"', 'None').map(([field, text]) => `${field}=${text}`)
  if (records.print !== undefined) fields.push('on_delivery=report')

  return code`
    ${name}.produce(
        ${commaList([`"${records.topic}"`, ...fields], 32)})
    ${name}.flush()`
}

function sendInJava(records: Records, name: string): string {
  const { topic, print } = records
  const fields = fieldsOf(records, '"', 'null').map(([, text]) => text)
  const args = [`"${topic}"`, ...fields].join(', ')

  if (print === 'offset' || print === 'partition') {
    return code`
      var record = new ProducerRecord<>(
        ${args});
      var sent = ${name}.send(record).get();
      System.out.println(sent.${print}());`
  }

  const call = `${name}.send(new ProducerRecord<>(\n  ${args})).get();`
  if (print === undefined) return call
  return code`
    try {
      ${call}
      System.out.println("success");
    } catch (ExecutionException error) {
      System.out.println(error.getCause());
    }`
}

function defineReport(print: Records['print']): string {
  if (print === undefined) return ''

  const result = print === 'outcome' ? '"success"' : `sent.${print}()`
  return `def report(error, sent):\n    print(error or ${result})\n\n`
}

/** Pairs each field with its literal or loop variable, in the order of Java's `ProducerRecord`. */
function fieldsOf(records: Records, quote: string, none: string): (readonly [string, string])[] {
  return (['partition', 'key', 'value'] as const).flatMap((field) => {
    const given = records[field]
    if (given === undefined) return []
    if (given === null) return [[field, none] as const]
    if (typeof given === 'object') return [[field, field] as const]
    return [[field, typeof given === 'string' ? quote + given + quote : String(given)] as const]
  })
}

function forEach(variable: string, items: readonly string[], body: Texts): Texts {
  const list = commaList(items.map((item) => `"${item}"`))
  const within = (room: number, indent: string): string =>
    list.length > room ? `\n${list}`.replaceAll('\n', `\n${indent}`) : list

  return {
    javascript: code`
      for (const ${variable} of [${within(21, '    ').replaceAll('"', "'")}]) {
        ${body.javascript}
      }`,
    python: code`
      for ${variable} in [${within(26, '        ')}]:
          ${body.python}`,
    java: code`
      for (var ${variable} : List.of(${within(16, '    ')})) {
        ${body.java}
      }`,
  }
}
