import { types } from 'node:util'
import { copyData } from '../copy-data.ts'
import { stringifyChecked } from '../json-loss.ts'
import { LostDigitsWarning } from '../lost-digits.ts'
import type { Serde } from '../serde.ts'
import { findLostDate, validateWithDates } from './dates.ts'
import {
  andThen,
  isContainer,
  type Later,
  pathOf,
  type StandardSchema,
  type Validate,
  type ValidatedSerde,
  type Validation,
} from './standard-schema.ts'
import { removeUndeclared, removeUnread } from './undeclared.ts'

const ISSUES_MAX = 10

/**
 * Runs a validator around a serde for JSON. The record holds the validator's input, so a consumer can validate the records
 * of any producer, and a transform applies once.
 */
export function withValidator<Input, Output>(
  schema: StandardSchema<Input, Output>,
  serde: Serde<unknown>,
): ValidatedSerde<Input, Output> {
  const validate = validatorOf(schema)
  const reduce = createReducer(schema, validate)
  const cutting = new LostDigitsWarning('timestamp')
  return {
    schema,
    copyValue: copyData,
    ...(serde.prepare && { prepare: (context) => serde.prepare!(context) }),
    serialize: (value, context, headers) => {
      // The application may change the value while an asynchronous validator runs.
      const input = toData(value)
      return andThen(validate(input), (result) => {
        const output = outputOf(result)
        return andThen(reduce(input, output), (declared) =>
          andThen(checkReadable(declared, output, validate), () => serde.serialize(declared, context, headers)),
        )
      })
    },
    deserialize: (bytes, context, headers) =>
      andThen(serde.deserialize(bytes, context, headers), (parsed) =>
        andThen(
          validateWithDates(parsed, validate, () => cutting.report(context)),
          outputOf,
        ),
      ) as Later<Output>,
  }
}

/** Runs a validator if the context has `strictSchemas`, and only as a check: its output is neither written nor returned. */
export function withStrictCheck(schema: StandardSchema, serde: Serde<unknown>): Serde<unknown> {
  const check = (value: unknown) =>
    andThen(validatorOf(schema)(value), (result) => {
      outputOf(result)
      return value
    })
  return {
    copyValue: copyData,
    ...(serde.prepare && { prepare: (context) => serde.prepare!(context) }),
    serialize: (value, context, headers) => {
      const text = context.strictSchemas ? JSON.stringify(value) : undefined
      if (text === undefined) return serde.serialize(value, context, headers)
      // The check sees what readers will see, and the application may change the value while it runs.
      return andThen(check(JSON.parse(text)), (valid) => serde.serialize(valid, context, headers))
    },
    deserialize: (bytes, context, headers) => {
      const value = serde.deserialize(bytes, context, headers)
      return context.strictSchemas ? andThen(value, check) : value
    },
  }
}

/** Returns a function that removes the undeclared properties of an input. */
function createReducer(
  schema: StandardSchema,
  validate: Validate,
): (input: unknown, output: unknown) => Later<unknown> {
  const arkType = schema as { onDeepUndeclaredKey?(action: 'delete'): StandardSchema }
  if (arkType.onDeepUndeclaredKey === undefined) return (input, output) => removeUndeclared(input, output, validate)
  let strip: Validate
  try {
    // ArkType keeps undeclared properties unless it is told otherwise.
    strip = validatorOf(arkType.onDeepUndeclaredKey('delete'))
  } catch (error) {
    // Version 2 cannot delete them from a union whose members have no field that tells them apart.
    if (!(error instanceof Error && error.name === 'ParseError')) throw error
    return (input) => removeUnread(input, validate, false)
  }
  return (input) => andThen(strip(input), (result) => removeUndeclared(input, outputOf(result), strip))
}

function validatorOf(schema: StandardSchema): Validate {
  const standard = schema?.['~standard']
  if (typeof standard?.validate !== 'function')
    throw new TypeError(
      'schema must implement Standard Schema, as zod 3.24, Valibot 1, ArkType 2 and their later versions do',
    )
  return (value) => standard.validate(value) as Later<Validation>
}

function outputOf({ value, issues }: Validation, prefix = ''): unknown {
  if (issues === undefined) return value
  const problems = Array.from(issues)
    .slice(0, ISSUES_MAX)
    .map((issue) => `${formatPath(pathOf(issue))}: ${issue.message}`)
  throw new TypeError(prefix + problems.join('; '))
}

/** Copies a value. An entity with `toJSON` becomes the object that would be written, so that this is what is validated. */
function toData(value: unknown): unknown {
  if (typeof value !== 'object' || value === null) return value
  if (Array.isArray(value)) return Array.from(value, toData)
  const object = types.isDate(value) ? value : ((value as { toJSON?(): unknown }).toJSON?.() ?? value)
  if (!isContainer(object)) return copyData(value)
  return Array.isArray(object)
    ? toData(object)
    : Object.fromEntries(Object.entries(object).map(([key, member]) => [key, toData(member)]))
}

/** Rejects a value that JSON would change into one that consumers cannot read, or read differently. */
function checkReadable(input: unknown, output: unknown, validate: Validate): Later<void> {
  if (isJson(input)) return undefined
  const text = stringifyChecked(input, (problem) => {
    throw new TypeError(problem)
  })
  return andThen(validateWithDates(JSON.parse(text!), validate), (read) => {
    const readOutput = outputOf(read, 'consumers would reject the JSON of this value: ')
    if (findLostDate(input, output, readOutput, output) === undefined) return undefined
    // A transform may return another value at each call, and consumers then cannot get the producer's.
    return andThen(validate(input), ({ value: again }) => {
      const lost = findLostDate(input, output, readOutput, again)
      if (lost !== undefined)
        throw new TypeError(
          `${formatPath(lost)}: consumers would not get this Date back; declare the field as a date and nothing else`,
        )
    })
  })
}

function isJson(value: unknown): boolean {
  if (value === null || typeof value === 'string' || typeof value === 'boolean') return true
  return isContainer(value) ? Object.values(value).every(isJson) : Number.isFinite(value)
}

function formatPath(path: readonly PropertyKey[]): string {
  return path.map(String).join('.') || 'the value'
}
