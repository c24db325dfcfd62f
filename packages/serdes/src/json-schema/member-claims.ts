import { type Claim, difference, type Oracle } from './claim.ts'
import type { DifferenceKind } from './difference.ts'
import { escaped } from './documents.ts'
import { type ArrayNode, type ObjectNode, type Rest, resolved, type SchemaNode } from './node.ts'

/**
 * Whether a schema accepts any value (`open`), no value (`closed`) or some values (`partial`) for a property or tuple
 * item that it does not declare. The matching `patternProperties` decide that, or else the schema for additional
 * properties or items.
 */
type Model = 'open' | 'closed' | 'partial'
type Noun = 'PROPERTY' | 'ITEM'

export function propertyClaims(writer: ObjectNode, reader: ObjectNode, oracle: Oracle): Claim[] {
  const governing = ({ patternProperties, rest }: ObjectNode, name: string) => {
    const matching = [...patternProperties].filter(([pattern]) => oracle.matches(pattern, name))
    return matching.length > 0 ? matching.map(([, node]) => node) : [rest.node]
  }
  const declared = sortedUnion(writer.properties, reader.properties).flatMap((name): Claim[] => {
    const [before, now] = [writer.properties.get(name), reader.properties.get(name)]
    const path = `/properties/${escaped(name)}`
    if (now === undefined) return removed('PROPERTY', { node: before!, path, others: governing(reader, name) }, oracle)
    const [wasRequired, isRequired] = [writer.required.has(name), reader.required.has(name)]
    const withDefault = resolved(now).notes.defaultValue === undefined ? '' : '_WITH_DEFAULT'
    if (before === undefined) {
      const presence = isRequired && !wasRequired ? (`REQUIRED_PROPERTY${withDefault}` as const) : 'OPTIONAL_PROPERTY'
      return addedProperty(presence, { node: now, path, others: governing(writer, name) }, oracle)
    }
    const kind = wasRequired ? 'REQUIRED_ATTRIBUTE_REMOVED' : (`REQUIRED_ATTRIBUTE${withDefault}_ADDED` as const)
    const required = wasRequired === isRequired ? [] : [difference(kind, `/required/${escaped(name)}`, name)]
    return [{ writer: before, reader: now, path }, ...required]
  })
  const undeclared = [...reader.required]
    .filter((name) => !reader.properties.has(name) && !writer.required.has(name))
    .map((name) => difference('REQUIRED_ATTRIBUTE_ADDED', `/required/${escaped(name)}`, name))
  return [...declared, ...undeclared, ...patternClaims(writer, reader, oracle), ...restClaims(writer.rest, reader.rest)]
}

export function itemClaims(writer: ArrayNode, reader: ArrayNode, oracle: Oracle): Claim[] {
  const longer = writer.items.length > reader.items.length ? writer.items : reader.items
  const declared = longer.flatMap((node, index): Claim[] => {
    const [before, now, path] = [writer.items[index], reader.items[index], `/items/${index}`]
    if (now === undefined) return removed('ITEM', { node, path, others: [reader.rest.node] }, oracle)
    if (before !== undefined) return [{ writer: before, reader: now, path }]
    const member = { node, path, others: [writer.rest.node] }
    const model = modelOf(member.others)
    if (model === 'partial') return addedToPartial('ITEM', member, oracle)
    if (model === 'closed') return [difference('ITEM_ADDED_TO_CLOSED_CONTENT_MODEL', path)]
    return [difference(`ITEM${is(node, 'any') ? '_WITH_EMPTY_SCHEMA' : ''}_ADDED_TO_OPEN_CONTENT_MODEL`, path)]
  })
  return [...declared, ...restClaims(writer.rest, reader.rest)]
}

export function sortedUnion(one: ReadonlyMap<string, unknown>, other: ReadonlyMap<string, unknown>): string[] {
  return [...new Set([...one.keys(), ...other.keys()])].sort()
}

/**
 * A property or tuple item that only one of the two compared schemas declares, together with the subschemas that apply
 * to it in the other schema.
 */
interface Member {
  readonly node: SchemaNode
  readonly path: string
  readonly others: readonly SchemaNode[]
}

function modelOf(others: readonly SchemaNode[]): Model {
  if (others.some((node) => is(node, 'never'))) return 'closed'
  return others.every((node) => is(node, 'any')) ? 'open' : 'partial'
}

