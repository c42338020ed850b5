import dev.kafkette.EmbeddedKafkette;

@EmbeddedKafkette(value = 2, partitions = 3, topics = "orders", controlledShutdown = true)
class TwoBrokersTest extends Descriptions {}
