/** A condition or transformation that serdes apply to data. The registry stores rules but does not run them. */
export interface Rule {
  readonly name: string
  readonly doc?: string
  readonly kind?: string
  readonly mode?: string
  readonly type?: string
  readonly tags?: readonly string[]
  readonly params?: Readonly<Record<string, string>>
  readonly expr?: string
  readonly onSuccess?: string
  readonly onFailure?: string
  readonly disabled: boolean
}

/** The rules of a data contract: for migrations between versions, for values, and for serialized bytes. */
export interface RuleSet {
  readonly migrationRules?: readonly Rule[]
  readonly domainRules?: readonly Rule[]
  readonly encodingRules?: readonly Rule[]
  readonly enableAt?: string
}

/** The names of the rule lists, in the order in which they are hashed into a GUID. */
export const ruleLists = ['migrationRules', 'domainRules', 'encodingRules'] as const

/** Tags and properties that are registered along with a schema. */
export interface Metadata {
  /** Tags by their path in the schema. */
  readonly tags?: Readonly<Record<string, readonly string[]>>
  readonly properties?: Readonly<Record<string, string>>
  /** Names of properties that hold secrets. */
  readonly sensitive?: readonly string[]
}

/** The metadata and rules of a schema. Both are part of its identity: with other rules, it gets another id. */
export interface SchemaExtras {
  readonly metadata?: Metadata
  readonly ruleSet?: RuleSet
}
