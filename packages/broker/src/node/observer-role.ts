import {
  type Controller,
  ControllerChannel,
  controllerBehind,
  QuorumConnections,
  QuorumMember,
} from '@ottla/controller'
import type { MetadataPublisher } from '@ottla/metadata'
import { metadataLogConfig, metadataLogOn, QuorumMetadata, stateBefore } from '@ottla/metadata/log'
import { observeQuorum } from '../node-gauges.ts'
import type { Cluster } from './cluster.ts'
import type { NodeParts } from './node-parts.ts'

/**
 * How a broker-only node reaches the cluster: it replicates the metadata log as a Raft observer, and has a channel to
 * the active controller.
 */
export class ObserverRole implements Cluster {
  readonly controller: Controller
  readonly isOnlyVoter = false
  log!: Cluster['log']
  readonly #parts: NodeParts
  readonly #channel: ControllerChannel
  #quorum!: QuorumMember
  #metadata!: QuorumMetadata

  constructor(parts: NodeParts) {
    const { platform, config } = parts.options
    this.#parts = parts
    this.#channel = new ControllerChannel({
      protection: this.#parts.security.toControllers,
      platform,
      config,
      image: () => this.metadata.image,
      leader: () => this.#quorum.leader,
      submitHere: undefined,
    })
    this.controller = controllerBehind(this.#channel.submit)
  }

  get isLogCaughtUp(): boolean {
    return this.#quorum.state.isCaughtUp
  }

  get knowsController(): boolean {
    return this.#quorum.leader !== undefined
  }

  get metadata(): MetadataPublisher {
    return this.#metadata.loader.published
  }

  /** Starts replicating the metadata log. Does not wait for the controllers. */
  async start(): Promise<void> {
    const { options, logs } = this.#parts
    const { platform, config } = options
    const { clock, logger, metrics } = platform
    const files = { log: await logs.openMetadataLog(metadataLogConfig(config)), disk: logs.disk }
    const [{ id: directoryId }] = logs.directories as [(typeof logs.directories)[0]]
    const { nodeId, controllerQuorumRequestTimeoutMs: timeoutMs } = config
    const transport = new QuorumConnections({
      platform,
      protection: this.#parts.security.toControllers,
      nodeId,
      timeoutMs,
      onResponse: this.#parts.denials.onQuorumResponse,
    })
    const { clusterId } = logs
    const quorum = await QuorumMember.open({
      platform,
      config,
      clusterId,
      directoryId,
      endpoints: [],
      files,
      transport,
      storage: this.#parts.monitor.metadataStorage,
    })
    this.#quorum = quorum
    this.log = metadataLogOn(files)
    observeQuorum(platform.metrics, quorum)
    this.#metadata = new QuorumMetadata({ quorum, found: await stateBefore(quorum), config, clock, logger, metrics })
    this.#parts.authorization.follow(this.metadata, () => false)
    this.#metadata.start()
  }

  async stop(): Promise<void> {
    await this.#channel.close()
    await this.#quorum.stop()
    await this.#metadata.stop()
  }
}
