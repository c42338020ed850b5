import { InvalidArgumentError } from 'commander'
import { hasVariablesOf } from '../../containers/images/identify.ts'
import { KafketteError } from '../../src/base/errors.ts'
import { LOG_FORMATS, LOG_LEVELS } from '../../src/base/log-options.ts'
import { daemonMessage, isDaemonFlag } from '../daemon-flag.ts'
import { VERSION } from '../environment.ts'
import { explain, ToolCommand, type ToolIo } from '../kafka-tool.ts'
import { parseChoice, parseLogLevel } from '../log-flags.ts'
import { parseHost, parsePort } from '../http-flags.ts'
import { toMetricsOptions } from '../metrics-flags.ts'
import { optionHelp } from '../options/option-help.ts'
import { flag, option, parseOptions, type ParsedOptions } from '../options/option-parser.ts'
import { OptionError, UsageError } from '../tool-errors.ts'
import { HIDDEN } from '../../src/base/redaction.ts'
import { checkOutputs } from '../../src/real/output-file.ts'

const FAILED = 1

const OPTIONS = [
  option('override', 'Override the file and the environment; may be repeated.', 'property=value'),
  option('log-level', `One of ${LOG_LEVELS.join(', ')}. Default: warn.`, 'level'),
  option('log-format', 'Either text or json. Default: text.', 'format'),
  option('ready-file', 'Create this file when the node is ready, for a health check.', 'path'),
  option('metrics-port', 'Serve Prometheus metrics on this port; 0 picks a free port.', 'port'),
  option('metrics-host', 'Bind address for the metrics. Default: 127.0.0.1.', 'address'),
  option(
    'allowed-host',
    'Another host name that the metrics server accepts; may be repeated.',
    'name',
  ),
  flag('format', 'Format the log directories first if the node is new.'),
  flag('container', "For the image: read mounted files, and the container's command after --."),
  flag('json', 'Print only one line on standard output: JSON, when the node is ready.'),
  flag('help', 'Show this help.'),
  flag('version', 'Show the version.'),
]

const ABOUT = `USAGE: kafkette server server.properties [--override property=value]* [--json]
Runs one broker and/or controller from a Kafka properties file. Its log directory must be formatted once:
  kafkette storage format -t "$(kafkette storage random-uuid)" -c server.properties
Add --standalone for a single controller whose file does not set controller.quorum.voters.
KAFKA_* variables override the file, as in the apache/kafka image. Without a file, the node is
configured by the variables of the apache/kafka, Confluent, Bitnami, Debezium or wurstmeister image.
Without a file, or with CLUSTER_ID, a new node is formatted automatically.
SIGTERM, Ctrl-C or server-stop starts a controlled shutdown; a second signal exits immediately.
Exit codes: 0 clean shutdown, 1 failed to start or crashed, 130 forced exit.
`

/** The equivalent of kafka-server-start.sh. */
export function serverCommand(): ToolCommand {
  const summary = 'Run one broker and/or controller from server.properties (kafka-server-start.sh).'
  const names = OPTIONS.map(({ name }) => `--${name}`)
  return new ToolCommand('server', summary, names, serve, () => `${ABOUT}\n${optionHelp(OPTIONS)}`)
}

/** Returns an exit code only if the node does not start; otherwise it exits the process. */
async function serve(args: readonly string[], io: ToolIo): Promise<number> {
  try {
    if (args.some(isDaemonFlag)) throw new OptionError(daemonMessage('server server.properties'))
    const options = parseOptions(OPTIONS, args)
    const container = options.has('container') ? options.positionals : null
    const [file = null, ...extra] = container === null ? options.positionals : []
    if (extra.length > 0) throw new UsageError(`Found non argument parameters: ${extra.join(',')}`)
    if (options.has('version')) {
      io.out(VERSION)
      return 0
    }
    const isConfigured = (file ?? container) !== null || hasVariablesOf('broker', process.env)
    if (!isConfigured || options.has('help')) throw new UsageError(ABOUT)
    const overrides = options.values('override')
    const problem = overrides.find((entry) => entry.indexOf('=') <= 0)
    if (problem !== undefined) {
      // The text after a mistyped separator may be a password.
      io.err(
        `error: --override: expected property=value, not "${problem.replace(/([^\w.-]).+/s, `$1${HIDDEN}`)}"`,
      )
      return FAILED
    }
    const logLevel = parseValue(options, 'log-level', parseLogLevel)
    const logFormat = parseValue(options, 'log-format', (text) => parseChoice(text, LOG_FORMATS))
    const metrics = toMetricsOptions({
      metricsPort: parseValue(options, 'metrics-port', parsePort),
      metricsHost: parseValue(options, 'metrics-host', parseHost),
      allowedHost: options
        .values('allowed-host')
        .map((text) => parseText(text, 'allowed-host', parseHost)),
    })
    const readyFile = options.value('ready-file')
    if (readyFile !== null) {
      const inputs = file === null ? [] : [{ option: 'the command', path: file }]
      checkOutputs([{ option: '--ready-file', path: readyFile, format: 'ready' }], inputs)
    }

    const { runServer } = await import('../server/run-server.ts')
    return await runServer({
      file,
      container,
      overrides,
      logLevel,
      logFormat,
      metrics,
      readyFile,
      shouldFormat: options.has('format'),
      isJson: options.has('json'),
    })
  } catch (error) {
    if (!(error instanceof KafketteError)) throw error
    io.err(error.message)
    explain(error, io)
    if (error instanceof UsageError) io.err(optionHelp(OPTIONS))
    return FAILED
  }
}

function parseValue<T>(
  options: ParsedOptions,
  name: string,
  parse: (text: string) => T,
): T | undefined {
  const text = options.value(name)
  return text === null ? undefined : parseText(text, name, parse)
}

function parseText<T>(text: string, name: string, parse: (text: string) => T): T {
  try {
    return parse(text)
  } catch (error) {
    if (!(error instanceof InvalidArgumentError)) throw error
    throw new OptionError(`Cannot parse argument '${text}' of option ${name}. ${error.message}`)
  }
}
