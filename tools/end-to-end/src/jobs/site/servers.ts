/** Starts each server of a job as a process of its own, and puts its address into the site's environment. */
import { join } from 'node:path'
import { BrokerProcess, freePort, workspaceFolder } from '@ottla/rig'
import { startMinio } from '@ottla/tiered-storage/testing'
import type { Status } from '../observer.ts'
import type { Site } from './site.ts'

/** These save CPU time, and let retention act within a cell. All timeouts keep their defaults. */
export const BROKER_SETTINGS = {
  'offsets.topic.num.partitions': '3',
  'transaction.state.log.num.partitions': '3',
  'log.initial.task.delay.ms': '0',
  'log.retention.check.interval.ms': '3000',
}

export function formatOverrides(settings: Readonly<Record<string, string>>): string {
  return Object.entries(settings)
    .map(([name, value]) => `--override "${name}=${value}"`)
    .join(' ')
}

export async function startBroker(site: Site): Promise<string> {
  const broker = await BrokerProcess.launch(site.brokerProgram, { settings: BROKER_SETTINGS, readyWithinMs: 180_000 })
  site.add('broker', broker)
  site.defer(() => broker.dispose())
  site.env.OTTLA_BOOTSTRAP_SERVER = broker.bootstrap
  return broker.bootstrap
}

export async function startRegistry(site: Site): Promise<string> {
  const address = `127.0.0.1:${await freePort()}`
  site.env.OTTLA_REGISTRY = `http://${address}`
  await site.serve(
    'registry',
    `ottla schema-registry start --defaults safe-v2 --listen ${address}`,
    `http://${address}/subjects`,
  )
  return site.env.OTTLA_REGISTRY
}

export async function startWorker(site: Site, name = 'worker'): Promise<void> {
  const url = `http://127.0.0.1:${await freePort()}`
  const settings = [
    `bootstrap.servers=${site.env.OTTLA_BOOTSTRAP_SERVER}`,
    `listeners=${url}`,
    'group.id=connect',
    ...['key', 'value'].map((part) => `${part}.converter=org.apache.kafka.connect.json.JsonConverter`),
    ...['config', 'offset', 'status'].map(
      (kind) => `${kind}.storage.topic=connect-${kind}\n${kind}.storage.replication.factor=1`,
    ),
    ...['offset', 'status'].map((kind) => `${kind}.storage.partitions=1`),
  ]
  site.write(`${name}.properties`, settings.join('\n'))
  site.env.OTTLA_CONNECT_URL ??= url
  await site.serve(name, `ottla connect start ${name}.properties --defaults safe-v2`, `${url}/health`)
}

export async function startSqlServer(site: Site, name = 'sql'): Promise<string> {
  const [url, probes] = [`http://127.0.0.1:${await freePort()}`, `127.0.0.1:${await freePort()}`]
  const overrides = formatOverrides({
    listeners: url,
    'metrics.listen': probes,
    'bootstrap.servers': '$OTTLA_BOOTSTRAP_SERVER',
    ...(site.env.OTTLA_REGISTRY && { 'ksql.schema.registry.url': '$OTTLA_REGISTRY' }),
    'ksql.connect.url': '$OTTLA_CONNECT_URL',
    'ksql.streams.state.dir': join(site.folder, `${name}-state`),
  })
  site.env.OTTLA_SQL_URL ??= url
  const program = join(workspaceFolder(), 'apps/sql-server/bin/ottla-sql.js')
  await site.serve(name, `node "${program}" ${overrides}`, `http://${probes}/health/ready`)
  return url
}

/** Starts MinIO with one bucket. */
export async function startStore(site: Site, bucket: string) {
  let minio = await startMinio()
  site.defer(() => minio.stop())
  await minio.createBucket(bucket)
  Object.assign(site.env, {
    S3_ENDPOINT: `http://127.0.0.1:${await site.route('store', Number(new URL(minio.endpoint).port))}`,
    AWS_REGION: minio.region,
    AWS_ACCESS_KEY_ID: minio.accessKeyId,
    AWS_SECRET_ACCESS_KEY: minio.secretAccessKey,
  })
  return {
    current: () => minio,
    async setSecret(secret: string): Promise<void> {
      site.excuse('store')
      minio = await minio.restart(secret)
    },
  }
}

/** Returns the problems of the cluster and its services, one in each line. */
export async function readHealth(site: Site): Promise<Status> {
  const { code, stdout, output } = await site.attempt('ottla cluster health --services -o ndjson')
  const problems = stdout
    .split('\n')
    .filter(Boolean)
    .map((line) =>
      Object.values(JSON.parse(line))
        .flat()
        .filter((value) => value !== null)
        .join(' '),
    )
  return { isClean: code === 0 && problems.length === 0, text: problems.join('\n') || output }
}
