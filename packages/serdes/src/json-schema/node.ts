import type { Json, JsonNumber } from '@ottla/java-compat/json'

/** The annotations of a schema, which do not affect validation. */
export interface Notes {
  readonly id: string | undefined
  readonly title: string | undefined
  readonly description: string | undefined
  readonly defaultValue: Json | undefined
}

interface Noted {
  readonly notes: Notes
}

/** A schema that accepts every value: `true` or `{}`. */
export interface AnyNode extends Noted {
  readonly kind: 'any'
}

/** A schema that accepts no value: `false`. */
export interface NeverNode extends Noted {
  readonly kind: 'never'
}

export interface PlainNode extends Noted {
  readonly kind: 'null' | 'boolean'
}

export interface StringNode extends Noted {
  readonly kind: 'string'
  readonly maxLength: JsonNumber | undefined
  readonly minLength: JsonNumber | undefined
  readonly pattern: string | undefined
}

export interface NumberNode extends Noted {
  readonly kind: 'number'
  readonly isInteger: boolean
  readonly maximum: JsonNumber | undefined
  readonly minimum: JsonNumber | undefined
  readonly exclusiveMaximum: JsonNumber | undefined
  readonly exclusiveMinimum: JsonNumber | undefined
  readonly multipleOf: JsonNumber | undefined
}

/** The schema for properties or items that are not declared individually. */
export interface Rest {
  readonly node: SchemaNode
  /** The keyword that defines it, or the one that takes precedence if there are several. */
  readonly keyword:
    | 'additionalProperties'
    | 'unevaluatedProperties'
    | 'items'
    | 'additionalItems'
    | 'unevaluatedItems'
    | undefined
}

export interface ObjectNode extends Noted {
  readonly kind: 'object'
  readonly properties: ReadonlyMap<string, SchemaNode>
  readonly patternProperties: ReadonlyMap<string, SchemaNode>
  readonly rest: Rest
  readonly required: ReadonlySet<string>
  readonly dependentRequired: ReadonlyMap<string, readonly string[]>
  readonly dependentSchemas: ReadonlyMap<string, SchemaNode>
  readonly propertyNames: SchemaNode | undefined
  readonly maxProperties: JsonNumber | undefined
  readonly minProperties: JsonNumber | undefined
}

export interface ArrayNode extends Noted {
  readonly kind: 'array'
  /** The schemas of the leading tuple items. */
  readonly items: readonly SchemaNode[]
  readonly rest: Rest
  readonly contains: SchemaNode | undefined
  readonly maxContains: JsonNumber | undefined
  /** The minimum number of matches for `contains`. Defaults to 1 if the schema has `contains`. */
  readonly minContains: JsonNumber | undefined
  readonly maxItems: JsonNumber | undefined
  readonly minItems: JsonNumber | undefined
  readonly isUnique: boolean
}

export interface EnumNode extends Noted {
  readonly kind: 'enum'
  readonly keyword: 'enum' | 'const'
  /** The values as canonical strings, so that values which JSON Schema considers equal are equal. */
  readonly values: ReadonlySet<string>
}

export interface NotNode extends Noted {
  readonly kind: 'not'
  readonly rejected: SchemaNode
}

export interface ConditionalNode extends Noted {
  readonly kind: 'conditional'
  /** The `if` schema as text, since conditions are only compared for equality. */
  readonly condition: string
  readonly then: SchemaNode
  readonly else: SchemaNode
}

export type Criterion = 'allOf' | 'anyOf' | 'oneOf'

export interface Branch {
  /**
   * The path of the branch, such as `/oneOf/1`. Empty for sibling keywords of one schema, such as `type` and `enum`.
   */
  readonly path: string
  readonly node: SchemaNode
}

export interface CombinedNode extends Noted {
  readonly kind: 'combined'
  readonly criterion: Criterion
  readonly branches: readonly Branch[]
}

/** A `$ref`. Schemas may be recursive, so references are followed lazily. */
export interface ReferenceNode {
  readonly kind: 'reference'
  /** The referenced schema, set when parsing is complete. It is never another reference. */
  target: SchemaNode
}

export type ResolvedNode =
  | AnyNode
  | NeverNode
  | PlainNode
  | StringNode
  | NumberNode
  | ObjectNode
  | ArrayNode
  | EnumNode
  | NotNode
  | ConditionalNode
  | CombinedNode

export type SchemaNode = ResolvedNode | ReferenceNode

export const NO_NOTES: Notes = { id: undefined, title: undefined, description: undefined, defaultValue: undefined }
export const ANY: AnyNode = { kind: 'any', notes: NO_NOTES }
export const NEVER: NeverNode = { kind: 'never', notes: NO_NOTES }

export function resolved(node: SchemaNode): ResolvedNode {
  return node.kind === 'reference' ? (node.target as ResolvedNode) : node
}
