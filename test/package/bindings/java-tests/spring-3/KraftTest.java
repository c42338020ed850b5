import dev.kafkette.EmbeddedKafkette;

@EmbeddedKafkette(kraft = true, topics = "orders")
class KraftTest extends Descriptions {}
