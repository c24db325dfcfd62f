import { SqlError } from '../errors.ts'
import { checkRecordPart, createAvroKeyName, FORMATS, parseFormatName } from '../formats/formats.ts'
import type { Format, FormatName, RecordPart } from '../formats/record-part.ts'
import type { Field } from '../types/sql-type.ts'
import { type PlanContext, readFlag } from './context.ts'
import type { Properties } from './properties.ts'

type Part = RecordPart['part']

const DEFAULT_FORMATS: Readonly<Record<Part, string | undefined>> = { key: 'KAFKA', value: undefined }

/** Returns the property that names the format of a key or value, if the statement has one. */
export function findFormatProperty(part: Part, properties: Properties): string | undefined {
  const own = `${part.toUpperCase()}_FORMAT`
  if (properties.has(own) && properties.has('FORMAT'))
    throw properties.invalid(own, 'cannot be combined with FORMAT, which sets the formats of both key and value.')
  return [own, 'FORMAT'].find((name) => properties.has(name))
}

/** Reads a format and its options. Without a format property, it is the inherited format or else the server's default. */
export function readFormat(
  part: Part,
  properties: Properties,
  inherited: Format | undefined,
  { settings }: PlanContext,
): Format {
  const prefix = `${part.toUpperCase()}_`
  const property = findFormatProperty(part, properties)
  const setting = `ksql.persistence.default.format.${part}`
  const text =
    (property && properties.string(property)) ?? inherited?.name ?? (settings[setting] || DEFAULT_FORMATS[part])
  if (text === undefined)
    throw properties.invalid('VALUE_FORMAT', 'is missing.', `Add it, such as VALUE_FORMAT='JSON', or set ${setting}.`)
  const name = atProperty(properties, property ?? 'FORMAT', () => parseFormatName(text))
  const fullNames = [`${prefix}SCHEMA_FULL_NAME`, `${prefix}AVRO_SCHEMA_FULL_NAME`].filter((one) => properties.has(one))
  if (fullNames.length > 1) throw properties.invalid(fullNames[1]!, `cannot be combined with ${fullNames[0]}.`)
  const options = {
    delimiter: `${prefix}DELIMITER`,
    schemaId: `${prefix}SCHEMA_ID`,
    schemaFullName: fullNames[0] ?? `${prefix}SCHEMA_FULL_NAME`,
    nullableRepresentation: `${prefix}PROTOBUF_NULLABLE_REPRESENTATION`,
  }
  for (const [option, written] of Object.entries(options)) {
    if (properties.has(written) && !FORMATS[name].options.includes(option as keyof typeof options))
      throw properties.invalid(written, `does not apply to the format ${name}.`)
  }
  const schemaFullName = properties.string(options.schemaFullName)?.trim()
  if (schemaFullName === '') throw properties.invalid(options.schemaFullName, 'cannot be empty.')
  const same = inherited?.name === name ? inherited : undefined
  const schemaId = properties.integer(options.schemaId, 0)
  // A copy with its source's schema is bare if the source is.
  const inheritedWrapping = same?.isExact && schemaId !== undefined ? same.isWrapped : undefined
  return {
    name,
    delimiter: readDelimiter(properties, options.delimiter) ?? same?.delimiter,
    schemaId,
    schemaFullName,
    nullableRepresentation:
      properties.choice(options.nullableRepresentation, ['OPTIONAL', 'WRAPPER']) ?? same?.nullableRepresentation,
    isWrapped: part === 'value' ? (readWrapping(name, properties) ?? inheritedWrapping) : undefined,
    ...(part === 'value' && readExactness(name, properties, same) && { isExact: true }),
  }
}

function readExactness(name: FormatName, properties: Properties, inherited: Format | undefined): boolean {
  const choice = properties.choice('EXACT_TYPES', ['TRUE', 'FALSE'])
  if (choice === undefined) return inherited?.isExact === true
  if (FORMATS[name].usesRegistry) return choice === 'TRUE'
  throw properties.invalid('EXACT_TYPES', `does not apply to the format ${name}, which has no schema.`)
}

function readDelimiter(properties: Properties, name: string): string | undefined {
  const text = properties.string(name)
  if (text === undefined) return undefined
  if (text === 'TAB' || text === 'SPACE') return text === 'TAB' ? '\t' : ' '
  if (/^[^\s"]$/.test(text)) return text
  throw properties.invalid(
    name,
    'must be one character other than a double quote or white space.',
    "For white space, write 'TAB' or 'SPACE'.",
  )
}

function readWrapping(name: FormatName, properties: Properties): boolean | undefined {
  const choice = properties.choice('WRAP_SINGLE_VALUE', ['TRUE', 'FALSE'])
  if (choice === undefined) return undefined
  if (canWrapAs(name, choice === 'TRUE')) return choice === 'TRUE'
  throw properties.invalid('WRAP_SINGLE_VALUE', `cannot be ${choice.toLowerCase()} for the format ${name}.`)
}

function canWrapAs(name: FormatName, isWrapped: boolean): boolean {
  return isWrapped ? FORMATS[name].canWrap : FORMATS[name].canUnwrap
}

/** Returns a key format as it applies to a single column, which is wrapped only if the format has no other way. */
export function forSingleKey(format: Format): Format {
  return { ...format, isWrapped: FORMATS[format.name].canWrap && !FORMATS[format.name].canUnwrap }
}

/** Adds the options that depend on the columns, and checks that the format can hold them. */
export function completeFormat(
  part: Part,
  format: Format,
  columns: readonly Field[],
  sourceName: string,
  properties: Properties,
  { settings, catalog }: PlanContext,
): Format {
  let completed = format
  if (part === 'key') {
    completed = columns.length === 1 ? forSingleKey(format) : { ...format, isWrapped: undefined }
    if (format.name === 'AVRO' && format.schemaId === undefined)
      completed = {
        ...completed,
        schemaFullName: format.schemaFullName ?? createAvroKeyName(catalog.originalNameOf(sourceName)),
      }
  } else if (columns.length !== 1 && properties.has('WRAP_SINGLE_VALUE')) {
    throw properties.invalid(
      'WRAP_SINGLE_VALUE',
      `applies only to a value with one column, but this one has ${columns.length}.`,
    )
  } else if (columns.length === 1 && format.isWrapped === undefined) {
    const isWrapped = readFlag(settings, 'ksql.persistence.wrap.single.values')
    if (isWrapped !== undefined && canWrapAs(format.name, isWrapped)) completed = { ...format, isWrapped }
  }
  atProperty(properties, findFormatProperty(part, properties) ?? 'FORMAT', () =>
    checkRecordPart({ part, format: completed, columns }),
  )
  return completed
}

function atProperty<T>(properties: Properties, name: string, act: () => T): T {
  try {
    return act()
  } catch (error) {
    throw error instanceof SqlError ? error.at(properties.positionOf(name)) : error
  }
}
