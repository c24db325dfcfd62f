/**
 * Checks that apply only to built images: the user, the directories, and path compatibility with other Kafka images.
 */
import assert from 'node:assert/strict'
import { chmodSync, chownSync, existsSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { hostOf } from '../cluster/network.ts'
import { until } from '../cluster/topic.ts'
import { useCompanions } from './companions.ts'
import { Container, type ContainerSpec, createVolume } from './container.ts'
import type { Run, RunContext } from './run.ts'

interface Usage extends Pick<ContainerSpec, 'env' | 'user' | 'command'> {
  /** The volume's mount point, and the log directory relative to it. */
  readonly volume: readonly [target: string, logDirectory: string]
  /** Shell commands that must succeed in the container. */
  readonly checks: readonly string[]
}

const LIST = '--bootstrap-server localhost:9092 --list'
const NODE = {
  NODE_ID: '1',
  PROCESS_ROLES: 'broker,controller',
  LISTENERS: 'PLAINTEXT://:9092,CONTROLLER://:9093',
  ADVERTISED_LISTENERS: 'PLAINTEXT://kafka:9092',
  CONTROLLER_LISTENER_NAMES: 'CONTROLLER',
  CONTROLLER_QUORUM_VOTERS: '1@kafka:9093',
}

/** Typical compose configurations of the Kafka images that Ottla's broker image can replace. */
const USAGES: Readonly<Record<string, Usage>> = {
  'no settings': {
    volume: ['/var/lib/kafka/data', ''],
    checks: ['[ "$(id -u)" = 1000 ]', '! touch /var/lib/kafka/file', 'nc -z kafka 9092', `kafka-topics.sh ${LIST}`],
  },
  'apache/kafka': {
    env: { ...prefixed('KAFKA_'), KAFKA_LOG_DIRS: '/tmp/kraft-combined-logs' },
    command: ['/etc/kafka/docker/run'],
    volume: ['/tmp/kraft-combined-logs', ''],
    checks: [
      `/opt/kafka/bin/kafka-topics.sh ${LIST}`,
      '/opt/kafka/bin/kafka-cluster.sh cluster-id --bootstrap-server localhost:9092',
    ],
  },
  'cp-kafka': {
    env: { ...prefixed('KAFKA_'), CLUSTER_ID: 'b3R0bGEtY29tcG9zZS0wMQ', KAFKA_JMX_PORT: '9101' },
    command: ['bash', '-c', 'exec /etc/confluent/docker/run'],
    volume: ['/var/lib/kafka/data', ''],
    checks: [
      `/usr/bin/kafka-topics ${LIST}`,
      'kafka-broker-api-versions --bootstrap-server kafka:9092',
      'cub kafka-ready -b kafka:9092 1 60',
      '! cub kafka-ready -b kafka:9092 2 5',
      '! cub sr-ready kafka 8081 1',
    ],
  },
  Bitnami: {
    env: { ...prefixed('KAFKA_CFG_'), ALLOW_PLAINTEXT_LISTENER: 'yes' },
    user: '1001:0',
    volume: ['/bitnami/kafka', 'data'],
    checks: [`kafka-topics.sh ${LIST}`, `/opt/bitnami/kafka/bin/kafka-topics.sh ${LIST}`],
  },
}

export const imageRuns: Readonly<Record<string, Run>> = {
  async 'broker-image'(context) {
    for (const [name, usage] of Object.entries(USAGES)) {
      await withContainer(context, 'broker', usage)
      context.say(`${name}: healthy, data on the volume, tools work, clean stop`)
    }
  },

  async 'platform-image'(context) {
    const usage: Usage = { volume: ['/var/lib/kafka/data', ''], checks: ['cub sr-ready localhost 8081 30'] }
    await withContainer(context, 'platform', usage, (host) =>
      useCompanions({ 'schema-registry': host, connect: host, 'rest-proxy': host, console: host }),
    )
    context.say('the companions work')
  },
}

function prefixed(prefix: string): Record<string, string> {
  return Object.fromEntries(Object.entries(NODE).map(([name, value]) => [`${prefix}${name}`, value]))
}

async function withContainer(
  { images, hosts }: RunContext,
  target: string,
  { volume: [mountPoint, logDirectory], checks, ...options }: Usage,
  use?: (host: string) => Promise<void>,
): Promise<void> {
  const image = images[target]!
  // Like a new named volume, inherit the owner and mode of the image's mount point. The image has no mount points under
  // /tmp.
  const volume = createVolume()
  if (!mountPoint.startsWith('/tmp/')) {
    const { uid, gid, mode } = statSync(join(image.root, mountPoint))
    chownSync(volume, uid, gid)
    chmodSync(volume, mode)
  }
  const mounts = [
    { source: createVolume(), target: '/tmp' },
    { source: volume, target: mountPoint },
  ]
  const place = await hosts.add(['kafka'])
  const container = new Container({ image, network: hosts.network, place, hostname: 'kafka', mounts, ...options })
  await until('the container is healthy', () => container.isHealthy())
  assert.ok(existsSync(join(volume, logDirectory, 'meta.properties')), `no data in ${mountPoint}\n${container.output}`)
  for (const check of checks) await container.exec(['sh', '-c', check])
  await use?.(hostOf(place))
  await container.stop()
  await assert.rejects(container.exec(image.healthCheck))
  await hosts.remove(place)
}
