import { join } from 'node:path'
import { kafketteDistribution } from '../../chaos/process/distribution.ts'
import { LaunchedProcess } from '../../chaos/process/launched-process.ts'
import { writeProperties } from '../../chaos/process/properties.ts'

export interface ConnectProcessOptions {
  readonly directory: string
  readonly bootstrapServers: string
  readonly topic: string
  readonly sourceFile: string
  readonly sinkFile: string
}

/**
 * A standalone Connect worker, started from three properties files. FileStreamSource copies the
 * source file into the topic, and FileStreamSink copies the topic into the sink file.
 */
export class ConnectProcess extends LaunchedProcess {
  constructor(options: ConnectProcessOptions) {
    super([...kafketteDistribution().command('connect-standalone'), ...writeFiles(options)])
  }
}

function writeFiles(options: ConnectProcessOptions): readonly string[] {
  const worker = {
    'bootstrap.servers': options.bootstrapServers,
    'key.converter': 'org.apache.kafka.connect.storage.StringConverter',
    'value.converter': 'org.apache.kafka.connect.storage.StringConverter',
    'offset.storage.file.filename': join(options.directory, 'connect.offsets'),
    'offset.flush.interval.ms': '500',
    // The default port may be in use.
    listeners: 'http://127.0.0.1:0',
  }
  const source = {
    name: 'file-source',
    'connector.class': 'FileStreamSource',
    'tasks.max': '1',
    file: options.sourceFile,
    topic: options.topic,
  }
  const sink = {
    name: 'file-sink',
    'connector.class': 'org.apache.kafka.connect.file.FileStreamSinkConnector',
    'tasks.max': '1',
    file: options.sinkFile,
    topics: options.topic,
  }
  return [
    writeProperties(join(options.directory, 'connect-standalone.properties'), worker),
    writeProperties(join(options.directory, 'connect-file-source.properties'), source),
    writeProperties(join(options.directory, 'connect-file-sink.properties'), sink),
  ]
}
