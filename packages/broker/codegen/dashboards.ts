import { checked } from './query-check.ts'

/** One dashboard panel: a title, a Grafana unit, and a PromQL query. The query's `by (...)` labels form the legend. */
type Panel = readonly [title: string, unit: string, query: string]

interface Dashboard {
  /** The label that the user can filter by, and a metric that has all values of that label. */
  readonly filter: readonly [label: string, metric: string]
  readonly panels: readonly Panel[]
}

const NODE = 'instance, broker'
const CLIENT = 'user, client_id'
const GROUP = 'consumergroup, topic'

/** Adds `$filter`, the placeholder for the values selected at the top of the dashboard, to a metric's selector. */
const selector = (metric: string) => (metric.endsWith('}') ? metric.replace(/}$/, ', $filter}') : `${metric}{$filter}`)
const sum = (metric: string, by: string) => `sum by (${by}) (${selector(metric)})`
const max = (metric: string, by: string) => `max by (${by}) (${selector(metric)})`
const rate = (metric: string, by: string) => `sum by (${by}) (rate(${selector(metric)}[$__rate_interval]))`
const p99 = (buckets: string, by: string) => `histogram_quantile(0.99, ${rate(buckets, `le, ${by}`)})`
const top = (query: string) => `topk(20, ${query})`

const dashboards: Readonly<Record<string, Dashboard>> = {
  broker: {
    filter: ['instance', 'kafka_server_broker_state'],
    panels: [
      ['Active controllers', 'short', sum('kafka_controller_active_controllers', 'job')],
      ['Offline partitions', 'short', max('kafka_controller_offline_partitions', 'job')],
      ['Under-replicated partitions', 'short', sum('kafka_server_under_replicated_partitions', NODE)],
      ['Bytes in', 'Bps', rate('kafka_server_bytes_in_total', NODE)],
      ['Bytes out', 'Bps', rate('kafka_server_bytes_out_total', NODE)],
      ['Replication bytes in', 'Bps', rate('kafka_server_replication_bytes_in_total', NODE)],
      ['Requests', 'reqps', rate('kafka_network_requests_total', 'request')],
      ['Produce time, p99', 'ms', p99('kafka_network_request_total_time_ms_bucket{request="Produce"}', NODE)],
      ['Local time of requests, p99', 'ms', p99('kafka_network_request_local_time_ms_bucket', 'request')],
      ['Event loop idle', 'percentunit', rate('kafka_server_request_handler_idle_seconds_total', NODE)],
      ['Resident memory', 'bytes', sum('process_resident_memory_bytes', NODE)],
      ['Free disk space', 'bytes', max('kafka_log_directory_usable_bytes', 'instance, directory')],
      ['Leaders', 'short', sum('kafka_server_leaders', NODE)],
      ['ISR shrinks', 'ops', rate('kafka_server_isr_shrinks_total', NODE)],
      ['Waiting operations', 'short', sum('kafka_server_delayed_operations', 'delayed_operation')],
    ],
  },
  topics: {
    filter: ['topic', 'kafka_server_bytes_in_total'],
    panels: [
      ['Records in', 'short', top(rate('kafka_server_messages_in_total', 'topic'))],
      ['Bytes in', 'Bps', top(rate('kafka_server_bytes_in_total', 'topic'))],
      ['Bytes out', 'Bps', top(rate('kafka_server_bytes_out_total', 'topic'))],
      ['Size of all replicas', 'bytes', top(sum('kafka_log_size_bytes', 'topic'))],
      ['Largest partitions', 'bytes', top(max('kafka_log_size_bytes', 'topic, partition'))],
      ['Under-replicated partitions', 'short', top(sum('kafka_cluster_partition_under_replicated', 'topic'))],
      ['Failed appends', 'ops', top(rate('kafka_server_failed_produce_requests_total', 'topic'))],
      ['Failed reads', 'ops', top(rate('kafka_server_failed_fetch_requests_total', 'topic'))],
      [
        'Offsets blocked by open transactions',
        'short',
        top(max('kafka_cluster_partition_last_stable_offset_lag', 'topic')),
      ],
    ],
  },
  clients: {
    filter: ['instance', 'kafka_server_broker_state'],
    panels: [
      ['Connections', 'short', sum('kafka_network_listener_connections', 'listener')],
      ['New connections', 'ops', rate('kafka_network_connection_creation_total', 'listener')],
      [
        'Client libraries',
        'short',
        top(sum('kafka_network_client_software_connections', 'client_software_name, client_software_version')),
      ],
      ['Produce rate under a quota', 'Bps', top(sum('kafka_server_quota_rate{quota="Produce"}', CLIENT))],
      ['Fetch rate under a quota', 'Bps', top(sum('kafka_server_quota_rate{quota="Fetch"}', CLIENT))],
      ['Request time under a quota', 'percent', top(sum('kafka_server_quota_rate{quota="Request"}', CLIENT))],
      ['Throttle time per second', 'ms', top(rate('kafka_server_quota_throttle_time_ms_total', `quota, ${CLIENT}`))],
      ['Errors', 'ops', top(rate('kafka_network_request_errors_total{error!="NONE"}', 'request, error'))],
      [
        'Versions of Produce and Fetch',
        'reqps',
        rate('kafka_network_requests_total{request=~"Produce|Fetch"}', 'request, version'),
      ],
    ],
  },
  lag: {
    filter: ['consumergroup', 'kafka_consumergroup_members'],
    panels: [
      ['Lag in seconds', 's', top(max('kafka_consumergroup_lag_seconds', GROUP))],
      ['Lag in records', 'short', top(sum('kafka_consumergroup_lag', GROUP))],
      ['Stalled for', 's', top(max('kafka_consumergroup_stalled_seconds', `${GROUP}, partition`))],
      ['Lag by partition', 'short', top(max('kafka_consumergroup_lag', `${GROUP}, partition`))],
      [
        'Offsets committed per second',
        'short',
        top(rate('kafka_consumergroup_current_offset', GROUP).replace('rate(', 'deriv(')),
      ],
      ['Members', 'short', top(max('kafka_consumergroup_members', 'consumergroup'))],
    ],
  },
}

