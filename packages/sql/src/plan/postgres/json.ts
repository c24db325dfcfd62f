/** The functions that build JSON. Each has its own spacing in PostgreSQL, and a jsonb is that text in its normal form. */
import { callOf, type Expression, stringOf } from '../../syntax/expression.ts'
import { isJsonType, isPaddedType, type PostgresType } from '../../types/postgres-type.ts'
import { choose } from '../flink/casts.ts'
import { ARGUMENTS_MAX, type Rule, rejectArgument, type Site } from './site.ts'
import {
  cast,
  INT4,
  isNull,
  JSON_TYPE,
  JSONB,
  not,
  postgres,
  TEXT,
  type Typed,
  toJsonType,
  unify,
  write,
} from './typed.ts'

export const orNull = (json: Expression) => callOf('COALESCE', json, stringOf('null'))

export function enclose(open: string, inner: Expression, close: string): Expression {
  return callOf('FLINK.CONCAT', stringOf(open), inner, stringOf(close))
}

function joinAll(open: string, separator: string, parts: readonly Expression[], close: string): Expression {
  return parts.length === 0
    ? stringOf(open + close)
    : enclose(open, postgres('JOIN', stringOf(separator), ...parts), close)
}

/** Converts an argument, which can be a whole row, to JSON. Null stays null. */
export function toJson(
  site: Site,
  argument: Expression,
): { readonly node: Expression; readonly isStructured: boolean } {
  const { translation } = site
  const row = site.scope.findRow(argument)
  if (row === undefined) {
    const [value] = unify([site.translate(argument)], translation) as [Typed]
    return {
      node: isJsonType(value.type) ? value.node : write('TO_JSON', value, translation),
      isStructured: value.type.kind === 'array',
    }
  }
  const properties = row
    .fields()
    .map((field) => enclose(`${JSON.stringify(field.name)}:`, orNull(write('TO_JSON', field, translation)), ''))
  return { node: choose(not(isNull(row.marker)), joinAll('{', ',', properties, '}')), isStructured: true }
}

export function toProperty(site: Site, name: Expression, value: Expression): Expression {
  const key = site.translate(name)
  if (!['unknown', 'text', 'enum', 'integer', 'uuid', 'date'].includes(key.type.kind) && !isPaddedType(key.type))
    throw rejectArgument(site, 'a key of this type')
  const text = isPaddedType(key.type) ? key.node : cast(key, TEXT, site.translation).node
  const quoted = text.kind === 'string' ? stringOf(JSON.stringify(text.value)) : postgres('JSON_NAME', text)
  return callOf('FLINK.CONCAT', quoted, stringOf(' : '), orNull(toJson(site, value).node))
}

function buildObject(site: Site): Expression {
  const operands = site.call.arguments
  if (operands.length % 2 !== 0) throw rejectArgument(site, 'a key without a value')
  const properties = operands.flatMap((name, index) =>
    index % 2 === 0 ? toProperty(site, name, operands[index + 1]!) : [],
  )
  return joinAll('{', ', ', properties, '}')
}

function buildList(site: Site): Expression {
  return joinAll(
    '[',
    ', ',
    site.call.arguments.map((one) => orNull(toJson(site, one).node)),
    ']',
  )
}

const convert = (site: Site) => toJson(site, site.call.arguments[0]!).node

function building(min: number, max: number, build: (site: Site) => Expression, type: PostgresType): Rule {
  return [min, max, (site) => toJsonType(build(site), type), true]
}

const countElements: Rule[2] = (site, { node, type }) => {
  if (!isJsonType(type)) throw rejectArgument(site, 'an argument that is not JSON')
  return { node: postgres('JSON_LENGTH', node), type: INT4 }
}

export const JSON_FUNCTIONS: Readonly<Record<string, Rule>> = {
  json_build_object: building(0, ARGUMENTS_MAX, buildObject, JSON_TYPE),
  jsonb_build_object: building(0, ARGUMENTS_MAX, buildObject, JSONB),
  json_build_array: building(0, ARGUMENTS_MAX, buildList, JSON_TYPE),
  jsonb_build_array: building(0, ARGUMENTS_MAX, buildList, JSONB),
  to_json: building(1, 1, convert, JSON_TYPE),
  to_jsonb: building(1, 1, convert, JSONB),
  row_to_json: building(1, 1, convert, JSON_TYPE),
  array_to_json: building(1, 1, convert, JSON_TYPE),
  json_array_length: [1, 1, countElements],
  jsonb_array_length: [1, 1, countElements],
}
