/**
 * Replays the steps of Testcontainers' Kafka modules. Each starts a shell that waits for a script, learns the published
 * port, copies the script into the container, and waits for the broker.
 */
import assert from 'node:assert/strict'
import { renameSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { CLIENTS } from '../cluster/network.ts'
import { until } from '../cluster/topic.ts'
import { Container } from './container.ts'
import { publishPort } from './published-port.ts'
import { roundTrip } from './round-trip.ts'
import type { Run, RunContext } from './run.ts'
import { createWritableImage } from './writable-image.ts'

interface Module {
  /** The port for clients, and the one for brokers. */
  readonly ports: readonly [number, number]
  readonly env: Readonly<Record<string, string>>
  readonly steps: readonly string[]
  /** The log line to wait for. Without one, the module waits for the image's health check. */
  readonly readyLine?: RegExp
  /** Arguments of `kafka-configs --describe`, and what it must print. */
  readonly describes?: readonly [string, RegExp]
}

const DOCKER = '/etc/confluent/docker'
const SCRIPT = '/tmp/start.sh'
const PUBLISHED_PORT = 32_001
const UNFENCED = /Transitioning from RECOVERY to RUNNING/
const KRAFT = {
  CLUSTER_ID: '4L6g3nShT-eMCtK--X86sw',
  KAFKA_NODE_ID: '1',
  KAFKA_PROCESS_ROLES: 'broker,controller',
  KAFKA_CONTROLLER_LISTENER_NAMES: 'CONTROLLER',
  KAFKA_CONTROLLER_QUORUM_VOTERS: '1@localhost:9094',
}
const LAUNCH = [`. ${DOCKER}/bash-config`, `${DOCKER}/configure`, `${DOCKER}/launch`]

const appendFormat = (flags: string) => [
  `sed -i /KAFKA_ZOOKEEPER_CONNECT/d ${DOCKER}/configure`,
  `echo 'kafka-storage format --ignore-formatted -c /etc/kafka/kafka.properties ${flags}' >>${DOCKER}/configure`,
]

const java = { ports: [9092, 9093], env: KRAFT, readyLine: UNFENCED } as const
const others = { ports: [9093, 9092], env: { ...KRAFT, KAFKA_BROKER_ID: '1' } } as const

const MODULES: Readonly<Record<string, Module>> = {
  'Node.js': { ...others, steps: [`${DOCKER}/run`] },
  'Node.js, with a SCRAM user': {
    ...others,
    steps: [...appendFormat('-t $CLUSTER_ID --add-scram "SCRAM-SHA-512=[name=app,password=secret]"'), `${DOCKER}/run`],
    describes: ['--entity-type users', /'app'.*SCRAM-SHA-512/],
  },
  'Java, KafkaContainer': { ...java, steps: ['/etc/kafka/docker/run'] },
  'Java, ConfluentKafkaContainer': { ...java, steps: [`${DOCKER}/run`] },
  Go: {
    ...others,
    env: { ...others.env, CLUSTER_ID: 'test-cluster', KAFKA_REST_BOOTSTRAP_SERVERS: 'PLAINTEXT://0.0.0.0:9093' },
    steps: [...appendFormat('-t "$(kafka-storage random-uuid)"'), `echo >${DOCKER}/ensure`, ...LAUNCH],
    readyLine: UNFENCED,
  },
  'Python, with KRaft': {
    ...others,
    env: { ...others.env, CLUSTER_ID: 'MkU3OEVBNTcwNTJENDM2Qk' },
    steps: [...appendFormat('-t $CLUSTER_ID'), ...LAUNCH],
    readyLine: /Kafka Server started/,
  },
  'Python, with ZooKeeper': {
    ...others,
    env: { KAFKA_BROKER_ID: '1', KAFKA_ZOOKEEPER_CONNECT: 'localhost:2181' },
    steps: ['echo clientPort=2181 >zookeeper.properties', 'zookeeper-server-start zookeeper.properties &', ...LAUNCH],
    readyLine: /\[KafkaServer id=\d+\] started/,
  },
  'a script that edits kafka.properties': {
    ...java,
    steps: [`${DOCKER}/configure`, 'echo num.partitions=7 >>/etc/kafka/kafka.properties', `${DOCKER}/launch`],
    describes: ['--broker 1 --all', / num\.partitions=7 /],
  },
}

export const testcontainersRuns: Readonly<Record<string, Run>> = {
  async testcontainers(context) {
    for (const [name, module] of Object.entries(MODULES)) {
      await replay(module, context)
      context.say(`${name}: ready, and a group reads records through the published port`)
    }
  },
}

async function replay(
  { ports, env, steps, readyLine, describes }: Module,
  { images, hosts }: RunContext,
): Promise<void> {
  const { network } = hosts
  const hostname = '3f9c2a71be04'
  const place = await hosts.add([hostname])
  const image = await createWritableImage(images.broker!, network)
  const listeners = Object.entries({
    PLAINTEXT: ports[0],
    BROKER: ports[1],
    ...(env.KAFKA_PROCESS_ROLES && { CONTROLLER: 9094 }),
  })
  const variables = {
    KAFKA_LISTENERS: listeners.map(([name, port]) => `${name}://0.0.0.0:${port}`).join(),
    KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: listeners.map(([name]) => `${name}:PLAINTEXT`).join(),
    KAFKA_INTER_BROKER_LISTENER_NAME: 'BROKER',
    KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR: '1',
    KAFKA_OFFSETS_TOPIC_NUM_PARTITIONS: '1',
    KAFKA_LOG_FLUSH_INTERVAL_MESSAGES: '9223372036854775807',
    KAFKA_GROUP_INITIAL_REBALANCE_DELAY_MS: '0',
    ...env,
  }
  // Unlike the modules, the replay stops at any step that fails.
  const command = ['sh', '-c', `until [ -f ${SCRIPT} ]; do sleep 0.1; done; sh -e ${SCRIPT}`]
  const container = new Container({ image, network, place, hostname, command, env: variables })
  const server = await publishPort(PUBLISHED_PORT, place, ports[0])
  const [address, inside] = [`localhost:${PUBLISHED_PORT}`, `${hostname}:${ports[1]}`]
  const script = [`export KAFKA_ADVERTISED_LISTENERS=PLAINTEXT://${address},BROKER://${inside}`, ...steps].join('\n')
  writeFileSync(join(image.root, `${SCRIPT}.part`), script)
  renameSync(join(image.root, `${SCRIPT}.part`), join(image.root, SCRIPT))

  await until('the broker is ready', () => {
    container.assertRunning()
    return readyLine?.test(container.log) ?? container.isHealthy()
  })
  await roundTrip({ network, place: CLIENTS, address })
  if (describes !== undefined) {
    const describe = `kafka-configs --bootstrap-server ${inside} --describe ${describes[0]}`
    assert.match(await container.exec(describe.split(' ')), describes[1])
  }
  server.close()
  await container.kill()
  await hosts.remove(place)
}
