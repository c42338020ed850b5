import dev.kafkette.EmbeddedKafkette;

// In Kafka 4.4's test kit, a follower controller sends UpdateRaftVoter after one fetch timeout and
// crashes on the response. With the default of 2 s, a slow start would never finish.
@EmbeddedKafkette(
    value = 2,
    partitions = 3,
    topics = "orders",
    controlledShutdown = true,
    brokerProperties = "controller.quorum.fetch.timeout.ms=600000")
class TwoBrokersTest extends Descriptions {}
