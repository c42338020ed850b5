import dev.kafkette.EmbeddedKafkette;

@EmbeddedKafkette(topics = "orders")
class DefaultsTest extends Descriptions {}
