import type { LogFields } from '../logger.ts'
import { maskUrlPasswords } from '../text/url-passwords.ts'

/**
 * Copies log fields as plain data, without cycles and without the passwords of URLs. pino's serializers are not enough,
 * because they find an error only under a fixed field name.
 */
export function toPlainFields(fields: object, parents: readonly object[] = [], hasStack = true): LogFields {
  const entries = Object.entries(fields)
  return Object.fromEntries(entries.map(([name, value]) => [maskString(name), toPlainValue(value, parents, hasStack)]))
}

/** Masks the JSON form of a string, in which a quote does not end a password. */
export function maskString(text: string): string {
  return /@|:\/\//.test(text) ? JSON.parse(maskUrlPasswords(JSON.stringify(text))) : text
}

function toPlainValue(value: unknown, parents: readonly object[], hasStack: boolean): unknown {
  if (typeof value === 'string') return maskString(value)
  if (typeof value !== 'object' || value === null) return value
  if (parents.includes(value)) return '[Circular]'
  const path = [...parents, value]
  if (isError(value)) {
    // Only errors that indicate a bug are logged with a stack. An error with a `remedy` property is an expected
    // failure, and its log line is meant for an operator.
    const showsStack = hasStack && !('remedy' in value)
    return toPlainFields(fieldsOfError(value, showsStack), path, showsStack)
  }
  if ('toJSON' in value && typeof value.toJSON === 'function') return toPlainValue(value.toJSON(), path, hasStack)
  if (Array.isArray(value)) return value.map((item) => toPlainValue(item, path, hasStack))
  return toPlainFields(value, path, hasStack)
}

/** Errors from another realm, such as a `vm` context, fail `instanceof`. */
function isError(value: object): value is Error {
  return value instanceof Error || Object.prototype.toString.call(value) === '[object Error]'
}

function fieldsOfError(error: Error, hasStack: boolean): object {
  const { message, stack, cause, errors } = error as Error & { errors?: unknown }
  const standard = {
    type: error.constructor.name,
    message,
    stack: hasStack ? stack : undefined,
    aggregateErrors: Array.isArray(errors) ? errors : undefined,
    cause,
  }
  const own = Object.entries(error).filter(([name]) => !(name in standard))
  return { ...standard, ...Object.fromEntries(own) }
}
