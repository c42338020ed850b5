import { code, commaList, comment, show, type Fragment } from './fragment.ts'
import { createProducer } from './producers.ts'

export type AvroField = readonly [name: string, type: 'String' | 'Int' | 'Long', fallback?: string]

/** The registry's client. Confluent's Java libraries are not on Maven Central, so Java uses HTTP. */
export function connectRegistry(): Fragment {
  return {
    javascript: code`
      const host = process.env.SCHEMA_REGISTRY_URL
      const registry = new SchemaRegistry({ host })
      const subject = 'orders-value'`,
    python: 'registry = SchemaRegistryClient({"url": os.environ["SCHEMA_REGISTRY_URL"]})',
    java: code`
      // A minimal client of the registry's REST API. Applications usually use
      // Confluent's KafkaAvroSerializer, which is not part of Apache Kafka.
      var registry = new Object() {
        final HttpClient http = HttpClient.newHttpClient();
        final ObjectMapper json = new ObjectMapper();

        JsonNode request(String method, String path, Object body) throws Exception {
          var uri = URI.create(System.getenv("SCHEMA_REGISTRY_URL") + path);
          var request = HttpRequest.newBuilder(uri)
            .header("Content-Type", "application/json")
            .method(method, BodyPublishers.ofString(json.writeValueAsString(body)));
          return json.readTree(http.send(request.build(), BodyHandlers.ofString()).body());
        }

        byte[] serialize(String subject, GenericRecord record) throws Exception {
          var body = Map.of("schema", record.getSchema().toString());
          var bytes = new ByteArrayOutputStream();
          var out = new DataOutputStream(bytes);
          out.writeByte(0);
          out.writeInt(request("POST", "/subjects/" + subject, body).get("id").asInt());
          new GenericDatumWriter<>(record.getSchema())
            .write(record, EncoderFactory.get().directBinaryEncoder(out, null));
          return bytes.toByteArray();
        }
      };`,
    cluster: '--registry',
  }
}

export function setCompatibility(level: string): Fragment {
  return {
    javascript: code`
      const compatibility = '${level}'
      await fetch(host + '/config/' + subject, {
        method: 'PUT',
        headers: {
          'Content-Type': 'application/json',
        },
        body: JSON.stringify({ compatibility }),
      })`,
    python: `registry.set_compatibility(\n    "orders-value", "${level}")`,
    java: code`
      registry.request(
        "PUT", "/config/orders-value",
        Map.of("compatibility", "${level}"));`,
  }
}

/** Registers a version under the variable `name`, and prints its schema ID or the error. */
export function register(name: string, fields: readonly AvroField[]): Fragment {
  const declare = (key: (word: string) => string, quote: string, indent: string): string[] =>
    fields.map(([field, type, fallback]) => {
      const entry = (word: string, text: string): string => `${key(word)}: ${quote}${text}${quote}`
      const rest = fallback === undefined ? '' : `,\n${indent}${entry('default', fallback)}`
      return `${entry('name', field)}, ${entry('type', type.toLowerCase())}${rest}`
    })
  const objects = declare(String, "'", '  ').map((field) => `{ ${field} },`)
  const dicts = declare(JSON.stringify, '"', ' ').map((field) => `{${field}},`)
  const calls = fields.map(([field, type, fallback]) =>
    fallback === undefined
      ? `.required${type}("${field}")`
      : `.name("${field}").type().stringType()\n  .stringDefault("${fallback}")`,
  )

  return {
    javascript: code`
      const ${name} = JSON.stringify({
        type: 'record', name: 'Order', fields: [
          ${objects.join('\n')}
        ],
      })
      await registry.register(
        { type: 'AVRO', schema: ${name} },
        { subject, compatibility },
      ).then(
        ({ id }) => console.log(id),
        (error) => console.log(error.message))`,
    python: code`
      fields = [
          ${dicts.join('\n')}
      ]
      ${name} = Schema(json.dumps({
          "type": "record", "name": "Order",
          "fields": fields}), "AVRO")
      try:
          print(registry.register_schema(
              "orders-value", ${name}))
      except SchemaRegistryError as error:
          print(error)`,
    java: code`
      var ${name} = SchemaBuilder
        .record("Order").fields()
        ${calls.join('\n')}
        .endRecord();
      // request is a helper in the full program.
      System.out.println(registry.request("POST",
        "/subjects/orders-value/versions",
        Map.of("schema", ${name}.toString())));`,
  }
}

/** Sends an order with the version that was registered as `current`. */
export function sendOrder(order: Readonly<Record<string, string | number>>): readonly Fragment[] {
  const fields = Object.entries(order).map(([name, value]) => [name, JSON.stringify(value)])
  const producer: Fragment = {
    ...createProducer(),
    java: code`
      var producer = new KafkaProducer<>(
        Map.of("bootstrap.servers", servers), new StringSerializer(), new ByteArraySerializer());`,
  }

  const serialize: Fragment = {
    javascript: code`
      const latest =
        await registry.getLatestSchemaId(subject)
      const value = await registry.encode(latest, {
        ${commaList(fields.map(([name, value]) => `${name}: ${value}`)).replaceAll('"', "'")},
      })
      await producer.send({
        topic: 'orders',
        messages: [{ value }],
      })`,
    python: code`
      serialize = AvroSerializer(registry, conf={
          "use.latest.version": True,
          "auto.register.schemas": False,
      })
      value = serialize({
          ${commaList(fields.map(([name, value]) => `"${name}": ${value}`))},
      }, SerializationContext("orders", "value"))
      producer.produce("orders", value)
      producer.flush()`,
    java: code`
      var order = new GenericData.Record(current);
      ${fields.map(([name, value]) => `order.put("${name}", ${value});`).join('\n')}
      ${comment('Apache Kafka has no Avro serializer, so the full program defines one.').java}
      var value = registry.serialize(
        "orders-value", order);
      producer.send(new ProducerRecord<>(
        "orders", value)).get();`,
  }

  return [producer, ...show(serialize)]
}
