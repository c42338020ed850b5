"""Runs confluent-kafka's registry client and serializers. Each line of input is one JSON call."""

import base64
import json
import sys
import traceback
from datetime import datetime
from decimal import Decimal

from confluent_kafka.schema_registry import Schema, SchemaReference, SchemaRegistryClient
from confluent_kafka.schema_registry.avro import AvroDeserializer, AvroSerializer
from confluent_kafka.schema_registry.confluent import meta_pb2
from confluent_kafka.schema_registry.confluent.type import decimal_pb2
from confluent_kafka.schema_registry.json_schema import JSONDeserializer, JSONSerializer
from confluent_kafka.schema_registry.protobuf import ProtobufDeserializer, ProtobufSerializer
from confluent_kafka.serialization import MessageField, SerializationContext
from google.protobuf import descriptor_pb2, json_format, timestamp_pb2
from google.protobuf.descriptor_pb2 import FileDescriptorProto
from google.protobuf.descriptor_pool import DescriptorPool
from google.protobuf.message_factory import GetMessageClass

TAGS = {'$int': int, '$decimal': Decimal, '$datetime': datetime.fromisoformat}
serializers = []
clients = {}


def from_tagged(value):
    return next((parse(value[tag]) for tag, parse in TAGS.items() if tag in value), value)


def to_tagged(value):
    if isinstance(value, dict):
        return {name: to_tagged(item) for name, item in value.items()}
    if isinstance(value, list):
        return [to_tagged(item) for item in value]
    if isinstance(value, Decimal):
        return {'$decimal': str(value)}
    if isinstance(value, datetime):
        return {'$datetime': value.isoformat()}
    if isinstance(value, int) and abs(value) >= 2**53:
        return {'$int': str(value)}
    return to_tagged(value.to_dict()) if hasattr(value, 'to_dict') else value


def order_class(files):
    """Does the work of protoc."""
    pool = DescriptorPool()
    for module in (descriptor_pb2, timestamp_pb2, meta_pb2, decimal_pb2):
        pool.AddSerializedFile(module.DESCRIPTOR.serialized_pb)
    for file in files:
        pool.Add(file)
    return GetMessageClass(pool.FindMessageTypeByName('shop.Order'))


def fetch_files(client, name, schema):
    for reference in schema.references or []:
        imported = client.get_version(reference.subject, reference.version, True, 'serialized')
        yield from fetch_files(client, reference.name, imported.schema)
    file = FileDescriptorProto.FromString(base64.b64decode(schema.schema_str))
    file.name = name
    yield file


def shared_client(config):
    """Creating a client loads the system's CA certificates, which is slow."""
    key = json.dumps(config)
    if key not in clients:
        clients[key] = SchemaRegistryClient(config)
    clients[key].clear_caches()
    return clients[key]


def create_serializer(url, format, schemas):
    client = SchemaRegistryClient({'url': url})
    if format == 'Protobuf':
        order = order_class(json_format.ParseDict(file, FileDescriptorProto()) for file in schemas)
        serializer = ProtobufSerializer(order, client)
        serializers.append(lambda value, ctx: serializer(json_format.ParseDict(value, order()), ctx))
    else:
        name, schema_type = schemas['reference'], schemas['schemaType']
        client.register_schema(name, Schema(schemas['address'], schema_type))
        schema = Schema(schemas['order'], schema_type, [SchemaReference(name, name, 1)])
        is_avro = format == 'Avro'
        serializers.append(AvroSerializer(client, schema) if is_avro else JSONSerializer(schema, client))
    return len(serializers) - 1


def serialize(number, topic, value):
    return serializers[number](value, SerializationContext(topic, MessageField.VALUE)).hex()


def deserialize(url, format, topic, hex):
    client = shared_client({'url': url})
    data, ctx = bytes.fromhex(hex), SerializationContext(topic, MessageField.VALUE)
    if format == 'Avro':
        return AvroDeserializer(client)(data, ctx)
    if format == 'JsonSchema':
        return JSONDeserializer(None, schema_registry_client=client)(data, ctx)
    schema = client.get_schema(int.from_bytes(data[1:5], 'big'), fmt='serialized')
    order = order_class(fetch_files(client, 'order.proto', schema))
    client.clear_caches()
    return json_format.MessageToDict(ProtobufDeserializer(order, None, client)(data, ctx))


def call_registry(config, method, args):
    args = [Schema(arg['schema'], 'AVRO') if isinstance(arg, dict) else arg for arg in args]
    return getattr(shared_client(config), method)(*args)


for line in sys.stdin.buffer:
    function, *arguments = json.loads(line, object_hook=from_tagged)
    try:
        response = {'result': to_tagged(globals()[function](*arguments))}
    except Exception as error:
        response = {'error': {
            'message': traceback.format_exc(),
            'status': getattr(error, 'http_status_code', None),
            'errorCode': getattr(error, 'error_code', None),
        }}
    print(json.dumps(response), flush=True)
