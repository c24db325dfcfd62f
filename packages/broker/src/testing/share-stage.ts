import type { Connection } from '@ottla/client/connection'
import type { World } from '@ottla/platform/simulated'
import { type ApiSpec, errorNameOf, type MessageInput } from '@ottla/protocol'
import { findCoordinatorApi, metadataApi } from '@ottla/protocol/messages'
import { SimulatedCluster } from './simulated-cluster.ts'

export const GROUP = 'g'
/** The topic that the group reads. */
export const QUEUE = 'jobs'

const CONTROLLER = 4
const BROKERS = [1, 2, 3]
const SETTINGS = {
  'broker.session.timeout.ms': '3000',
  'broker.heartbeat.interval.ms': '500',
  'log.cleaner.backoff.ms': '1000',
  'transaction.partition.verification.enable': 'false',
  'offsets.topic.num.partitions': '1',
  'offsets.topic.replication.factor': '3',
  'share.coordinator.state.topic.num.partitions': '1',
  'share.coordinator.state.topic.replication.factor': '3',
  'share.coordinator.state.topic.min.isr': '2',
}

/**
 * The cluster for share group scenarios: three brokers and a controller, with helpers that send requests to the right
 * broker.
 */
export class ShareStage {
  readonly world: World
  readonly cluster: SimulatedCluster

  static async prepare(world: World, settings: Readonly<Record<string, string>>): Promise<ShareStage> {
    const options = { controllerIds: [CONTROLLER], brokerIds: BROKERS, settings: { ...SETTINGS, ...settings } }
    return new ShareStage(world, await SimulatedCluster.prepare(world, options))
  }

  private constructor(world: World, cluster: SimulatedCluster) {
    this.world = world
    this.cluster = cluster
  }

  get anyBroker(): number {
    return BROKERS.find((id) => this.cluster.node(id).node.isRunning)!
  }

  async ask<Request, Response>(
    brokerId: number,
    api: ApiSpec<Request, Response>,
    request: MessageInput<Request>,
    versionMax = api.latestStable,
  ): Promise<Response> {
    const connection: Connection = await this.cluster.connect(brokerId)
    try {
      return await connection.send(api, request, { versionMax })
    } finally {
      connection.close()
    }
  }

  /** Sends a request to the group's coordinator. */
  async askGroup<Request, Response>(
    api: ApiSpec<Request, Response>,
    request: MessageInput<Request>,
  ): Promise<Response> {
    return this.ask(await this.coordinatorOf(0, GROUP), api, request)
  }

  /** Returns a topic's id and the leader of its first partition. */
  async topic(name: string): Promise<{ readonly topicId: string; readonly leader: number }> {
    const { topics } = await this.ask(this.anyBroker, metadataApi, { topics: [{ name }] })
    return { topicId: topics[0]!.topicId, leader: topics[0]!.partitions[0]?.leaderId ?? this.anyBroker }
  }

  async coordinatorOf(keyType: number, key: string): Promise<number> {
    const { coordinators } = await this.ask(this.anyBroker, findCoordinatorApi, { keyType, coordinatorKeys: [key] })
    // Wait for the coordinator to load, in case its topic was just created.
    await this.world.sleep(100)
    return coordinators[0]!.nodeId
  }
}

/** Returns the output line for an error, or no lines on success. */
export function errorLines(answer: { readonly errorCode: number; readonly errorMessage?: string | null }): string[] {
  const { errorCode, errorMessage } = answer
  return errorCode === 0 ? [] : [errorMessage ? `${errorNameOf(errorCode)}: ${errorMessage}` : errorNameOf(errorCode)]
}

/** Parses the `NAME=VALUE` words of a command. */
export function optionsIn(words: readonly string[]): Record<string, string> {
  return Object.fromEntries(words.filter((word) => word.includes('=')).map((word) => word.split(/=(.*)/)))
}
