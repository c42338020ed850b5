"""A Kafka cluster for tests: `with kafkette.start(brokers=3) as kafka: ...`."""

from ._cluster import Broker, Cluster, Diagnosis, Topic, start
from ._conditions import Checks, Waits
from ._errors import KafketteError, KafketteWarning
from ._faults import Fault
from ._records import NewRecord, Record, RecordMetadata

__all__ = [
    "Broker",
    "Checks",
    "Cluster",
    "Diagnosis",
    "Fault",
    "KafketteError",
    "KafketteWarning",
    "NewRecord",
    "Record",
    "RecordMetadata",
    "Topic",
    "Waits",
    "start",
]
