export interface NodeEvents {
  /** The node hit a fatal error and is stopping. */
  'node.failed': { reason: string }
  /** The shutdown was not clean, so the next start recovers the logs. */
  'node.unclean-end': { reason: string }
  /** TLS or SASL failed on a connection to another node. Repeated at most every 30 s per address. */
  'node.authentication-failed': { listener: string; address: string; reason: string }
  /** A broker of a fixture stopped unexpectedly. */
  'broker.died': { reason: string }
  /** This broker learned that the controller has unfenced it. */
  'broker.unfenced': { broker: number }
  /** The controller rejected this broker's `registration` or `heartbeat` request. */
  'broker.refused': { request: string; error: string }
  /** A stored `topic`, `group` or `broker` config has no effect. A node reports each name once. */
  'config.ignored': { scope: string; resource: string; name: string; reason: string }
  /** The broker's logger levels were set; each entry has the form `name=LEVEL`. */
  'loggers.changed': { levels: readonly string[] }
}