function removed(noun: Noun, { node, path, others }: Member, { accepts }: Oracle): Claim[] {
  const model = modelOf(others)
  if (model === 'open') return [difference(`${noun}_REMOVED_FROM_OPEN_CONTENT_MODEL`, path)]
  if (model === 'closed') {
    return [difference(`${noun}${is(node, 'never') ? '_WITH_FALSE' : ''}_REMOVED_FROM_CLOSED_CONTENT_MODEL`, path)]
  }
  const covered = others.every((reader) => accepts(node, reader)) ? 'IS_COVERED' : 'NOT_COVERED'
  return [
    ...others.map((reader) => ({ writer: node, reader, path })),
    difference(`${noun}_REMOVED_${covered}_BY_PARTIALLY_OPEN_CONTENT_MODEL`, path),
  ]
}

function addedProperty(
  presence: 'OPTIONAL_PROPERTY' | 'REQUIRED_PROPERTY' | 'REQUIRED_PROPERTY_WITH_DEFAULT',
  member: Member,
  oracle: Oracle,
): Claim[] {
  const model = modelOf(member.others)
  if (model === 'open') {
    const isEmpty = is(member.node, 'any') && presence !== 'REQUIRED_PROPERTY'
    return [difference(`${isEmpty ? 'PROPERTY_WITH_EMPTY_SCHEMA' : presence}_ADDED_TO_OPEN_CONTENT_MODEL`, member.path)]
  }
  const values = model === 'partial' ? addedToPartial('PROPERTY', member, oracle) : []
  return [...values, difference(`${presence}_ADDED_TO_UNOPEN_CONTENT_MODEL`, member.path)]
}

/**
 * Checks a property or item that the reader's schema adds where the writer's schema accepted only some values. Existing
 * data satisfied every writer's subschema that applied to it, so the new subschema only has to accept the values of one
 * of them.
 */
function addedToPartial(noun: Noun, { node, path, others }: Member, { accepts }: Oracle): Claim[] {
  const covering = others.find((writer) => accepts(writer, node))
  return [
    { writer: covering ?? others[0]!, reader: node, path },
    difference(`${noun}_ADDED_${covering ? 'IS_COVERED' : 'NOT_COVERED'}_BY_PARTIALLY_OPEN_CONTENT_MODEL`, path),
  ]
}

/**
 * Compares `patternProperties`. A pattern that only one schema has is compared with the other's additional properties,
 * and reported only if it rejects data.
 */
function patternClaims(writer: ObjectNode, reader: ObjectNode, { accepts }: Oracle): Claim[] {
  return sortedUnion(writer.patternProperties, reader.patternProperties).flatMap((pattern): Claim[] => {
    const [before, now] = [writer.patternProperties.get(pattern), reader.patternProperties.get(pattern)]
    const path = `/patternProperties/${escaped(pattern)}`
    if (before !== undefined && now !== undefined) return [{ writer: before, reader: now, path }]
    if (accepts(before ?? writer.rest.node, now ?? reader.rest.node)) return []
    const kind = now === undefined ? 'ADDITIONAL_PROPERTIES_REMOVED' : 'ADDITIONAL_PROPERTIES_NARROWED'
    return [difference(kind, path, pattern)]
  })
}

const restPrefixes = {
  additionalProperties: 'ADDITIONAL_PROPERTIES',
  unevaluatedProperties: 'UNEVALUATED_PROPERTIES',
  additionalItems: 'ADDITIONAL_ITEMS',
  unevaluatedItems: 'UNEVALUATED_ITEMS',
} as const

/**
 * The suffix of the difference kind for a change in additional properties or items. It is indexed by the writer's
 * content model and then by the reader's.
 */
const restChanges = {
  open: { open: undefined, partial: 'NARROWED', closed: 'REMOVED' },
  partial: { open: 'EXTENDED', partial: undefined, closed: 'REMOVED' },
  closed: { open: 'ADDED', partial: 'ADDED', closed: undefined },
} as const

function restClaims(writer: Rest, reader: Rest): Claim[] {
  const keyword = reader.keyword ?? writer.keyword
  if (keyword === undefined) return []
  const change = restChanges[modelOf([writer.node])][modelOf([reader.node])]
  if (change === undefined) return [{ writer: writer.node, reader: reader.node, path: `/${keyword}` }]
  if (keyword === 'items' && (change === 'NARROWED' || change === 'EXTENDED')) {
    return [difference(change === 'NARROWED' ? 'SCHEMA_ADDED' : 'SCHEMA_REMOVED', '/items')]
  }
  const reported = keyword === 'items' ? 'additionalItems' : keyword
  return [difference(`${restPrefixes[reported]}_${change}` satisfies DifferenceKind, `/${reported}`)]
}

function is(node: SchemaNode, kind: 'any' | 'never'): boolean {
  return resolved(node).kind === kind
}
