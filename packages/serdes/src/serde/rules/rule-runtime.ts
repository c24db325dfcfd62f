import type { Rule } from '../../data-contract.ts'
import { once } from '../lookups.ts'
import type { RegistryClient } from '../registry-client.ts'
import type { DeadLetter } from './dead-letter.ts'
import { loadCel, loadJsonata } from './optional-libraries.ts'
import { parameterOf, RuleError, type RuleFactory, type RulePlace, type RuleRun } from './rule-context.ts'
import type { RuleDependencies, RuleOptions } from './rule-options.ts'

/** The rule implementations by type. Each is imported when a rule first needs it. */
const factories: Readonly<Record<string, (runtime: RuleRuntime) => Promise<RuleFactory>>> = {
  CEL: async () => (await import('./cel.ts')).celRule.bind(undefined, await loadCel()),
  CEL_FIELD: async () => (await import('./cel.ts')).celFieldRule.bind(undefined, await loadCel()),
  ENCRYPT: async (runtime) => (await import('./encryption.ts')).encryptFields(runtime),
  ENCRYPT_PAYLOAD: async (runtime) => (await import('./encryption.ts')).encryptPayload(runtime),
  JSONATA: async () => (await import('./jsonata.ts')).jsonataRule.bind(undefined, await loadJsonata()),
}

export class RuleRuntime implements RuleDependencies {
  readonly registry: RegistryClient
  readonly options: RuleOptions

  constructor(registry: RegistryClient, options: RuleOptions) {
    this.registry = registry
    this.options = options
  }

  /**
   * Returns a lazy compiler for a rule. It runs with the first record, so that an invalid rule triggers its own failure
   * action.
   */
  prepare(rule: Rule, place: RulePlace): () => Promise<RuleRun> {
    return once(async () => {
      const load = Object.hasOwn(factories, rule.type ?? '') ? factories[rule.type!] : undefined
      if (load === undefined) {
        throw new RuleError(
          `its type is ${rule.type ?? 'missing'}; expected one of ${Object.keys(factories).join(', ')}`,
        )
      }
      return (await load(this))(rule, place)
    })
  }

  async writeDeadLetter(letter: DeadLetter): Promise<void> {
    const { producer, deadLetterTopic } = this.options
    const topic = deadLetterTopic ?? parameterOf(letter.rule, letter.place, 'dlq.topic')
    if (producer === undefined) throw new RuleError('dead letters need a producer: rules: { producer }')
    if (topic === undefined) throw new RuleError(`rule ${letter.rule.name} has no dlq.topic for its dead letters`)
    const { deadLetterOf } = await import('./dead-letter.ts')
    await producer.send(topic, deadLetterOf(letter))
  }
}
