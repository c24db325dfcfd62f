import type { Newer } from '../schema.ts'

/** Whether old data remain valid after a change: always, only under the LENIENT policy, or never. */
type Verdict = 'fits' | 'lenient' | 'breaks'

interface Explanation {
  readonly verdict: Verdict
  /**
   * The description of the problem. The fields `reader` and `writer` hold the advice to show when the reader's or the
   * writer's schema is the newer one.
   */
  readonly problem: string
  readonly reader: string
  readonly writer: string
}

const fits: Explanation = { verdict: 'fits', problem: '', reader: '', writer: '' }

function breaks(problem: string, reader: string, writer = reader): Explanation {
  return { verdict: 'breaks', problem, reader, writer }
}

function lenient(problem: string, reader: string, writer = reader): Explanation {
  return { verdict: 'lenient', problem, reader, writer }
}

const LENIENT = 'set the compatibilityPolicy of the subject to LENIENT'
const OPEN = 'data may have had anything under this name, because undeclared properties were allowed'
const UNNAMED = `keep them as they were, or ${LENIENT}`

const added = breaks('data may break this new limit', 'leave it out', 'keep the limit in the new schema')
const tighter = breaks('data may exceed the new limit', 'keep the old one', 'keep the old one')
/** A TYPE_CHANGED between combined schemas, for which no single cause is known. */
const unmatched = breaks(
  'none of the combined schemas accepts all of the data on its own',
  'keep the old schema as an alternative in "anyOf"',
  'keep the old schema',
)

