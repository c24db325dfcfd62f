import { describeClusterApi, unregisterBrokerApi, unregisterControllerApi } from '@ottla/protocol/messages'
import type { Router } from '../routing.ts'
import { type Operation, operationsIn } from './authorized-operations.ts'
import { throwIfFailed } from './results/throw-if-failed.ts'

/** The result of `admin.cluster.describe`. */
export interface ClusterDescription {
  /** The id of the cluster. */
  readonly clusterId: string
  /**
   * The controller's id, or -1 if there is none. A KRaft cluster reports an arbitrary broker, since every broker
   * forwards controller requests.
   */
  readonly controllerId: number
  /** The brokers of the cluster. */
  readonly brokers: readonly DescribedBroker[]
  /** The operations that the caller may perform on the cluster, if `includeAuthorizedOperations` was set. */
  readonly authorizedOperations: readonly Operation[] | undefined
}

/** A broker in a `ClusterDescription`. */
export interface DescribedBroker {
  /** The id of the broker. */
  readonly id: number
  /** The host name or IP address of the broker. */
  readonly host: string
  /** The port of the broker. */
  readonly port: number
  /** The `broker.rack` of the broker, or null if it has none. */
  readonly rack: string | null
  /** Whether the broker is registered but not serving, because it is starting, stopping or down. */
  readonly isFenced: boolean
}

/** The options of `admin.cluster.describe`. */
export interface DescribeClusterOptions {
  /** Also reports the operations that the caller may perform on the cluster. */
  readonly includeAuthorizedOperations?: boolean
  /** Also lists fenced brokers. Requires Kafka 4.1 or later. */
  readonly includeFencedBrokers?: boolean
}

/**
 * Describes the cluster and unregisters brokers. Available as `client.admin.cluster`.
 *
 * @example
 * ```ts
 * import type { Client } from '@ottla/client'
 *
 * declare const client: Client
 * const { clusterId, brokers } = await client.admin.cluster.describe()
 * console.log(clusterId, brokers.length)
 * ```
 */
export class ClusterAdmin {
  readonly #router: Router

  constructor(router: Router) {
    this.#router = router
  }

  /** Returns the cluster's id, controller and brokers. */
  describe(options: DescribeClusterOptions = {}): Promise<ClusterDescription> {
    const { includeAuthorizedOperations = false, includeFencedBrokers = false } = options
    return this.#router.retrying(async () => {
      const response = await this.#router.send(describeClusterApi, {
        includeClusterAuthorizedOperations: includeAuthorizedOperations,
        includeFencedBrokers,
      })
      throwIfFailed(response.errorCode, response.errorMessage)
      return {
        clusterId: response.clusterId,
        controllerId: response.controllerId,
        brokers: response.brokers.map(({ brokerId: id, host, port, rack, isFenced }) => ({
          id,
          host,
          port,
          rack,
          isFenced,
        })),
        authorizedOperations: operationsIn(response.clusterAuthorizedOperations),
      }
    })
  }

  /**
   * Removes the registration of a decommissioned broker, so that the cluster no longer waits for it. Move its replicas
   * first.
   */
  unregisterBroker(brokerId: number): Promise<void> {
    return this.#router.retrying(async () => {
      const response = await this.#router.send(unregisterBrokerApi, { brokerId })
      throwIfFailed(response.errorCode, response.errorMessage, `broker ${brokerId}`)
    })
  }

  /** Removes the registration of a controller that has left the cluster. Needs `metadata.version` 4.4-IV2. */
  unregisterController(controllerId: number): Promise<void> {
    return this.#router.retrying(async () => {
      const response = await this.#router.send(unregisterControllerApi, { controllerId })
      throwIfFailed(response.errorCode, response.errorMessage, `controller ${controllerId}`)
    })
  }
}
