import type { BrokerConfig } from '@ottla/broker-config'
import {
  type Controller,
  ControllerChannel,
  ControllerRegistrar,
  controllerBehind,
  EffectiveConfig,
  hasOthers,
  QuorumConnections,
  QuorumMember,
  type RunningController,
  startController,
  unguardedListeners,
} from '@ottla/controller'
import type { MetadataImage, MetadataPublisher } from '@ottla/metadata'
import { metadataLogConfig, metadataLogOn } from '@ottla/metadata/log'
import type { NodeServices } from '../access/broker-services.ts'
import { nodeHandlers, quorumHandlers } from '../handlers/index.ts'
import { loggingAs } from '../instruments/log-levels.ts'
import { observeQuorum } from '../node-gauges.ts'
import { RequestMemory } from '../server/limits/request-memory.ts'
import { ServedApis } from '../server/served-apis.ts'
import { listenersOf } from '../server/served-listeners.ts'
import { ListenError } from '../server/socket-server.ts'
import type { Cluster } from './cluster.ts'
import { NodeListeners, type OpenListener } from './node-listeners.ts'
import type { NodeParts } from './node-parts.ts'
import { rejectRunningTwin } from './running-twin.ts'

/** The controller role of a node: the metadata log, and the controller listeners for admin tools and other nodes. */
export class ControllerRole implements Cluster {
  log!: Cluster['log']
  readonly #parts: NodeParts
  readonly #config: EffectiveConfig
  readonly #listeners: NodeListeners
  #quorum!: QuorumMember
  #running!: RunningController
  /** The channel to the active controller, for the broker in this process. */
  #channel!: ControllerChannel
  #controller!: Controller
  #registrar!: ControllerRegistrar

