// Each text fits a terminal of 80 columns and 24 rows.
import type { Command } from 'commander'

const WIDTH = 80
/** Every other command has the name and the options of one of Apache Kafka's scripts. */
const OWN_COMMANDS = [
  'start',
  'status',
  'stop',
  'compose',
  'containers',
  'chaos',
  'init',
  'scenario',
  'connect',
  'bench',
  'demo',
  'schema-registry',
  'lag-monitor',
  'docs',
  'completion',
]

export function programHelp(program: Command): string {
  const wrap = (text: string): string =>
    program
      .createHelp()
      .boxWrap(text, WIDTH - 2)
      .replaceAll('\n', '\n  ')
  const kafkaTools = program.commands
    .map((command) => command.name())
    .filter((name) => !OWN_COMMANDS.includes(name))
    .sort()

  return `Usage: kafkette COMMAND [options]      Kafka and Kafka Connect without a JVM
Test fixtures      kafkette start --brokers 3 -- npm test
                   kafkette compose -f compose.yaml -- pytest
                   kafkette containers -- mvn test
                   kafkette connect check orders-sink.json
Failure scenarios  kafkette chaos --records order.json --database URL -- ./app
                   kafkette scenario failover
Benchmarks         kafkette bench throughput --html report.html
Teaching           kafkette demo

${wrap(`Commands: ${OWN_COMMANDS.join(', ')}`)}
${wrap(`Kafka's tools: ${kafkaTools.join(', ')}`)}

Run "kafkette docs" for the manual, "help COMMAND" for options, or --help-all.`
}

export const START_HELP = `Usage: kafkette start [options] [-- COMMAND...]

Start a local cluster until Ctrl-C, or until the given command exits.
The command finds the brokers in KAFKA_BOOTSTRAP_SERVERS.

  kafkette start --brokers 3 --dashboard
  kafkette start --topic orders:3 --registry -- npm test

Common options:
  --brokers <count>    number of brokers (default: 1)
  --topic <name[:n]>   create a topic with n partitions; may be repeated
  --port <port>        first broker port (default: 9092, or any with a command)
  --protocol <x.y>     run as an older Kafka release, such as 3.9
  --connect <workers>  number of Kafka Connect workers
  --registry           start a schema registry
  --dashboard          serve a page that shows the cluster and injects faults
  --data-dir <path>    keep the data in this directory
  --isolation <kind>   "process" runs each broker in its own process
  --set <name=value>   set a Kafka broker config; may be repeated
  --detach             return when ready, and run until "kafkette stop"
  --json               print one line of JSON when ready

--help-all lists every option, including security, ports and the control API.`

export const CHAOS_HELP = `Usage: kafkette chaos --records order.json --database URL -- COMMAND...

Check that an application or connector keeps its guarantee under faults.
The application must read KAFKA_BOOTSTRAP_SERVERS.

  kafkette chaos --records order.json --database DATABASE_URL -- npm start
  kafkette chaos --simulate --quick --input orders -- node app.js
  kafkette chaos --connector postgres-source.json --connector s3-sink.json

Common options:
  --records <file>       one real input record as JSON, or a JSON Lines file
  --database <url>       postgres://, mysql://, mongodb://, sqlite:PATH, or a
                         variable with the URL; it needs no query
  --input <topic>        optional in real time (default: the topic it fetches)
  --expect <guarantee>   at-least-once, exactly-once, ordered or final-value
  --dead-letter <name>   a topic or table that takes rejected records
  --ignore-topic <name>  a topic or table that is not checked
  --env <name=value>     set a variable; {bootstrap} is the brokers
  --html <file>          write a replay of the run as one HTML page
  --verbose              copy the application's output to standard error

Exit codes: 0 pass, 1 violation, 2 setup error or inconclusive run.
--help-all lists every option and fault, and "kafkette docs chaos" is the guide.`
