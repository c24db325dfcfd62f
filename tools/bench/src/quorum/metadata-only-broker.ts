import { existsSync, readdirSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { errorCodes } from '@ottla/protocol'
import { apiVersionsApi, brokerHeartbeatApi, brokerRegistrationApi, createTopicsApi } from '@ottla/protocol/messages'
import type { BrokerTarget } from '@ottla/rig'
import { Pipeline, throwIfFailed, untilServed } from '../load/pipeline.ts'

const BROKER_ID = 101
const DIRECTORY = 'bWV0YWRhdGEtb25seS1kMQ'
const INCARNATION = 'bWV0YWRhdGEtb25seS1icg'
const CREATE_VERSION = 7
/** Keeps each request, including its topic records, within the controller's limit of 10,000 records. */
const PARTITIONS_PER_TOPIC = 100
const TOPICS_PER_REQUEST = 95

/** A fake broker that only registers with the controller. It has no logs, so partitions cost only metadata. */
export class MetadataOnlyBroker {
  readonly #pipeline: Pipeline

  static async register(controller: BrokerTarget, clusterId: string): Promise<MetadataOnlyBroker> {
    const pipeline = await Pipeline.open(controller)
    // Claim support for the cluster's current feature levels.
    const { finalizedFeatures } = await untilServed(
      () => pipeline.ask(apiVersionsApi, 3, { clientSoftwareName: 'bench', clientSoftwareVersion: '1' }),
      ({ errorCode, finalizedFeatures }) =>
        errorCode || (finalizedFeatures.length === 0 ? errorCodes.NOT_CONTROLLER : 0),
    )
    const features = finalizedFeatures.map(({ name, maxVersionLevel }) => ({
      name,
      minSupportedVersion: name === 'metadata.version' ? 7 : 0,
      maxSupportedVersion: maxVersionLevel,
    }))
    const { brokerEpoch } = await untilServed(
      () =>
        pipeline.ask(brokerRegistrationApi, 2, {
          brokerId: BROKER_ID,
          clusterId,
          incarnationId: INCARNATION,
          listeners: [{ name: 'PLAINTEXT', host: '127.0.0.1', port: 1, securityProtocol: 0 }],
          features,
          rack: null,
          isMigratingZkBroker: false,
          logDirs: [DIRECTORY],
        }),
      ({ errorCode }) => errorCode,
    )
    const beat = {
      brokerId: BROKER_ID,
      brokerEpoch,
      currentMetadataOffset: brokerEpoch,
      wantFence: false,
      wantShutDown: false,
    }
    await untilServed(
      () => pipeline.ask(brokerHeartbeatApi, 1, beat),
      ({ errorCode, isFenced }) => errorCode || (isFenced ? errorCodes.NOT_CONTROLLER : 0),
    )
    return new MetadataOnlyBroker(pipeline)
  }

  /** Waits until the controller has loaded its metadata and is active. */
  static async untilKnown(controller: BrokerTarget, topic: string): Promise<void> {
    const pipeline = await Pipeline.open(controller)
    const topics = [{ name: topic, numPartitions: 1, replicationFactor: 1, assignments: [], configs: [] }]
    const ask = () => pipeline.ask(createTopicsApi, CREATE_VERSION, { topics, timeoutMs: 10_000, validateOnly: true })
    await untilServed(ask, ({ topics: [found] }) =>
      found?.errorCode === errorCodes.TOPIC_ALREADY_EXISTS ? 0 : errorCodes.NOT_CONTROLLER,
    )
    pipeline.close()
  }

  private constructor(pipeline: Pipeline) {
    this.#pipeline = pipeline
  }

  /** Creates topics with `count` partitions in total, and returns the name of one of them. */
  async createPartitions(count: number): Promise<string> {
    const topicCount = Math.ceil(count / PARTITIONS_PER_TOPIC)
    for (let first = 0; first < topicCount; first += TOPICS_PER_REQUEST) {
      const topics = Array.from({ length: Math.min(TOPICS_PER_REQUEST, topicCount - first) }, (_, index) => ({
        name: `many-${first + index}`,
        numPartitions: PARTITIONS_PER_TOPIC,
        replicationFactor: 1,
        assignments: [],
        configs: [],
      }))
      const answer = await this.#pipeline.ask(createTopicsApi, CREATE_VERSION, {
        topics,
        timeoutMs: 60_000,
        validateOnly: false,
      })
      for (const { name, errorCode } of answer.topics) throwIfFailed(errorCode, name ?? '')
    }
    return 'many-0'
  }

  /** Waits for the controller's next metadata snapshot, which includes the created topics. */
  async untilSnapshot(folder: string): Promise<void> {
    const path = join(folder, 'data', '__cluster_metadata-0')
    const list = () => (existsSync(path) ? readdirSync(path) : []).filter((name) => name.endsWith('.checkpoint'))
    const before = new Set(list())
    while (list().every((name) => before.has(name))) await delay(100)
  }

  close(): void {
    this.#pipeline.close()
  }
}
