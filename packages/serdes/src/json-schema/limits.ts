import { type JsonNumber, jsonText } from '../json.ts'
import { compareNumbers, isMultiple } from './decimal.ts'
import type { Difference, DifferenceKind } from './difference.ts'
import type { EnumNode, Notes, NumberNode, StringNode } from './node.ts'
import { valueText } from './value-text.ts'

type Limit = {
  [Kind in DifferenceKind]: Kind extends `${infer Name}_DECREASED` ? Name : never
}[DifferenceKind]

/** What became of one number that bounds values. */
export function limitDifferences(
  name: Limit,
  keyword: string,
  original: JsonNumber | undefined,
  update: JsonNumber | undefined,
): readonly Difference[] {
  const path = `/${keyword}`
  if (original === undefined) return update === undefined ? [] : [{ kind: `${name}_ADDED`, path, subject: update.text }]
  if (update === undefined) return [{ kind: `${name}_REMOVED`, path }]
  const order = compareNumbers(original, update)
  if (order === 0) return []
  return [
    {
      kind: `${name}_${order < 0 ? 'INCREASED' : 'DECREASED'}`,
      path,
      subject: `${original.text} became ${update.text}`,
    },
  ]
}

export function noteDifferences(original: Notes, update: Notes): readonly Difference[] {
  if (original === update) return []
  const differences: Difference[] = []
  if (original.id !== update.id) differences.push({ kind: 'ID_CHANGED', path: '' })
  if (original.title !== update.title) differences.push({ kind: 'TITLE_CHANGED', path: '' })
  if (original.description !== update.description) differences.push({ kind: 'DESCRIPTION_CHANGED', path: '' })
  const [before, now] = [original.defaultValue, update.defaultValue].map((one) => one !== undefined && valueText(one))
  if (before !== now) differences.push({ kind: 'DEFAULT_CHANGED', path: '' })
  return differences
}

export function stringDifferences(original: StringNode, update: StringNode): readonly Difference[] {
  return [
    ...limitDifferences('MAX_LENGTH', 'maxLength', original.maxLength, update.maxLength),
    ...limitDifferences('MIN_LENGTH', 'minLength', original.minLength, update.minLength),
    ...patternDifferences(original.pattern, update.pattern),
  ]
}

function patternDifferences(original: string | undefined, update: string | undefined): readonly Difference[] {
  const path = '/pattern'
  if (original === update) return []
  if (original === undefined) return [{ kind: 'PATTERN_ADDED', path, subject: jsonText(update!) }]
  if (update === undefined) return [{ kind: 'PATTERN_REMOVED', path }]
  return [{ kind: 'PATTERN_CHANGED', path, subject: `${jsonText(original)} became ${jsonText(update)}` }]
}

export function numberDifferences(original: NumberNode, update: NumberNode): readonly Difference[] {
  const type: readonly Difference[] =
    original.isInteger === update.isInteger
      ? []
      : [{ kind: update.isInteger ? 'TYPE_NARROWED' : 'TYPE_EXTENDED', path: '' }]
  return [
    ...limitDifferences('MAXIMUM', 'maximum', original.maximum, update.maximum),
    ...limitDifferences('MINIMUM', 'minimum', original.minimum, update.minimum),
    ...limitDifferences('EXCLUSIVE_MAXIMUM', 'exclusiveMaximum', original.exclusiveMaximum, update.exclusiveMaximum),
    ...limitDifferences('EXCLUSIVE_MINIMUM', 'exclusiveMinimum', original.exclusiveMinimum, update.exclusiveMinimum),
    ...multipleDifferences(original.multipleOf, update.multipleOf),
    ...type,
  ]
}

function multipleDifferences(original: JsonNumber | undefined, update: JsonNumber | undefined): readonly Difference[] {
  const path = '/multipleOf'
  if (original === undefined)
    return update === undefined ? [] : [{ kind: 'MULTIPLE_OF_ADDED', path, subject: update.text }]
  if (update === undefined) return [{ kind: 'MULTIPLE_OF_REMOVED', path }]
  if (compareNumbers(original, update) === 0) return []
  const subject = `${original.text} became ${update.text}`
  if (isMultiple(original, update)) return [{ kind: 'MULTIPLE_OF_REDUCED', path, subject }]
  return [{ kind: isMultiple(update, original) ? 'MULTIPLE_OF_EXPANDED' : 'MULTIPLE_OF_CHANGED', path, subject }]
}

export function enumDifferences(original: EnumNode, update: EnumNode): readonly Difference[] {
  const gone = [...original.values].some((value) => !update.values.has(value))
  const isNew = [...update.values].some((value) => !original.values.has(value))
  if (!gone && !isNew) return []
  const path = `/${update.keyword}`
  if (!gone) return [{ kind: 'ENUM_ARRAY_EXTENDED', path }]
  return [{ kind: isNew ? 'ENUM_ARRAY_CHANGED' : 'ENUM_ARRAY_NARROWED', path }]
}
