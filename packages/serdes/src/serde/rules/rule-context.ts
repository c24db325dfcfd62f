import type { RecordHeader } from '@ottla/protocol/record'
import type { Rule } from '../../data-contract.ts'
import type { Values } from '../format.ts'
import type { StoredSchema } from '../registry-client.ts'
import { type FieldMap, MetadataTags } from './field.ts'

/** The phase in which a rule runs. */
export type RuleMode = 'WRITE' | 'READ' | 'UPGRADE' | 'DOWNGRADE'

/** The context shared by all rules of a schema. */
export interface RulePlace {
  readonly subject: string
  readonly topic: string
  readonly part: 'key' | 'value'
  readonly mode: RuleMode
  /** The schema that defines the rules. */
  readonly schema: StoredSchema
  readonly values: Values
}

/** Runs a rule on a value. A transform returns the new value, and a condition returns whether it holds. */
export type RuleRun = (value: unknown) => unknown | Promise<unknown>

/** Compiles a rule, once per schema. */
export type RuleFactory = (rule: Rule, place: RulePlace) => RuleRun | Promise<RuleRun>

export interface FailedRecord {
  /** The input before any rule ran: the value to be written, or the bytes that were read. */
  readonly original: unknown
  readonly headers: readonly RecordHeader[]
}

/** Returns the field visitor of a schema's values, including the tags from its metadata. */
export function fieldsOf({ schema, values }: RulePlace): FieldMap {
  const fields = values.fields?.(new MetadataTags(schema.metadata?.tags))
  if (fields === undefined) throw new RuleError('values of this kind have no fields for rules')
  return fields
}

/** Returns a rule parameter, falling back to the schema's metadata properties. */
export function parameterOf(rule: Rule, { schema }: RulePlace, name: string): string | undefined {
  return rule.params?.[name] ?? schema.metadata?.properties?.[name]
}

/** Thrown if a rule is invalid or has failed, or if a condition rule does not hold. */
export class RuleError extends Error {
  constructor(message: string, options?: ErrorOptions) {
    super(message, options)
    this.name = 'RuleError'
  }
}
