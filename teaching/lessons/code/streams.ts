import type { Configs } from '../api/settings.ts'
import { createTopic } from './admin.ts'
import { pollInPython, subscribe } from './consumers.ts'
import { code, comment, show, type Fragment } from './fragment.ts'
import { createProducer } from './producers.ts'

/** The suffix of the application ID and of the topic's name. */
type Run = 'uncached' | 'short' | 'long' | 'suppressed'

interface ClickCount {
  readonly run: Run
  readonly sizeMs: number
  readonly graceMs: number
  readonly commitMs: number
}

/** Counts clicks in tumbling windows, and prints each result. */
export function countClicks(run: Run, windows: Configs, commits: Configs): readonly Fragment[] {
  const topic = `clicks-${run}`
  const app: ClickCount = {
    run,
    sizeMs: Number(windows['size.ms']),
    graceMs: Number(windows['grace.ms']),
    commitMs: Number(commits['commit.interval.ms']),
  }

  const group = {
    'group.id': `click-count-${run}`,
    'auto.offset.reset': 'earliest',
    'auto.commit.interval.ms': String(app.commitMs),
  }
  const configure: Fragment = {
    javascript: '',
    python: `${subscribe(topic, group).python}\n\n${emitInPython(run)}`,
    java: code`
      var props = new Properties();
      props.put("bootstrap.servers", servers);
      props.put("application.id", "click-count-${run}");
      props.put("state.dir", Files.createTempDirectory("counts").toString());`,
  }
  const start: Fragment = {
    javascript: 'await streams.start()',
    python: countInPython(app),
    java: 'streams.start();\nThread.sleep(Long.MAX_VALUE);',
    isEndless: true,
  }

  return [
    createTopic(topic),
    createProducer(),
    sendClicks(topic, run === 'suppressed' ? 21 : 20),
    configure,
    ...show(buildTopology(app), start),
  ]
}

function buildTopology({ run, sizeMs, graceMs, commitMs }: ClickCount): Fragment {
  const isSuppressed = run === 'suppressed'
  const isUncached = run === 'uncached'

  return {
    javascript: code`
      ${comment('kafkajs has no Streams API, so this is kafkette/streams.').javascript}
      const builder = new StreamsBuilder()
      builder.stream('clicks-${run}')
        .groupByKey()
        .windowedBy(TimeWindows.of({
          sizeMs: ${sizeMs}, graceMs: ${graceMs} }))
        .count({ materialized: {
          name: 'counts', storeType: 'inMemory' } })
        ${isSuppressed && '.suppress(Suppressed.untilWindowCloses())'}
        .toStream()
        .foreach((_, count) => console.log(count))

      const topology = builder.build()
      const streams = new KafkaStreams(topology, {
        bootstrapServers: brokers.join(),
        applicationId: 'click-count-${run}',
        commitIntervalMs: ${commitMs},
        cacheMaxBytes: ${isUncached && 0},
      })`,
    python: '',
    java: code`
      var builder = new StreamsBuilder();
      var text = Serdes.String();
      builder.stream("clicks-${run}",
          Consumed.with(text, text))
        .groupByKey()
        .windowedBy(TimeWindows.ofSizeAndGrace(
          Duration.ofMillis(${sizeMs}),
          Duration.ofMillis(${graceMs})))
        .count()
        ${isSuppressed && '.suppress(Suppressed.untilWindowCloses(\n  Suppressed.BufferConfig.unbounded()))'}
        .toStream()
        .foreach((window, count) ->
          System.out.println(count));

      props.put("commit.interval.ms", ${commitMs});
      props.put("statestore.cache.max.bytes", ${isUncached && 0});
      var streams =
        new KafkaStreams(builder.build(), props);`,
    close: { javascript: 'await streams.close()', python: 'consumer.close()', java: 'streams' },
  }
}

function countInPython({ run, sizeMs, graceMs }: ClickCount): string {
  const missing =
    'confluent-kafka has no Streams API. A plain consumer counts in memory, and your own function emits the results.'
  const count = code`
    _, ms = record.timestamp()
    counts[ms // size] += 1
    emit(counts, ms)`

  return code`
    ${comment(missing).python}
    size = ${sizeMs}
    grace = ${run === 'suppressed' && graceMs}
    counts = Counter()
    ${pollInPython(count)}`
}

/** The rounds ask when results are emitted, so only the full program has this function. */
function emitInPython(run: Run): string {
  if (run !== 'suppressed') return 'def emit(counts, ms):\n    print(counts[ms // size])'

  return code`
    def emit(counts, ms):
        for window in list(counts):
            if (window + 1) * size + grace <= ms:
                print(counts.pop(window))`
}

/** Sends a click every 100 ms in the background. */
function sendClicks(topic: string, count: number): Fragment {
  return {
    javascript: code`
      async function sendClicks() {
        const start = Math.floor(Date.now() / 1000) * 1000
        for (let i = 0; i < ${count}; i++) {
          await setTimeout(100)
          const click = { key: 'home', value: 'click', timestamp: String(start + i * 100) }
          await producer.send({ topic: '${topic}', messages: [click] })
        }
      }
      sendClicks()`,
    python: code`
      def send_clicks():
          start = int(time.time()) * 1000
          for i in range(${count}):
              time.sleep(0.1)
              producer.produce("${topic}", "click", "home", timestamp=start + i * 100)

      Thread(target=send_clicks).start()`,
    java: code`
      var start = System.currentTimeMillis() / 1000 * 1000;
      var timer = new Timer(true);
      for (var i = 0; i < ${count}; i++) {
        var click = new ProducerRecord<>("${topic}", 0, start + i * 100, "home", "click");
        timer.schedule(new TimerTask() {
          public void run() { producer.send(click); }
        }, 1000 + i * 100);
      }`,
  }
}
