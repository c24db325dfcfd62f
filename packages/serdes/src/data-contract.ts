/** A condition or transformation that serdes apply to data. The registry stores rules but does not run them. */
export interface Rule {
  /** The name of the rule. */
  readonly name: string
  /** A description of the rule. */
  readonly doc?: string
  /** `CONDITION` if the rule checks a value, and `TRANSFORM` if it changes it. */
  readonly kind?: string
  /** When the rule runs, such as `WRITE`, `READ` or `UPGRADE`. */
  readonly mode?: string
  /** The executor of the rule, such as `CEL` or `ENCRYPT`. */
  readonly type?: string
  /** The tags of the fields to which the rule applies. */
  readonly tags?: readonly string[]
  /** The parameters for the rule's executor. */
  readonly params?: Readonly<Record<string, string>>
  /** The expression that the executor evaluates. */
  readonly expr?: string
  /** The action after the rule has succeeded. */
  readonly onSuccess?: string
  /** The action after the rule has failed, such as `ERROR` or `NONE`. */
  readonly onFailure?: string
  /** Whether the rule is turned off. */
  readonly disabled: boolean
}

/** The rules of a data contract: for migrations between versions, for values, and for serialized bytes. */
export interface RuleSet {
  /** The rules that convert values between versions of the schema. */
  readonly migrationRules?: readonly Rule[]
  /** The rules that check or change a value before it is serialized, and after it is deserialized. */
  readonly domainRules?: readonly Rule[]
  /** The rules that work on the serialized bytes. */
  readonly encodingRules?: readonly Rule[]
  /** Where the rules are meant to run, such as in clients. */
  readonly enableAt?: string
}

/** The names of the rule lists, in the order in which they are hashed into a GUID. */
export const ruleLists = ['migrationRules', 'domainRules', 'encodingRules'] as const

/** Tags and properties that are registered along with a schema. */
export interface Metadata {
  /** Tags by their path in the schema. */
  readonly tags?: Readonly<Record<string, readonly string[]>>
  /** Free-form properties of the schema. */
  readonly properties?: Readonly<Record<string, string>>
  /** Names of properties that hold secrets. */
  readonly sensitive?: readonly string[]
}

/** The metadata and rules of a schema. Both are part of its identity: with other rules, it gets another id. */
export interface SchemaExtras {
  readonly metadata?: Metadata
  readonly ruleSet?: RuleSet
}
