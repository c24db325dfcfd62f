import type { Producer } from '@ottla/client'
import type { KeyService } from '../../keys/key-service.ts'
import type { RegistryClient } from '../registry-client.ts'

/** The services that data contract rules need from the application. */
export interface RuleOptions {
  /** The key management services for encryption rules, by `kmsType`. `local-kms` is built in. */
  readonly keyServices?: Readonly<Record<string, KeyService>>
  /** The secret of `local-kms`, for keys that do not have one in their `kmsProps`. */
  readonly secret?: string
  /** The producer for records that fail a rule whose action is `DLQ`. */
  readonly producer?: Pick<Producer, 'send'>
  /** The dead letter topic. The default is the rule's `dlq.topic` parameter. */
  readonly deadLetterTopic?: string
}

/** The dependencies available to rule implementations. */
export interface RuleDependencies {
  readonly registry: RegistryClient
  readonly options: RuleOptions
}
