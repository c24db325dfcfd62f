import { cpSync, mkdirSync, mkdtempSync, realpathSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import { type Client, type Consumer, connect, type ShareConsumer, string, succeeded } from '@ottla/client'
import { BrokerProcess, type BrokerProgram, freePorts, ToolError } from '@ottla/rig'
import { KafkaStreams, StreamsBuilder } from '@ottla/streams'
import type { Setup, Step } from './recording.ts'

export const CLUSTER_ID = 'T3R0bGEtZ29sZGVuLWRhdA'

/** The settings of the broker used for the recording. */
const SETTINGS = {
  'controller.listener.names': 'CONTROLLER',
  'offsets.topic.replication.factor': '1',
  'offsets.topic.num.partitions': '2',
  'transaction.state.log.replication.factor': '1',
  'transaction.state.log.min.isr': '1',
  'transaction.state.log.num.partitions': '2',
  'share.coordinator.state.topic.replication.factor': '1',
  'share.coordinator.state.topic.min.isr': '1',
  'share.coordinator.state.topic.num.partitions': '2',
  'group.initial.rebalance.delay.ms': '0',
  'log.initial.task.delay.ms': '86400000',
}

type Recorded = [
  partition: number,
  timestampMs: number,
  key: string | null,
  value: string | null,
  headers?: Record<string, string | null>,
]

const word = (constant: string) => constant.toLowerCase().replaceAll('_', '-') as never
const offsetsIn = ({ offsets }: Step) =>
  Object.entries<number>(offsets).map(([name, offset]) => {
    const dash = name.lastIndexOf('-')
    return { topic: name.slice(0, dash), partition: Number(name.slice(dash + 1)), offset }
  })
const recordOf = ([partition, timestampMs, key, value, headers]: Recorded) => ({
  partition,
  timestampMs,
  key,
  value,
  headers,
})

/** Recreates one setup of the recording: a working directory, brokers and clients that stay connected. */
export class ToolStage {
  readonly folder = realpathSync(mkdtempSync(join(tmpdir(), 'ottla-tools-')))
  /** The value of each placeholder. */
  readonly places = new Map<string, string>()
  readonly #program: (id: number) => BrokerProgram
  readonly #nodes = new Map<number, BrokerProcess>()
  readonly #clients: Client[] = []
  readonly #members = new Map<
    string,
    { consumer: Consumer | ShareConsumer; polling: Promise<void>; leave: AbortController }
  >()
  readonly #applications: KafkaStreams[] = []
  #setup!: Setup

  constructor(program: (id: number) => BrokerProgram) {
    this.#program = program
  }

  async open(setup: Setup, files: string): Promise<void> {
    this.#setup = setup
    const names = ['bootstrap', 'controller', 'second', 'sasl', 'nobody', 'jmx']
    const ports = await freePorts(names.length)
    for (const [index, name] of names.entries()) this.places.set(`<${name}>`, `127.0.0.1:${ports[index]}`)
    for (const [index, name] of ['port', 'controller-port', 'second-port'].entries())
      this.places.set(`<${name}>`, `${ports[index]}`)
    this.places
      .set('<log-dir>', join(this.folder, 'node-1/data'))
      .set('<second-log-dir>', join(this.folder, 'node-2/data'))
    this.places.set('<working-dir>', this.folder).set('<jmx-port>', `${ports.at(-1)}`)
    if (!setup.broker) return cpSync(files, join(this.folder, 'files'), { recursive: true })
    await this.#startNode(1)
    await this.#connect('setup')
    for (const step of setup.steps) await this.take(step)
  }

  /** Waits for Apache Kafka to apply a change. In the recording, JVM startup provided this delay. */
  async settle(): Promise<void> {
    if (this.#program(1).name.startsWith('kafka')) await setTimeout(500)
  }

  fill(text: string): string {
    return text.replace(/<[a-z-]+>/g, (placeholder) => this.places.get(placeholder) ?? placeholder)
  }

  async take(step: Step): Promise<void> {
    const client = this.#clients[0]!
    const { admin } = client
    switch (step.do) {
      case 'topic': {
        const { name, partitions, assignment, configs = {} } = step
        return void succeeded(
          await admin.topics.create([{ name, configs, ...(assignment ? { assignment } : { partitions }) }]),
        )
      }
      case 'records': {
        const filler = (): Recorded => [0, 1_704_067_200_000, null, 'x'.repeat(step.size)]
        await using producer = client.producer({ enableIdempotence: false })
        for (const record of step.records ?? Array.from({ length: step.count }, filler))
          await producer.send(step.topic, recordOf(record))
        return
      }
      case 'transaction':
        await this.#transaction(step)
        return this.settle()
      case 'member':
        return this.#join(step)
      case 'commit':
        return this.#members.get(step['client.id'])!.consumer.commit(offsetsIn(step))
      case 'leave':
        return this.#leave(step['client.id'])
      case 'offsets':
        return admin.groups.commit(step.group, offsetsIn(step))
      case 'settle':
        return setTimeout(step.ms)
      case 'quota':
        return void succeeded(await admin.quotas.alter([{ entity: step.entity, values: step.set }]))
      case 'scram':
        return void succeeded(
          await admin.scramUsers.set([{ user: step.user, mechanism: step.mechanism, password: step.password }]),
        )
      case 'config': {
        const changes = Object.entries<string>(step.set).map(([name, value]) => ({
          name,
          value,
          operation: 'set' as const,
        }))
        return void succeeded(
          await admin.configs.alter([{ resource: { type: word(step.type), name: step.name }, changes }]),
        )
      }
      case 'acl': {
        const { resource, name, principal, operation, pattern = 'LITERAL', permission = 'ALLOW', host = '*' } = step
        const words = {
          resourceType: word(resource),
          patternType: word(pattern),
          operation: word(operation),
          permission: word(permission),
        }
        return void succeeded(await admin.acls.create([{ ...words, resourceName: name, principal, host }]))
      }
      case 'streams':
        return this.#application(step)
      case 'second node':
        await (step.act === 'start' ? this.#startNode(2) : this.#nodes.get(2)!.stop())
        // The recording waited for the replicas to get in sync.
        return setTimeout(3_000)
      default:
        throw new ToolError(`the step '${step.do}' is not known`)
    }
  }

  async close(): Promise<void> {
    try {
      await Promise.all([...this.#members.keys()].map((id) => this.#leave(id)))
      await Promise.all(this.#applications.map((app) => app.close()))
      await Promise.allSettled(this.#clients.map((client) => client.close()))
    } finally {
      for (const node of [...this.#nodes.values()].reverse()) await node.dispose()
      rmSync(this.folder, { recursive: true, force: true })
    }
  }

  async #startNode(id: number): Promise<void> {
    const known = this.#nodes.get(id)
    if (known !== undefined) return known.start()
    const folder = join(this.folder, `node-${id}`)
    mkdirSync(folder)
    const own = this.#setup.settings.map((line) => [
      line.slice(0, line.indexOf('=')),
      line.slice(line.indexOf('=') + 1),
    ])
    const settings = Object.entries<string>({
      ...SETTINGS,
      'node.id': `${id}`,
      'process.roles': id === 1 ? 'broker,controller' : 'broker',
      listeners: id === 1 ? 'PLAINTEXT://<bootstrap>,CONTROLLER://<controller>' : 'PLAINTEXT://<second>',
      'controller.quorum.voters': '1@<controller>',
      'log.dirs': join(folder, 'data'),
      ...Object.fromEntries(own),
    }).map(([name, value]) => [name, this.fill(value)])
    const ports = [Number(this.fill(id === 1 ? '<port>' : '<second-port>'))]
    this.#nodes.set(
      id,
      await BrokerProcess.launch(this.#program(id), {
        folder,
        ports,
        settings: Object.fromEntries(settings),
        readyWithinMs: 180_000,
      }),
    )
  }

  async #connect(clientId: string): Promise<Client> {
    const client = await connect({ bootstrapServers: this.fill('<bootstrap>'), clientId })
    this.#clients.push(client)
    return client
  }

  async #transaction({ id, topic, records, end }: Step): Promise<void> {
    const producer = this.#clients[0]!.producer({ transactionalId: id, transactionTimeoutMs: 900_000 })
    await producer.begin()
    for (const record of records) await producer.send(topic, recordOf(record))
    if (end === 'commit') await producer.commit()
    if (end === 'abort') await producer.abort()
  }

  /** Starts a group member without auto-commit, and waits until it has partitions. */
  async #join(step: Step): Promise<void> {
    const client = await this.#connect(step['client.id'])
    const classic = step.protocol === 'classic' && { partitionAssignmentStrategy: 'range' }
    const options = {
      groupId: step.group,
      groupProtocol: step.protocol,
      enableAutoCommit: false,
      ...classic,
      ...step.properties,
    }
    const consumer: Consumer | ShareConsumer =
      step.protocol === 'share'
        ? client.shareConsumer({ groupId: step.group, topics: step.topics as string[] })
        : client.consumer({ ...options, topics: step.topics })
    const leave = new AbortController()
    const polling = (async () => {
      while (!leave.signal.aborted) await consumer.poll({ timeoutMs: 100 })
    })()
    this.#members.set(step['client.id'], { consumer, polling, leave })
    while (consumer.assigned.length === 0) await Promise.race([polling, setTimeout(50)])
  }

  async #leave(clientId: string): Promise<void> {
    const { consumer, polling, leave } = this.#members.get(clientId)!
    this.#members.delete(clientId)
    leave.abort()
    await polling
    await consumer.close()
  }

  /** Starts a Streams application that counts by key, and waits until it has committed its input offsets. */
  async #application({ 'application.id': id, input, output, protocol = 'streams', end }: Step): Promise<void> {
    const builder = new StreamsBuilder({ defaults: { key: string(), value: string() } })
    builder.stream(input).groupByKey().count({ store: 'counts' }).toStream().mapValues(String).to(output)
    const app = new KafkaStreams(builder.build(), {
      applicationId: id,
      client: await this.#connect(`${id}-StreamThread-1-consumer`),
      groupProtocol: protocol,
      stateDir: join(this.folder, 'state'),
      commitIntervalMs: 100,
    })
    this.#applications.push(app)
    await app.start()
    await app.waitUntil('running')
    const { admin } = this.#clients[0]!
    while (app.state !== 'failed' && (await admin.groups.committed(id)).length < 2) await setTimeout(100)
    if (end === 'close') await app.close()
  }
}
