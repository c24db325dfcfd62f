import { boolean, double, int32, int64, list, password, setting, string } from '@ottla/platform/config'
import { parseAddress } from '../listeners.ts'

/** What the broker says about itself. */
export const metricsSettings = {
  'metrics.listen': setting(
    string()
      .refine('HOST:PORT, with a port from 0 to 65535', (text) => parseAddress(text) !== undefined)
      .unset(),
    'read-only',
    'Serve /metrics, /health, /version and /jolokia on this address; without it they are not served. Apache Kafka does not have this setting.',
  ),
  'metrics.partitions.enable': setting(
    boolean().default('true'),
    'cluster-wide',
    'Report the metrics that have a series for each partition. Apache Kafka does not have this setting.',
  ),
  'metrics.group.lag.enable': setting(
    boolean().default('true'),
    'cluster-wide',
    'Measure the lag of consumer groups while metrics are served or exported. Apache Kafka does not have this setting.',
  ),
  'group.lag.history.enable': setting(
    boolean().default('true'),
    'cluster-wide',
    'Keep the lag of groups for a week, for the console and the admin client. Apache Kafka does not have this setting.',
  ),
  'metrics.measure.interval.ms': setting(
    int32().min(100).default('15000'),
    'cluster-wide',
    'Measure the lag of groups and the free space of disks this often. Apache Kafka does not have this setting.',
  ),
  'request.slow.threshold.ms': setting(
    int32().min(0).unset(),
    'cluster-wide',
    'Log a warning for requests that take this much longer than they asked to wait. Apache Kafka does not have this setting.',
  ),
  'otlp.endpoint': setting(
    string().refine('an http or https URL without a user name or password', isCollectorUrl).unset(),
    'read-only',
    'Send metrics of the broker, metrics that clients push, and traces to this OpenTelemetry collector over HTTP. Apache Kafka does not have this setting.',
  ),
  'otlp.headers': setting(
    password().unset(),
    'read-only',
    'Send these HTTP headers to the collector, as comma-separated NAME=VALUE pairs. Apache Kafka does not have this setting.',
  ),
  'otlp.metrics.interval.ms': setting(
    int32().min(0).default('60000'),
    'read-only',
    'Send the metrics of the broker to the collector this often; 0 sends none. Apache Kafka does not have this setting.',
  ),
  'otlp.traces.sample.ratio': setting(
    double().min(0).max(1).default('0'),
    'cluster-wide',
    'Send this share of requests to the collector as spans. Apache Kafka does not have this setting.',
  ),
  'metric.reporters': setting(
    list().default('org.apache.kafka.common.metrics.JmxReporter'),
    'cluster-wide',
    'Java classes that report metrics; here metrics are read in the form that Prometheus reads.',
    { importance: 'low', support: 'no-effect' },
  ),
  'auto.include.jmx.reporter': setting(
    boolean().default('true'),
    'read-only',
    'Former switch of the report over JMX, which only Java has.',
    { importance: 'low', support: 'no-effect', isLegacy: true },
  ),
  'metrics.num.samples': setting(
    int32().min(1).default('2'),
    'read-only',
    "Number of windows over which Java's metrics are taken; ours are totals and histograms.",
    { importance: 'low', support: 'no-effect' },
  ),
  'metrics.sample.window.ms': setting(int64().min(1).default('30000'), 'read-only', 'Length of one such window.', {
    importance: 'low',
    support: 'no-effect',
  }),
  'metrics.recording.level': setting(
    string().oneOf(['INFO', 'DEBUG', 'TRACE']).default('INFO'),
    'read-only',
    "Detail of Java's metrics: INFO, DEBUG or TRACE.",
    { importance: 'low', support: 'no-effect' },
  ),
  'kafka.metrics.reporters': setting(
    list().default(''),
    'read-only',
    'Java classes that report the older kind of metrics.',
    { importance: 'low', support: 'no-effect' },
  ),
  'kafka.metrics.polling.interval.secs': setting(
    int32().min(1).default('10'),
    'read-only',
    'How often those classes report.',
    { importance: 'low', support: 'no-effect' },
  ),
  'telemetry.max.bytes': setting(
    int32().min(1).default('1048576'),
    'read-only',
    'Refuse metrics of a client that are larger than this.',
    { importance: 'low' },
  ),
}

function isCollectorUrl(text: string): boolean {
  if (!URL.canParse(text)) return false
  const { protocol, username, password } = new URL(text)
  return ['http:', 'https:'].includes(protocol) && username === '' && password === ''
}
