import { RACK_AWARE_SELECTOR } from '@ottla/broker-config'
import { Connection, ConnectionError } from '@ottla/client/connection'
import { World } from '@ottla/platform/simulated'
import { errorNameOf } from '@ottla/protocol'
import {
  alterPartitionReassignmentsApi,
  createTopicsApi,
  deleteRecordsApi,
  deleteTopicsApi,
  electLeadersApi,
  fetchApi,
  incrementalAlterConfigsApi,
  metadataApi,
  produceApi,
} from '@ottla/protocol/messages'
import { batches, RecordBatchBuilder } from '@ottla/protocol/record'
import { SimulatedCluster } from './simulated-cluster.ts'

const CONTROLLER = 4
const BROKERS = [1, 2, 3]

type Command = (...words: string[]) => Promise<readonly string[]>

/**
 * Plays a replication scenario with three brokers, a controller and single-partition topics. Each command returns lines
 * that describe its result. A log is printed as its records, each followed by its leader epoch: `a0 b0 c2`.
 */
export class ReplicationPlayer {
  readonly #world: World
  #cluster!: SimulatedCluster

  constructor(name: string) {
    this.#world = new World(name)
  }

  /** Plays the scenario, with `settings` applied to all nodes. */
  async play(
    blocks: readonly { readonly commands: readonly (readonly string[])[] }[],
    settings: Readonly<Record<string, string>> = {},
  ): Promise<string[][]> {
    const defaults = {
      'broker.session.timeout.ms': '3000',
      'broker.heartbeat.interval.ms': '500',
      'replica.selector.class': RACK_AWARE_SELECTOR,
    }
    this.#cluster = await SimulatedCluster.prepare(this.#world, {
      controllerIds: [CONTROLLER],
      brokerIds: BROKERS,
      settings: { ...defaults, ...settings },
      settingsOf: (id) => ({ 'broker.rack': `r${id}` }),
    })
    return this.#world.run(async () => {
      await this.#cluster.start()
      const played: string[][] = []
      for (const { commands } of blocks) {
        const lines: string[] = []
        for (const [name, ...words] of commands) {
          const command = this.#commands[name!]
          if (command === undefined) throw new Error(`there is no command ${name}`)
          lines.push(...(await command(...words)))
        }
        played.push(lines)
      }
      return played
    })
  }

  readonly #commands: Readonly<Record<string, Command>> = {
    /** topic NAME BROKER... [SETTING=VALUE...]: one partition with replicas on these brokers. */
    topic: async (name, ...words) => {
      const configs = words.filter((word) => word.includes('=')).map((word) => word.split('='))
      const brokerIds = words.filter((word) => !word.includes('=')).map(Number)
      const { topics } = await this.#ask(brokerIds[0]!, (connection) =>
        connection.send(createTopicsApi, {
          timeoutMs: 10_000,
          topics: [
            {
              name: name!,
              numPartitions: -1,
              replicationFactor: -1,
              assignments: [{ partitionIndex: 0, brokerIds }],
              configs: configs.map(([key, value]) => ({ name: key!, value: value! })),
            },
          ],
        }),
      )
      await this.#world.sleep(100)
      return topics[0]!.errorCode === 0 ? [] : [errorNameOf(topics[0]!.errorCode)]
    },

    delete: async (name, broker) => {
      const request = { topics: [{ name: name! }], timeoutMs: 10_000 }
      const { responses } = await this.#ask(Number(broker), (connection) => connection.send(deleteTopicsApi, request))
      return responses[0]!.errorCode === 0 ? [] : [errorNameOf(responses[0]!.errorCode)]
    },

    set: async (name, broker, setting) => {
      const [key, value] = setting!.split('=')
      const configs = [{ name: key!, configOperation: 0, value: value! }]
      await this.#ask(Number(broker), (connection) =>
        connection.send(incrementalAlterConfigsApi, {
          resources: [{ resourceType: 2, resourceName: name!, configs }],
        }),
      )
      return []
    },

    /** rate BROKER BYTES: sets the leader and follower throttle rates for all brokers. */
    rate: async (broker, value) => {
      const configs = ['leader', 'follower'].map((side) => {
        return { name: `${side}.replication.throttled.rate`, configOperation: 0, value: value! }
      })
      await this.#ask(Number(broker), (connection) =>
        connection.send(incrementalAlterConfigsApi, { resources: [{ resourceType: 4, resourceName: '', configs }] }),
      )
      return []
    },

    /** write NAME BROKER ACKS VALUE...: produces one batch per value, sequentially. */
    write: async (name, broker, acks, ...values) => {
      const lines: string[] = []
      for (const value of values) lines.push(await this.#write(name!, Number(broker), acks === 'all' ? -1 : 1, value))
      return lines
    },

    /** trim NAME BROKER OFFSET: deletes the records before the offset, with a timeout of one second. */
    trim: async (name, broker, offset) => {
      const topics = [{ name: name!, partitions: [{ partitionIndex: 0, offset: Number(offset) }] }]
      const answer = await this.#ask(Number(broker), (connection) =>
        connection.send(deleteRecordsApi, { topics, timeoutMs: 1_000 }),
      )
      const { errorCode, lowWatermark } = answer.topics[0]!.partitions[0]!
      return [errorCode === 0 ? `all begin at ${lowWatermark}` : `${errorNameOf(errorCode)} at ${lowWatermark}`]
    },

    /**
     * read NAME BROKER [near OTHER]: fetches from a broker as a consumer, optionally from the rack of another broker.
     */
    read: async (name, broker, _near, other) => {
      const { id } = await this.#topic(name!, Number(broker))
      const asked = { partition: 0, fetchOffset: 0, partitionMaxBytes: 1_000_000 }
      const answer = await this.#ask(Number(broker), (connection) =>
        connection.send(fetchApi, {
          rackId: other === undefined ? '' : `r${other}`,
          topics: [{ topicId: id, partitions: [asked] }],
        }),
      )
      const { errorCode, records, preferredReadReplica } = answer.responses[0]!.partitions[0]!
      if (preferredReadReplica !== -1) return [`${broker} sends the consumer to ${preferredReadReplica}`]
      return errorCode === 0 ? [`${broker} gives ${formatLog(records ?? new Uint8Array())}`] : [errorNameOf(errorCode)]
    },

    /** logs NAME: prints each broker's log as stored on disk. */
    logs: async (name) =>
      BROKERS.flatMap((id) => {
        const log = this.#logOf(id, name!)
        return log === undefined ? [] : [`${id}: ${formatLog(log)}`]
      }),

    /** state NAME BROKER: prints the leader, epoch and ISR according to a broker. */
    state: async (name, broker) => {
      const { partition } = await this.#topic(name!, Number(broker))
      const { leaderId, leaderEpoch, isrNodes } = partition
      const leader = leaderId === -1 ? 'no leader' : `leader ${leaderId}`
      return [`${leader}, epoch ${leaderEpoch}, in sync: ${isrNodes.toSorted().join(' ') || 'none'}`]
    },

    /** move NAME BROKER REPLICA...: sends a reassignment to a broker. */
    move: async (name, broker, ...replicas) => {
      const topics = [{ name: name!, partitions: [{ partitionIndex: 0, replicas: replicas.map(Number) }] }]
      const answer = await this.#ask(Number(broker), (connection) =>
        connection.send(alterPartitionReassignmentsApi, { topics, timeoutMs: 10_000 }),
      )
      const { errorCode } = answer.responses[0]!.partitions[0]!
      return errorCode === 0 ? [] : [errorNameOf(errorCode)]
    },

    elect: async (name, broker, type) => {
      const topicPartitions = [{ topic: name!, partitions: [0] }]
      const request = { electionType: type === 'unclean' ? 1 : 0, topicPartitions, timeoutMs: 10_000 }
      const answer = await this.#ask(Number(broker), (connection) => connection.send(electLeadersApi, request))
      const { errorCode } = answer.replicaElectionResults[0]!.partitionResult[0]!
      return errorCode === 0 ? [] : [errorNameOf(errorCode)]
    },

    /** cut A B: partitions two nodes from each other. Node 4 is the controller. */
    cut: async (left, right) => {
      this.#world.network.cut(`node-${left}`, `node-${right}`)
      this.#world.network.cut(`node-${right}`, `node-${left}`)
      return []
    },

    mend: async () => {
      this.#world.network.heal()
      return []
    },

    /** kill ID...: kills the processes simultaneously, like kill -9. */
    kill: async (...ids) => {
      for (const id of ids) this.#cluster.node(Number(id)).kill()
      return []
    },

    /** crash ID: cuts the machine's power, which loses unsynced data. */
    crash: async (id) => {
      this.#cluster.node(Number(id)).crash()
      return []
    },

    stop: async (id) => {
      await this.#cluster.node(Number(id)).stop()
      return []
    },

    start: async (...ids) => {
      await this.#cluster.start(ids.map(Number))
      return []
    },

    /** empty ID: replaces a broker's disk with an empty one. */
    empty: async (id) => {
      const { disk } = this.#cluster.node(Number(id)).node.restart()
      for (const { name } of await disk.list('/data')) await disk.remove(`/data/${name}`)
      return []
    },

    wait: async (ms) => {
      await this.#world.sleep(Number(ms))
      return []
    },
  }

  async #write(name: string, broker: number, acks: -1 | 1, value: string): Promise<string> {
    const builder = new RecordBatchBuilder()
    builder.append(1_000, null, Buffer.from(value))
    const { id } = await this.#topic(name, broker)
    const topicData = [{ topicId: id, partitionData: [{ index: 0, records: builder.buildSync() }] }]
    const answer = await this.#ask(broker, (connection) =>
      connection.send(produceApi, { acks, timeoutMs: 15_000, topicData }),
    )
    const { errorCode, baseOffset } = answer.responses[0]!.partitionResponses[0]!
    return errorCode === 0 ? `${value} is at ${baseOffset}` : `${value}: ${errorNameOf(errorCode)}`
  }

  async #topic(name: string, broker: number) {
    const request = { topics: [{ name }], allowAutoTopicCreation: false }
    const { topics } = await this.#ask(broker, (connection) => connection.send(metadataApi, request))
    const { topicId: id, partitions } = topics[0]!
    return { id, partition: partitions[0]! }
  }

  async #ask<Result>(broker: number, act: (connection: Connection) => Promise<Result>): Promise<Result> {
    const { network, clock, logger } = this.#world.node('client').platform
    const connection = await Connection.open({
      network,
      clock,
      logger,
      host: `node-${broker}`,
      port: 9092,
      clientId: 'c',
    })
    try {
      return await act(connection)
    } catch (error) {
      if (error instanceof ConnectionError) throw new Error(`broker ${broker} does not respond`, { cause: error })
      throw error
    } finally {
      connection.close()
    }
  }

  #logOf(id: number, name: string): Uint8Array | undefined {
    const { volume } = this.#cluster.node(id).node.disk
    const folder = `/data/${name}-0`
    if (volume.find(folder) === undefined) return undefined
    const files = volume
      .directory(folder, 'list')
      .entries()
      .map(([file]) => file)
    return Buffer.concat(
      files
        .filter((file) => file.endsWith('.log'))
        .sort()
        .map((file) => volume.content(`${folder}/${file}`)),
    )
  }
}

function formatLog(log: Uint8Array): string {
  const records = [...batches(log)].flatMap((batch) =>
    [...batch.records()].map(({ value }) => `${Buffer.from(value!)}${batch.partitionLeaderEpoch}`),
  )
  return records.join(' ') || 'nothing'
}
