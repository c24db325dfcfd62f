import type { Json, JsonNumber } from '@ottla/java-compat/json'

/** What a schema says of itself. It decides about no value. */
export interface Notes {
  readonly id: string | undefined
  readonly title: string | undefined
  readonly description: string | undefined
  readonly defaultValue: Json | undefined
}

interface Noted {
  readonly notes: Notes
}

/** Takes every value: `true` and `{}`. */
export interface AnyNode extends Noted {
  readonly kind: 'any'
}

/** Takes no value: `false`. */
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

/** What the properties or items have to be that are not named one by one. */
export interface Rest {
  readonly node: SchemaNode
  /** The keyword that says so; where several could, the one that counts. */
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
  /** The schemas of the first items, one by one. */
  readonly items: readonly SchemaNode[]
  readonly rest: Rest
  readonly contains: SchemaNode | undefined
  readonly maxContains: JsonNumber | undefined
  /** 1 where the schema has `contains` and does not say. */
  readonly minContains: JsonNumber | undefined
  readonly maxItems: JsonNumber | undefined
  readonly minItems: JsonNumber | undefined
  readonly isUnique: boolean
}

export interface EnumNode extends Noted {
  readonly kind: 'enum'
  readonly keyword: 'enum' | 'const'
  /** Each value by its text, in which values that JSON Schema takes for equal are equal. */
  readonly values: ReadonlySet<string>
}

export interface NotNode extends Noted {
  readonly kind: 'not'
  readonly refused: SchemaNode
}

export interface ConditionalNode extends Noted {
  readonly kind: 'conditional'
  /** By its text, since two conditions can only be the same or not. */
  readonly condition: string
  readonly then: SchemaNode
  readonly else: SchemaNode
}

export type Criterion = 'allOf' | 'anyOf' | 'oneOf'

export interface Branch {
  /** Such as `/oneOf/1`. Nothing where the branches stand beside each other in one schema, as `type` and `enum` do. */
  readonly path: string
  readonly node: SchemaNode
}

export interface CombinedNode extends Noted {
  readonly kind: 'combined'
  readonly criterion: Criterion
  readonly branches: readonly Branch[]
}

/** Schemas may contain themselves, so references stay until something looks behind them. */
export interface ReferenceNode {
  readonly kind: 'reference'
  /** Known when all is parsed; never another reference. */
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
