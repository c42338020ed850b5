"""Reads files for file-readers.ts. Values that JSON cannot hold are written as tagged lists."""
import base64
import decimal
import gzip
import io
import json
import sys
import zlib

DAY_MS = 86_400_000


class Tagged(tuple):
    pass


def instant(epoch_ms):
    return Tagged(("instant", str(epoch_ms)))


def tag(value):
    if value is None or isinstance(value, (bool, str, Tagged)):
        return value
    if isinstance(value, int):
        return value if abs(value) < 2**53 else ["bigint", str(value)]
    if isinstance(value, float):
        return ["float", json.dumps(value)]
    if isinstance(value, decimal.Decimal):
        return ["decimal", str(value)]
    if isinstance(value, bytes):
        return ["bytes", base64.b64encode(value).decode()]
    if isinstance(value, dict):
        return ["object", [[key, tag(item)] for key, item in value.items()]]
    return ["list", [tag(item) for item in value]]


def read_snappy_block(stream):
    """fastavro needs another package for Snappy, so this uses Arrow's decompressor."""
    import pyarrow

    block = stream.read(read_varint(stream) >> 1)
    data = pyarrow.decompress(block[:-4], read_varint(io.BytesIO(block)), "snappy", asbytes=True)
    assert zlib.crc32(data) == int.from_bytes(block[-4:], "big"), "wrong block checksum"
    return io.BytesIO(data)


def read_varint(stream):
    byte = stream.read(1)[0]
    return byte if byte < 0x80 else byte & 0x7F | read_varint(stream) << 7


def read_avro(data):
    import fastavro

    fastavro.read.BLOCK_READERS["snappy"] = read_snappy_block
    # Python's datetime ends with the year 9999.
    fastavro.read.LOGICAL_READERS.update({
        "int-date": lambda days, *_: instant(days * DAY_MS),
        "int-time-millis": lambda ms, *_: instant(ms),
        "long-timestamp-millis": lambda ms, *_: instant(ms),
    })
    reader = fastavro.block_reader(io.BytesIO(data))
    blocks = [list(block) for block in reader]
    return {
        "records": [record for block in blocks for record in block],
        "schema": reader.metadata["avro.schema"],
        "codec": reader.codec,
        "blocks": len(blocks),
    }


def from_arrow(scalar):
    from pyarrow import types

    kind = scalar.type
    if not scalar.is_valid:
        return None
    if types.is_struct(kind):
        return {name: from_arrow(item) for name, item in scalar.items()}
    if types.is_map(kind):
        return {entry[0].as_py(): from_arrow(entry[1]) for entry in scalar.values}
    if types.is_list(kind):
        return [from_arrow(item) for item in scalar.values]
    if types.is_date32(kind):
        return instant(scalar.value * DAY_MS)
    if types.is_temporal(kind):
        assert kind.unit == "ms", f"unexpected type {kind}"
        return instant(scalar.value)
    return scalar.as_py()


def read_parquet(data):
    from pyarrow import parquet

    file = parquet.ParquetFile(io.BytesIO(data))
    table = file.read(use_threads=False)
    table.validate(full=True)
    columns = [[from_arrow(scalar) for scalar in column] for column in table.columns]
    # Arrow reads an ENUM as bytes.
    enums = {column.path for column in file.schema if column.converted_type == "ENUM"}
    for name, values in zip(table.column_names, columns):
        if name in enums:
            values[:] = [value and value.decode() for value in values]
    return {
        "records": [dict(zip(table.column_names, row)) for row in zip(*columns)],
        "schema": str(file.schema).split("\n", 1)[1].replace(" field_id=-1", ""),
        "codec": file.metadata.row_group(0).column(0).compression,
        "blocks": file.num_row_groups,
    }


def read(name, data):
    if name.endswith(".avro"):
        return read_avro(data)
    if name.endswith(".parquet"):
        return read_parquet(data)
    codec = "gzip" if name.endswith(".gz") else "none"
    if codec == "gzip":
        name, data = name[:-3], gzip.decompress(data)
    records = [data]
    if name.endswith((".json", ".txt")):
        *records, rest = data.decode().split("\n")
        assert rest == "", "the last line is incomplete"
    if name.endswith(".json"):
        records = [json.loads(line) for line in records]
    return {"records": records, "schema": "", "codec": codec, "blocks": 1}


results = []
for name, content in json.load(sys.stdin):
    try:
        results.append(read(name, base64.b64decode(content)))
    except Exception as error:
        raise RuntimeError(f"Cannot read {name}") from error
sys.stdout.write(json.dumps(tag(results)))
