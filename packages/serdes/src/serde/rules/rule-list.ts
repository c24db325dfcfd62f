import { isTransientFailure } from '@ottla/platform'
import type { RecordHeader } from '@ottla/protocol/record'
import type { Rule, RuleSet } from '../../data-contract.ts'
import { MissingLibraryError } from './optional-libraries.ts'
import { type FailedRecord, RuleError, type RuleMode, type RulePlace, type RuleRun } from './rule-context.ts'
import type { RuleRuntime } from './rule-runtime.ts'

export type RuleListName = 'migrationRules' | 'domainRules' | 'encodingRules'

interface Prepared {
  readonly rule: Rule
  readonly run: () => Promise<RuleRun>
}

/** The rules of one schema for one phase, in execution order. */
export class RuleList {
  readonly #prepared: readonly Prepared[]
  readonly #place: RulePlace
  readonly #runtime: RuleRuntime

  /**
   * Creates the list of a schema's rules for one phase. Returns `undefined` if no rule applies, so that records can be
   * processed synchronously.
   */
  static of(name: RuleListName, place: RulePlace, runtime: RuleRuntime): RuleList | undefined {
    const rules = rulesFor(place.schema.ruleSet, name, place.mode)
    return rules.length === 0 ? undefined : new RuleList(rules, place, runtime)
  }

  private constructor(rules: readonly Rule[], place: RulePlace, runtime: RuleRuntime) {
    this.#place = place
    this.#runtime = runtime
    this.#prepared = rules.map((rule) => ({ rule, run: runtime.prepare(rule, place) }))
  }

  async run(given: unknown, record: FailedRecord): Promise<unknown> {
    let value = given
    for (const { rule, run } of this.#prepared) {
      // When a record is replayed from a dead letter topic, skip the rule that sent it there, because that rule would
      // fail again.
      if (nameIn(record.headers) === rule.name) continue
      let error: unknown
      try {
        const result = await (await run())(value)
        if (rule.kind === 'CONDITION') {
          if (result === false) throw new RuleError(rule.doc ?? `${rule.expr ?? 'the condition'} does not hold`)
        } else value = result
      } catch (thrown) {
        // A missing optional library means that the rule never ran, so throw without applying the rule's `onFailure`
        // action.
        if (thrown instanceof MissingLibraryError) throw thrown
        error = thrown
      }
      const failed = error !== undefined || value === null || value === undefined
      const action = actionOf(failed ? rule.onFailure : rule.onSuccess, this.#place.mode) ?? (failed ? 'ERROR' : 'NONE')
      await this.#act(action, { rule, error, record })
    }
    return value
  }

  async #act(
    action: string,
    { rule, error, record }: { rule: Rule; error: unknown; record: FailedRecord },
  ): Promise<void> {
    if (action === 'NONE') return
    // The timeout error comes from another realm, so `instanceof Error` would fail.
    const { message: reason = 'it returned no value' } = Object(error) as { readonly message?: string }
    const failure = new RuleError(`rule ${rule.name} of ${this.#place.subject}: ${reason}`, { cause: error })
    // A record that fails because of an outage is retried later, so do not send it to the dead letter topic.
    if (isTransientFailure(error)) throw failure
    if (action === 'DLQ') await this.#runtime.writeDeadLetter({ rule, place: this.#place, record, reason })
    else if (action !== 'ERROR') throw new RuleError(`rule ${rule.name} has the unknown action ${action}`)
    throw failure
  }
}

/** Selects the enabled rules for a mode, including two-way rules. Reads and downgrades run them in reverse order. */
function rulesFor(ruleSet: RuleSet | undefined, name: RuleListName, mode: RuleMode): readonly Rule[] {
  const { enableAt = 'ALL' } = ruleSet ?? {}
  if (enableAt !== 'ALL' && enableAt !== 'CLIENT') return []
  const both = mode === 'WRITE' || mode === 'READ' ? 'WRITEREAD' : 'UPDOWN'
  const rules = (ruleSet?.[name] ?? []).filter((rule) => !rule.disabled && (rule.mode === mode || rule.mode === both))
  return mode === 'READ' || mode === 'DOWNGRADE' ? rules.reverse() : rules
}

/** Selects the action for a mode. Two-way rules may have one for each direction: `ERROR,NONE`. */
function actionOf(given: string | undefined, mode: RuleMode): string | undefined {
  const [first, second = first] = (given ?? '').split(',').map((one) => one.trim())
  return (mode === 'WRITE' || mode === 'UPGRADE' ? first : second) || undefined
}

function nameIn(headers: readonly RecordHeader[]): string | undefined {
  const found = headers.findLast(({ key }) => key === '__rule.name')?.value
  return found ? Buffer.from(found).toString() : undefined
}
