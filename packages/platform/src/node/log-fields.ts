import type { LogFields } from '../logger.ts'

/** Formats fields as JSON members, each with a leading comma. It accepts errors, cycles and 64-bit integers. */
export function formatFields(fields: LogFields): string {
  return formatMembers(fields, [], true)
}

function formatMembers(object: object, parents: readonly object[], hasStack: boolean): string {
  let members = ''
  for (const [name, value] of Object.entries(object)) {
    const json = formatValue(value, parents, hasStack)
    if (json !== undefined) members += `,${JSON.stringify(name)}:${json}`
  }
  return members
}

function formatValue(value: unknown, parents: readonly object[], hasStack: boolean): string | undefined {
  if (typeof value === 'bigint') return String(value)
  if (typeof value !== 'object' || value === null) return JSON.stringify(value)
  if (parents.includes(value)) return '"[Circular]"'
  const path = [...parents, value]
  if (isError(value)) {
    // Only errors that indicate a bug are logged with a stack. An error with a `remedy` property is an expected
    // failure, and its log line is meant for an operator.
    const showsStack = hasStack && !('remedy' in value)
    return `{${formatMembers(fieldsOfError(value, showsStack), path, showsStack).slice(1)}}`
  }
  if ('toJSON' in value && typeof value.toJSON === 'function') return formatValue(value.toJSON(), path, hasStack)
  if (Array.isArray(value)) return `[${value.map((item) => formatValue(item, path, hasStack) ?? 'null').join(',')}]`
  return `{${formatMembers(value, path, hasStack).slice(1)}}`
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
