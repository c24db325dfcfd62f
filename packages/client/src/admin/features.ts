import { KafkaError } from '@ottla/protocol'
import { apiVersionsApi, updateFeaturesApi } from '@ottla/protocol/messages'
import type { Router } from '../routing.ts'
import { readValidateOnly } from './requests/validate-only.ts'

/** A feature's supported range on one broker, and its finalized level in the cluster. */
export interface FeatureDescription {
  /** The name of the feature, such as `metadata.version`. */
  readonly name: string
  /** The lowest level that the responding node supports. */
  readonly minSupported: number
  /** The highest level that the responding node supports. */
  readonly maxSupported: number
  /** The finalized level, or 0 if the feature is not finalized. */
  readonly finalized: number
}

/** The result of `admin.features.describe`. */
export interface FeatureLevels {
  /** The metadata offset at which the levels were read; `undefined` if the broker does not report it. */
  readonly epoch: number | undefined
  /** The features, sorted by name. */
  readonly features: readonly FeatureDescription[]
}

/** A new level for a feature. An `unsafe-downgrade` may lose metadata. */
export interface FeatureUpdate {
  /** The name of the feature, such as `metadata.version`. */
  readonly feature: string
  /** The level to set. */
  readonly level: number
  /** The direction of the change. An unsafe downgrade may lose metadata. */
  readonly type: 'upgrade' | 'safe-downgrade' | 'unsafe-downgrade'
}

/** The result of updating one feature. */
export interface FeatureUpdateResult {
  /** The name of the feature, such as `metadata.version`. */
  readonly feature: string
  /** The reason that the update failed, if it did. */
  readonly error: KafkaError | undefined
}

const upgradeTypes = { upgrade: 1, 'safe-downgrade': 2, 'unsafe-downgrade': 3 } as const
const timeoutMs = 30_000

/**
 * Describes and updates feature levels such as `metadata.version` (KIP-584, KIP-778, KIP-1022). Available as
 * `client.admin.features`.
 */
export class FeatureAdmin {
  readonly #router: Router

  constructor(router: Router) {
    this.#router = router
  }

  /** Returns the supported and finalized feature levels that one broker reports. Asks any broker by default. */
  async describe(brokerId?: number): Promise<FeatureLevels> {
    const request = { clientSoftwareName: 'ottla', clientSoftwareVersion: '1' }
    const response = await this.#router.retrying(async () => {
      const connection = await (brokerId === undefined
        ? this.#router.anyConnection()
        : this.#router.connectionTo(brokerId))
      return connection.send(apiVersionsApi, request)
    })
    const error = KafkaError.fromCode(response.errorCode)
    if (error !== undefined) throw error
    const finalized = new Map(response.finalizedFeatures.map(({ name, maxVersionLevel }) => [name, maxVersionLevel]))
    const supported = new Map(response.supportedFeatures.map((feature) => [feature.name, feature]))
    const names = [...new Set([...supported.keys(), ...finalized.keys()])].sort()
    return {
      epoch: response.finalizedFeaturesEpoch < 0 ? undefined : response.finalizedFeaturesEpoch,
      features: names.map((name) => ({
        name,
        minSupported: supported.get(name)?.minVersion ?? 0,
        maxSupported: supported.get(name)?.maxVersion ?? 0,
        finalized: finalized.get(name) ?? 0,
      })),
    }
  }

  /**
   * Updates feature levels, or with `validateOnly` only checks the updates. Kafka 4 and later apply all updates or
   * none, and report the same error for each. A 3.x broker reports a separate result for each feature.
   */
  async update(
    updates: readonly FeatureUpdate[],
    options: {
      /** Checks the request without changing anything. Default: false. */
      readonly validateOnly?: boolean
    } = {},
  ): Promise<FeatureUpdateResult[]> {
    const request = {
      timeoutMs,
      featureUpdates: updates.map(({ feature, level, type }) => ({
        feature,
        maxVersionLevel: level,
        upgradeType: upgradeTypes[type],
      })),
      validateOnly: readValidateOnly(options),
    }
    const response = await this.#router.retrying(() => this.#router.send(updateFeaturesApi, request))
    const whole = KafkaError.fromCode(response.errorCode, response.errorMessage ?? undefined)
    const own = new Map(response.results.map((result) => [result.feature, result]))
    return updates.map(({ feature }) => {
      const result = own.get(feature)
      const error = KafkaError.fromCode(result?.errorCode ?? 0, result?.errorMessage ?? undefined)
      return { feature, error: whole ?? error }
    })
  }
}