/** The kinds of difference. The names are Confluent's, because tools parse them. */
const kinds = {
  ID_CHANGED: fits,
  DESCRIPTION_CHANGED: fits,
  TITLE_CHANGED: fits,
  DEFAULT_CHANGED: fits,
  SCHEMA_ADDED: breaks(
    'any value was allowed here, and now a schema restricts it',
    'leave the schema out',
    'keep the schema',
  ),
  SCHEMA_REMOVED: fits,
  TYPE_EXTENDED: fits,
  TYPE_NARROWED: breaks('data may have numbers that are not integers', 'keep number', 'keep integer'),
  TYPE_CHANGED: breaks('data have another type', 'keep the old one, or allow both with "anyOf"', 'keep the old one'),

  MAX_LENGTH_ADDED: added,
  MAX_LENGTH_REMOVED: fits,
  MAX_LENGTH_INCREASED: fits,
  MAX_LENGTH_DECREASED: tighter,
  MIN_LENGTH_ADDED: added,
  MIN_LENGTH_REMOVED: fits,
  MIN_LENGTH_INCREASED: tighter,
  MIN_LENGTH_DECREASED: fits,
  PATTERN_ADDED: breaks('data may not match this new pattern', 'leave it out', 'keep the pattern'),
  PATTERN_REMOVED: fits,
  PATTERN_CHANGED: breaks('data match another pattern', 'keep the old one, or leave it out', 'keep the old one'),

  MAXIMUM_ADDED: added,
  MAXIMUM_REMOVED: fits,
  MAXIMUM_INCREASED: fits,
  MAXIMUM_DECREASED: tighter,
  MINIMUM_ADDED: added,
  MINIMUM_REMOVED: fits,
  MINIMUM_INCREASED: tighter,
  MINIMUM_DECREASED: fits,
  EXCLUSIVE_MAXIMUM_ADDED: added,
  EXCLUSIVE_MAXIMUM_REMOVED: fits,
  EXCLUSIVE_MAXIMUM_INCREASED: fits,
  EXCLUSIVE_MAXIMUM_DECREASED: tighter,
  EXCLUSIVE_MINIMUM_ADDED: added,
  EXCLUSIVE_MINIMUM_REMOVED: fits,
  EXCLUSIVE_MINIMUM_INCREASED: tighter,
  EXCLUSIVE_MINIMUM_DECREASED: fits,
  MULTIPLE_OF_ADDED: added,
  MULTIPLE_OF_REMOVED: fits,
  MULTIPLE_OF_EXPANDED: breaks('data may be multiples of the old number only', 'keep the old one, or leave it out'),
  MULTIPLE_OF_REDUCED: fits,
  MULTIPLE_OF_CHANGED: breaks('data are multiples of another number', 'keep the old one, or leave it out'),

  REQUIRED_ATTRIBUTE_ADDED: breaks(
    'data may lack this property',
    'leave it optional, or give it a default',
    'keep it required',
  ),
  REQUIRED_ATTRIBUTE_WITH_DEFAULT_ADDED: fits,
  REQUIRED_ATTRIBUTE_REMOVED: fits,
  MAX_PROPERTIES_ADDED: added,
  MAX_PROPERTIES_REMOVED: fits,
  MAX_PROPERTIES_INCREASED: fits,
  MAX_PROPERTIES_DECREASED: tighter,
  MIN_PROPERTIES_ADDED: added,
  MIN_PROPERTIES_REMOVED: fits,
  MIN_PROPERTIES_INCREASED: tighter,
  MIN_PROPERTIES_DECREASED: fits,
  ADDITIONAL_PROPERTIES_ADDED: fits,
  ADDITIONAL_PROPERTIES_REMOVED: lenient('data may have undeclared properties, which were allowed', UNNAMED),
  ADDITIONAL_PROPERTIES_EXTENDED: fits,
  ADDITIONAL_PROPERTIES_NARROWED: lenient('undeclared properties could have any value', UNNAMED),
  UNEVALUATED_PROPERTIES_ADDED: fits,
  UNEVALUATED_PROPERTIES_REMOVED: lenient('data may have undeclared properties, which were allowed', UNNAMED),
  UNEVALUATED_PROPERTIES_EXTENDED: fits,
  UNEVALUATED_PROPERTIES_NARROWED: lenient('undeclared properties could have any value', UNNAMED),
  DEPENDENCY_ARRAY_ADDED: breaks(
    'data may have this property without the properties that it now requires',
    'leave the rule out',
    'keep the rule',
  ),
  DEPENDENCY_ARRAY_REMOVED: fits,
  DEPENDENCY_ARRAY_EXTENDED: breaks(
    'this property now needs more properties, which data may lack',
    'keep the old list',
  ),
  DEPENDENCY_ARRAY_NARROWED: fits,
  DEPENDENCY_ARRAY_CHANGED: breaks('this property now needs others, which data may lack', 'keep the old list'),
  DEPENDENCY_SCHEMA_ADDED: breaks(
    'data with this property may violate its new dependent schema',
    'leave it out',
    'keep the schema',
  ),
  DEPENDENCY_SCHEMA_REMOVED: fits,

  REQUIRED_PROPERTY_ADDED_TO_OPEN_CONTENT_MODEL: breaks(
    'data may lack this property, which is now required',
    `leave it optional or give it a default, and ${LENIENT}`,
    'keep it in the new schema',
  ),
  REQUIRED_PROPERTY_WITH_DEFAULT_ADDED_TO_OPEN_CONTENT_MODEL: lenient(
    OPEN,
    LENIENT,
    `keep the property, or ${LENIENT}`,
  ),
  OPTIONAL_PROPERTY_ADDED_TO_OPEN_CONTENT_MODEL: lenient(
    OPEN,
    `${LENIENT}, or begin with "additionalProperties": false`,
    `keep the property, or ${LENIENT}`,
  ),
  PROPERTY_WITH_EMPTY_SCHEMA_ADDED_TO_OPEN_CONTENT_MODEL: fits,
  REQUIRED_PROPERTY_ADDED_TO_UNOPEN_CONTENT_MODEL: breaks(
    'data lack this property, which is now required',
    'leave it optional, or give it a default',
    'keep it in the new schema',
  ),
  REQUIRED_PROPERTY_WITH_DEFAULT_ADDED_TO_UNOPEN_CONTENT_MODEL: fits,
  OPTIONAL_PROPERTY_ADDED_TO_UNOPEN_CONTENT_MODEL: fits,
  PROPERTY_REMOVED_FROM_OPEN_CONTENT_MODEL: fits,
  PROPERTY_WITH_FALSE_REMOVED_FROM_CLOSED_CONTENT_MODEL: fits,
  PROPERTY_REMOVED_FROM_CLOSED_CONTENT_MODEL: lenient(
    'data may have this property, and undeclared properties are rejected',
    `keep it, or ${LENIENT}`,
    `leave it out of the new schema, or ${LENIENT}`,
  ),
  PROPERTY_ADDED_IS_COVERED_BY_PARTIALLY_OPEN_CONTENT_MODEL: fits,
  PROPERTY_ADDED_NOT_COVERED_BY_PARTIALLY_OPEN_CONTENT_MODEL: lenient(
    'data may have had this property as an additional property, and it now has a different schema',
    'give it the schema for additional properties',
  ),
  PROPERTY_REMOVED_IS_COVERED_BY_PARTIALLY_OPEN_CONTENT_MODEL: fits,
  PROPERTY_REMOVED_NOT_COVERED_BY_PARTIALLY_OPEN_CONTENT_MODEL: lenient(
    'data may have this property, and the schema for additional properties rejects it',
    'keep the property',
    'give it the schema for additional properties',
  ),

  MAX_ITEMS_ADDED: added,
  MAX_ITEMS_REMOVED: fits,
  MAX_ITEMS_INCREASED: fits,
  MAX_ITEMS_DECREASED: tighter,
  MIN_ITEMS_ADDED: added,
  MIN_ITEMS_REMOVED: fits,
  MIN_ITEMS_INCREASED: tighter,
  MIN_ITEMS_DECREASED: fits,
  MAX_CONTAINS_ADDED: added,
  MAX_CONTAINS_REMOVED: fits,
  MAX_CONTAINS_INCREASED: fits,
  MAX_CONTAINS_DECREASED: tighter,
  MIN_CONTAINS_ADDED: added,
  MIN_CONTAINS_REMOVED: fits,
  MIN_CONTAINS_INCREASED: tighter,
  MIN_CONTAINS_DECREASED: fits,
  UNIQUE_ITEMS_ADDED: breaks('data may have an item twice', 'leave "uniqueItems" out', 'keep "uniqueItems"'),
  UNIQUE_ITEMS_REMOVED: fits,
  ADDITIONAL_ITEMS_ADDED: fits,
  ADDITIONAL_ITEMS_REMOVED: breaks('data may have undeclared items, which were allowed', 'keep them allowed'),
  ADDITIONAL_ITEMS_EXTENDED: fits,
  ADDITIONAL_ITEMS_NARROWED: breaks('undeclared items could have any value', 'keep them unrestricted'),
  UNEVALUATED_ITEMS_ADDED: fits,
  UNEVALUATED_ITEMS_REMOVED: breaks('data may have undeclared items, which were allowed', 'keep them allowed'),
  UNEVALUATED_ITEMS_EXTENDED: fits,
  UNEVALUATED_ITEMS_NARROWED: breaks('undeclared items could have any value', 'keep them unrestricted'),
  ITEM_ADDED_TO_OPEN_CONTENT_MODEL: breaks(
    'data may have any value at this position of the array',
    'leave the item without a schema',
  ),
  ITEM_WITH_EMPTY_SCHEMA_ADDED_TO_OPEN_CONTENT_MODEL: fits,
  ITEM_ADDED_TO_CLOSED_CONTENT_MODEL: fits,
  ITEM_REMOVED_FROM_OPEN_CONTENT_MODEL: fits,
  ITEM_WITH_FALSE_REMOVED_FROM_CLOSED_CONTENT_MODEL: fits,
  ITEM_REMOVED_FROM_CLOSED_CONTENT_MODEL: breaks(
    'data may have this item, and undeclared items are rejected',
    'keep it',
  ),
  ITEM_REMOVED_IS_COVERED_BY_PARTIALLY_OPEN_CONTENT_MODEL: fits,
  ITEM_REMOVED_NOT_COVERED_BY_PARTIALLY_OPEN_CONTENT_MODEL: breaks(
    'data may have this item, and the schema for additional items rejects it',
    'keep the item',
  ),
  ITEM_ADDED_IS_COVERED_BY_PARTIALLY_OPEN_CONTENT_MODEL: fits,
  ITEM_ADDED_NOT_COVERED_BY_PARTIALLY_OPEN_CONTENT_MODEL: breaks(
    'data may have had this item as an additional item, and it now has a different schema',
    'give it the schema for additional items',
  ),

  ENUM_ARRAY_EXTENDED: fits,
  ENUM_ARRAY_NARROWED: breaks(
    'data may have listed values that are no longer allowed',
    'keep them',
    'leave the new values out',
  ),
  ENUM_ARRAY_CHANGED: breaks(
    'data may have values that are not in the list',
    'keep the old values beside the new ones',
    'leave the new values out',
  ),

  COMBINED_TYPE_EXTENDED: fits,
  COMBINED_TYPE_CHANGED: breaks(
    'data may not satisfy the new way of combining schemas',
    'keep the old one, or use "anyOf"',
    'keep the old one',
  ),
  PRODUCT_TYPE_EXTENDED: breaks('data may break the schemas that are new in "allOf"', 'leave them out', 'keep them'),
  PRODUCT_TYPE_NARROWED: fits,
  SUM_TYPE_EXTENDED: fits,
  SUM_TYPE_NARROWED: breaks(
    'data may match an alternative that was removed',
    'keep it',
    'leave the new alternatives out',
  ),
  COMBINED_TYPE_SUBSCHEMAS_CHANGED: breaks(
    'one of the combined schemas has no counterpart that accepts its data',
    'keep the old schemas, and add new ones beside them',
    'keep the old schemas',
  ),
  NOT_TYPE_EXTENDED: breaks('more values are excluded, and data may have them', 'exclude no more than before'),
  NOT_TYPE_NARROWED: fits,
} as const satisfies Readonly<Record<string, Explanation>>

export type DifferenceKind = keyof typeof kinds
export const differenceKinds = Object.keys(kinds) as readonly DifferenceKind[]

/** One difference between two schemas, whether or not it breaks compatibility. */
export interface Difference {
  readonly kind: DifferenceKind
  /** A JSON pointer, relative to the schemas that were compared. */
  readonly path: string
  /** A short description of the old and new values, if there is one. */
  readonly subject?: string
}

export function verdictOf({ kind }: Difference): Verdict {
  return kinds[kind].verdict
}

/** Explains an incompatibility, with advice for the author of the newer schema. */
export function explain({ kind, subject }: Difference, newer: Newer): string {
  const explanation: Explanation = kind === 'TYPE_CHANGED' && subject === undefined ? unmatched : kinds[kind]
  const values = subject === undefined ? '' : ` (${subject})`
  return `${explanation.problem}${values}; ${explanation[newer]}`
}