/** The files of `deploy/monitoring/grafana`, by path. */
export const dashboardFiles = Object.fromEntries(
  Object.entries(dashboards).map(([name, dashboard]) => [
    `deploy/monitoring/grafana/${name}.json`,
    () => `${JSON.stringify(modelOf(name, dashboard), null, 2)}\n`,
  ]),
)

const datasource = { type: 'prometheus', uid: '$datasource' }
const GRID = { columns: 3, w: 8, h: 8 }

function modelOf(name: string, { filter: [label, metric], panels }: Dashboard): object {
  const variable = (of: string, series: string) => ({
    name: of,
    type: 'query',
    datasource,
    query: `label_values(${checked(series)}, ${of})`,
    refresh: 2,
  })
  const list = [
    { name: 'datasource', type: 'datasource', query: 'prometheus' },
    variable('job', 'kafka_server_broker_state'),
    { ...variable(label, `${metric}{job="$job"}`), multi: true, includeAll: true, allValue: '.*' },
  ]
  return {
    uid: `ottla-${name}`,
    title: `Ottla: ${name}`,
    schemaVersion: 39,
    refresh: '30s',
    time: { from: 'now-1h', to: 'now' },
    templating: { list },
    panels: panels.map((panel, index) => panelOf(panel, index, `job="$job", ${label}=~"$${label}"`)),
  }
}

function panelOf([title, unit, query]: Panel, index: number, filter: string): object {
  const { columns, w, h } = GRID
  const labels = /by \((?:le, )?([^)]*)\)/.exec(query)![1]!.split(', ')
  const expr = checked(query.split('$filter').join(filter))
  return {
    id: index + 1,
    type: 'timeseries',
    title,
    datasource,
    gridPos: { x: (index % columns) * w, y: Math.floor(index / columns) * h, w, h },
    fieldConfig: { defaults: { unit, min: 0 } },
    targets: [{ refId: 'A', expr, legendFormat: labels.map((label) => `{{${label}}}`).join(' ') }],
  }
}
