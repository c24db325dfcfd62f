import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { AppProcess, type BrokerProcess, findJava, flinkJars } from '@ottla/rig'
import { driverPathOf, type Engine } from './engines.ts'
import type { Source } from './input.ts'
import { type Query, sourceColumns } from './queries.ts'

export interface FlinkVersions {
  readonly flinkVersion: string
  readonly flinkConnectorVersion: string
}

type Options = Readonly<Record<string, string>>

const START_MS_MAX = 120_000

/** Starts one JVM for all queries with a state backend, so that Flink's code stays compiled between them. */
export async function startFlink(
  broker: BrokerProcess,
  { flinkVersion, flinkConnectorVersion }: FlinkVersions,
  backend: 'hashmap' | 'rocksdb',
): Promise<Engine & { readonly process: AppProcess }> {
  const [{ java }, jars] = [await findJava(), await flinkJars(flinkVersion, flinkConnectorVersion)]
  const name = `flink ${flinkVersion}${backend === 'rocksdb' ? ', RocksDB' : ''}`
  const app = new AppProcess(name, java, [
    // The parallel collector spends the least CPU time for each record.
    ...['-Xmx2G', '-XX:+UseParallelGC'],
    // Flink leaves large files in its temporary directory.
    `-Djava.io.tmpdir=${broker.folder}`,
    ...['lang', 'util'].map((part) => `--add-opens=java.base/java.${part}=ALL-UNNAMED`),
    ...['-cp', join(jars, '*'), driverPathOf('FlinkBench.java')],
  ])
  const [, port] = await app.printed(/^listening on (\d+)\n/m, START_MS_MAX)
  const post = async (path: string, body: string) => {
    const response = await fetch(`http://127.0.0.1:${port}${path}`, { method: 'POST', body })
    const text = await response.text()
    if (!response.ok) throw new Error(`${name} failed: ${text}`)
  }
  return {
    name,
    usesRocksDb: backend === 'rocksdb',
    process: app,
    async start(query, run, { commitIntervalMs }) {
      const stateDir = join(broker.folder, `${run}-state`)
      const settings = Object.entries(chooseSettings(query, backend, stateDir, commitIntervalMs))
      const script = [
        settings.map((setting) => setting.join('=')).join('\n'),
        ...query.sources.map((source) => declareSource(source, query, run, broker.bootstrap)),
        declareSink(query, run, broker.bootstrap),
        `INSERT INTO results ${query.flink ?? query.ksql}`,
      ]
      await post('/start', script.join(';'))
      return { process: app, stop: () => post('/stop', '') }
    },
  }
}

function chooseSettings(
  { results, usesEventTime }: Query,
  backend: string,
  stateDir: string,
  commitIntervalMs: number,
): Options {
  return {
    'parallelism.default': '1',
    'pipeline.object-reuse': 'true',
    'state.backend.type': backend,
    'execution.checkpointing.incremental': String(backend === 'rocksdb'),
    'execution.checkpointing.mode': 'AT_LEAST_ONCE',
    'execution.checkpointing.interval': `${commitIntervalMs} ms`,
    'execution.checkpointing.dir': pathToFileURL(stateDir).href,
    'restart-strategy.type': 'none',
    'table.local-time-zone': 'UTC',
    'rest.bind-address': '127.0.0.1',
    'jobmanager.bind-host': '127.0.0.1',
    'taskmanager.bind-host': '127.0.0.1',
    'taskmanager.host': '127.0.0.1',
    // A mini-batch corresponds to the record cache of Streams. Flink's windows buffer their input without it.
    ...('groupsOf' in results &&
      !usesEventTime && {
        'table.exec.mini-batch.enabled': 'true',
        'table.exec.mini-batch.allow-latency': `${commitIntervalMs} ms`,
        'table.exec.mini-batch.size': '1000000',
      }),
  }
}

function declareSource(source: Source, { usesEventTime }: Query, run: string, bootstrap: string): string {
  const { key, values } = sourceColumns[source]
  const isTable = source === 'persons'
  const columns = [`${key} BIGINT`, values, 'date_time BIGINT']
  if (usesEventTime) {
    columns.push("event_time TIMESTAMP_LTZ(3) METADATA FROM 'timestamp'")
    columns.push("WATERMARK FOR event_time AS event_time - INTERVAL '4' SECOND")
  }
  if (isTable) columns.push(`PRIMARY KEY (${key}) NOT ENFORCED`)
  return declareTable(source, columns.join(', '), {
    ...(isTable
      ? { connector: 'upsert-kafka' }
      : { connector: 'kafka', 'key.fields': key, 'scan.startup.mode': 'earliest-offset' }),
    topic: `${run}-${source}`,
    'properties.bootstrap.servers': bootstrap,
    'properties.group.id': run,
    'properties.max.poll.records': '5000',
  })
}

function declareSink({ flinkColumns }: Query, run: string, bootstrap: string): string {
  return declareTable('results', flinkColumns, {
    ...(flinkColumns.includes('PRIMARY KEY')
      ? { connector: 'upsert-kafka' }
      : { connector: 'kafka', 'key.fields': flinkColumns.split(' ')[0]! }),
    topic: `${run}-out`,
    'sink.delivery-guarantee': 'at-least-once',
    'value.json.encode.decimal-as-plain-number': 'true',
    'properties.bootstrap.servers': bootstrap,
    'properties.batch.size': '262144',
    'properties.linger.ms': '100',
  })
}

function declareTable(name: string, columns: string, options: Options): string {
  const all = { 'key.format': 'raw', 'value.format': 'json', 'value.fields-include': 'EXCEPT_KEY', ...options }
  const list = Object.entries(all).map(([option, value]) => `'${option}' = '${value}'`)
  return `CREATE TABLE ${name} (${columns}) WITH (${list.join(', ')})`
}
