import type { Producer } from '@ottla/client'
import type { KeyService } from '../../keys/key-service.ts'
import type { RegistryClient } from '../registry-client.ts'

/** What rules need of the program. */
export interface RuleOptions {
  /** What has the keys that encrypt, by the `kmsType` of a key. Those of `local-kms` are there without being named. */
  readonly keyServices?: Readonly<Record<string, KeyService>>
  /** The secret of `local-kms`, where its keys do not have it. */
  readonly secret?: string
  /** Writes records that fail by a rule with the action `DLQ`. */
  readonly producer?: Pick<Producer, 'send'>
  /** Where to; otherwise the rule says it, as `dlq.topic`. */
  readonly deadLetterTopic?: string
}

/** What runs a rule may ask for. */
export interface RuleNeeds {
  readonly registry: RegistryClient
  readonly options: RuleOptions
}
