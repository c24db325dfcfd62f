import type { RecordHeader } from '@ottla/protocol/record'
import type { Rule } from '../../data-contract.ts'
import type { Values } from '../format.ts'
import type { StoredSchema } from '../registry-client.ts'
import { type FieldMap, MetadataTags } from './field.ts'

/** On which way of the data a rule runs. */
export type RuleMode = 'WRITE' | 'READ' | 'UPGRADE' | 'DOWNGRADE'

/** What all rules of a schema have in common. */
export interface RulePlace {
  readonly subject: string
  readonly topic: string
  readonly part: 'key' | 'value'
  readonly mode: RuleMode
  /** Whose rules they are. */
  readonly schema: StoredSchema
  readonly values: Values
}

/** What a rule makes of a value. A condition gives whether it holds. */
export type RuleRun = (value: unknown) => unknown | Promise<unknown>

/** Makes what runs a rule, once for each schema. */
export type RuleFactory = (rule: Rule, place: RulePlace) => RuleRun | Promise<RuleRun>

export interface FailedRecord {
  /** As it was before any rule: a value that was to be written, or the bytes that were read. */
  readonly original: unknown
  readonly headers: readonly RecordHeader[]
}

/** The fields of values, with the tags that the metadata of their schema give them. */
export function fieldsOf({ schema, values }: RulePlace): FieldMap {
  const fields = values.fields?.(new MetadataTags(schema.metadata?.tags))
  if (fields === undefined) throw new RuleError('values of this kind have no fields for rules')
  return fields
}

/** Parameters stand in the rule, or in the metadata of its schema for all rules. */
export function parameterOf(rule: Rule, { schema }: RulePlace, name: string): string | undefined {
  return rule.params?.[name] ?? schema.metadata?.properties?.[name]
}

/** A rule is of no use, or a condition does not hold. */
export class RuleError extends Error {
  constructor(message: string, options?: ErrorOptions) {
    super(message, options)
    this.name = 'RuleError'
  }
}
