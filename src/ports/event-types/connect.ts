type Entry = {
  level: 'debug' | 'info' | 'warn' | 'error'
  logger?: string
  connector: string | null
  task: number | null
  message: string
}

export interface ConnectEvents {
  /** This kind is reserved and is not emitted. */
  'worker.ready': Entry
  /** This kind is reserved and is not emitted. */
  'worker.stopped': Entry
  /** A connector is running. */
  'connector.running': Entry
  /** A connector failed. */
  'connector.failed': Entry
  /** A connector did not stop in time. */
  'connector.abandoned': Entry
  /** A task failed. */
  'task.failed': Entry
  /** A task did not stop in time. */
  'task.abandoned': Entry
  /** A record could not be processed while `errors.log.enable` was set. */
  'record.failed': Entry
  /** A converter, transform or connector lost data. A task reports each kind of loss once. */
  'record.altered': Entry
  /** A bundled plugin met a setting or a record that the Java plugin handles differently. */
  'plugin.differs': Entry
  /** A source task aborted a transaction at its connector's request. */
  'transaction.aborted': Entry
  /** The REST API served a request. */
  'rest.answered': Entry
  /** The REST API rejected a request. */
  'rest.rejected': Entry
  /** A configuration contains an unknown property. */
  'setting.unknown': Entry
  /** A configuration contains a property that has no effect. */
  'setting.ignored': Entry
  /** Any other log line, at any level. */
  warning: Entry
}