  constructor(parts: NodeParts) {
    const { config } = parts.options
    this.#parts = parts
    this.#config = new EffectiveConfig(config)
    const apis = new ServedApis([...nodeHandlers, ...quorumHandlers], {
      listener: 'controller',
      isUnstableEnabled: config.unstableApiVersionsEnable,
    })
    this.#listeners = new NodeListeners({
      parts,
      config: () => config,
      memory: new RequestMemory(config.queuedMaxRequestBytes),
      services: this.#services(apis),
      apis,
      endWaits: () => {},
    })
  }

  get controller(): Controller {
    return this.#controller
  }

  get isLogCaughtUp(): boolean {
    return this.#quorum.state.isCaughtUp
  }

  get knowsController(): boolean {
    return this.#quorum.leader !== undefined
  }

  get isOnlyVoter(): boolean {
    return this.#quorum.isOnlyVoter
  }

  get metadata(): MetadataPublisher {
    return this.#running.metadata
  }

  get server() {
    return this.#listeners.server
  }

  /** The controller listeners. Empty if a combined node could not open them. */
  get listeners(): readonly OpenListener[] {
    return this.#listeners.open
  }

  async start(): Promise<void> {
    const { config } = this.#parts.options
    if (hasOthers(config)) {
      const voter = config.controllerQuorumVoters.find(({ id }) => id === config.nodeId)
      await rejectRunningTwin(this.#parts, voter ?? config.advertisedControllerListeners[0], config.listeners)
    }
    // Listen first, because the registration needs the bound ports.
    await this.#listen()
    try {
      await this.#startController()
    } catch (error) {
      await this.#listeners.close()
      throw error
    }
    await this.#serve()
  }

  /**
   * Stops the controller. The listeners close last, because other nodes must still commit in-flight records and elect a
   * new leader.
   */
  async stop(): Promise<void> {
    this.#registrar.stop()
    await this.#channel.close()
    await this.#running.stop()
    await this.#quorum.stop()
    await this.#listeners.stop()
  }

  async #startController(): Promise<void> {
    const { options, logs } = this.#parts
    const { platform, config } = options
    const { clock, random, logger } = platform
    const { clusterId, directories } = logs
    const { nodeId, controllerQuorumRequestTimeoutMs: timeoutMs } = config
    const files = { log: await logs.openMetadataLog(metadataLogConfig(config)), disk: logs.disk }
    const endpoints = this.#listeners.endpoints(config.advertisedControllerListeners)
    const quorum = await QuorumMember.open({
      platform: loggingAs('org.apache.kafka.raft', platform),
      config,
      clusterId,
      directoryId: directories[0]!.id,
      endpoints: endpoints.map(({ name, host, port }) => ({ name, host, port })),
      files,
      storage: this.#parts.monitor.metadataStorage,
      transport: new QuorumConnections({
        platform,
        protection: this.#parts.security.toControllers,
        nodeId,
        timeoutMs,
        onResponse: this.#parts.denials.onQuorumResponse,
      }),
    })
    this.#quorum = quorum
    observeQuorum(platform.metrics, quorum)
    const log = metadataLogOn(files)
    this.log = log
    try {
      await rejectRunningTwin(this.#parts, quorum.storedEndpointOf(nodeId), endpoints)
      this.#running = await startController({
        log,
        ignoresCase: logs.ignoresCase,
        quorum,
        nodeId,
        clusterId,
        config,
        endpoints,
        clock,
        random,
        logger,
        metrics: platform.metrics,
        stopSignal: options.stopSignal,
      })
    } catch (error) {
      await quorum.stop()
      throw error
    }
    const { submit, metadata, registration } = this.#running
    await this.#parts.authorization.preload(metadata.image)
    this.#parts.authorization.follow(metadata, (image) => isCaughtUp(image, quorum))
    this.#channel = new ControllerChannel({
      protection: this.#parts.security.toControllers,
      platform,
      config,
      image: () => metadata.image,
      leader: () => quorum.leader,
      submitHere: submit,
    })
    this.#controller = controllerBehind(this.#channel.submit)
    this.#registrar = new ControllerRegistrar({ ...platform, controller: this.#controller, metadata, registration })
  }

  /**
   * Opens the controller listeners. A standalone combined node continues without them if that fails, because only a few
   * admin tools would use them.
   */
  async #listen(): Promise<void> {
    const { platform, config } = this.#parts.options
    try {
      await this.#listeners.listen(listenersOf(config).forController)
    } catch (error) {
      const isNeeded = !config.processRoles.includes('broker') || hasOthers(config)
      if (!(error instanceof ListenError) || isNeeded) throw error
      const { listenerName, host, port, kind } = error
      platform.logger.warn({ listener: listenerName, host, port, reason: kind }, WITHOUT_LISTENER)
    }
  }

  /**
   * Starts serving requests, unless the metadata has ACLs and no authorizer is configured to enforce them. Serving in
   * that case would admit every client that can reach the listener.
   */
  async #serve(): Promise<void> {
    const { authorizer, config, platform } = this.#parts.options
    const open = this.#listeners.open
    const hasAuthorizer = authorizer !== undefined || config.authorizerClassName !== ''
    if (!hasAuthorizer && unguardedListeners(this.metadata.image, open).length > 0) {
      await this.#listeners.close()
      const reason = 'the metadata has ACLs but there is no authorizer, and the listener is reachable from other hosts'
      platform.logger.warn({ listeners: config.controllerListenerNames, reason }, WITHOUT_LISTENER)
      return
    }
    this.#listeners.server.serve()
  }

  /**
   * Builds the services for handlers. The getters are lazy, because the controller starts after the listeners are
   * created.
   */
  #services(apis: ServedApis): NodeServices {
    const { options, logs } = this.#parts
    const { clock, random, logger } = options.platform
    const running = () => this.#running
    const quorum = () => this.#quorum
    const config = () => this.#config.in(running().metadata.image)
    return {
      brokerId: options.config.nodeId,
      clusterId: logs.clusterId,
      authorizer: this.#parts.authorization.authorizer,
      get config(): BrokerConfig {
        return config()
      },
      clock,
      random,
      logger,
      logLevels: this.#parts.monitor.logLevels,
      get metadata() {
        return running().metadata
      },
      get controller() {
        return running().controller
      },
      get quorum() {
        return quorum()
      },
      apis,
    }
  }
}

/**
 * Whether the image has all committed metadata. An image with a record of the current epoch includes everything that
 * earlier leaders committed.
 */
function isCaughtUp(image: MetadataImage, { isOnlyVoter, leader, state }: QuorumMember): boolean {
  return isOnlyVoter || (image.epoch === leader?.epoch && image.offset + 1 >= state.committedOffset)
}

const WITHOUT_LISTENER =
  'the controller listener stays closed; admin tools can reach the cluster only through the broker'
