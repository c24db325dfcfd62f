/**
 * Adapters for record filters on Avro data. Filters see Avro values in their readable form, in which unions have no
 * wrapper object and times are ISO 8601 strings. The two adapters let a filter written for Avro's standard JSON
 * encoding match the same records. One supports `value.note.string`, which refers to a union wrapper. The other
 * supports `value.at > 1700000000000`, which compares a time with a number.
 */

/** The name of the function that `withStoredNumbers` inserts into an expression. */
export const STORED_NUMBER = '$storedNumber'

const STRING = /"(?:[^"\\]|\\.)*"|'(?:[^'\\]|\\.)*'|`(?:[^`\\]|\\.)*`/.source
const NAME = String.raw`[\p{L}_$][\p{L}\d_$]*`
const PATH = String.raw`${NAME}(?:\??\.${NAME}|(?:\?\.)?\[(?:${STRING}|\w+)\])`
const COMPARISON = '(?:[<>]=?|[=!]==?)'
/**
 * Matches a regular expression literal. A slash after an operand is a division; anywhere else it starts a regular
 * expression.
 */
const REGEX = String.raw`(?=/)(?<=(?:^|[-+*%=<>!&|?:;,([{]|\breturn)\s*)/(?:[^/\\[]|\\.|\[(?:[^\]\\]|\\.)*\])+/`
const OPERAND = `(?:${PATH}+|${NAME})`
const ARITHMETIC = String.raw`\s*[-+*/%][\s(]*`
/**
 * Matches arithmetic next to an operand or on the other side of its comparison, as in `value.end > value.start + 5000`.
 */
const CALCULATION_AFTER = new RegExp(String.raw`^\s*(?:${COMPARISON}[\s(]*${OPERAND})?${ARITHMETIC}[\p{L}\d_$]`, 'u')
const CALCULATION_BEFORE = new RegExp(
  String.raw`[\p{L}\d_$)\]]${ARITHMETIC}(?:${OPERAND}[\s)]*${COMPARISON}\s*)?$`,
  'u',
)
/** Matches a `+` chain that includes a string literal, which is concatenation rather than arithmetic. */
const STRING_AFTER = new RegExp(String.raw`^(?:\s*(?:\+|${COMPARISON})\s*${OPERAND})*\s*\+\s*["'\x60]`, 'u')
const STRING_BEFORE = new RegExp(String.raw`["'\x60]\s*\+\s*(?:${OPERAND}\s*(?:\+|${COMPARISON})\s*)*$`, 'u')

/**
 * Rewrites an expression so that each member path, `key` or `value` that is compared with a number or used in
 * arithmetic goes through `STORED_NUMBER`.
 */
export function withStoredNumbers(expression: string): string {
  // A comparison with a Date counts as numeric, unless the expression converts Dates to strings. Such a string is meant
  // to be compared with the record's ISO 8601 string.
  const date = /toISOString|toJSON/.test(expression) ? '' : String.raw`|Date\.|new Date`
  const numberAfter = new RegExp(
    String.raw`^\s*(?:${COMPARISON}[\s(+]*(?:-?\d|timestamp\b${date})|[-*%](?![-=])|[+/]\s*\d)`,
  )
  const dateCall = date && String.raw`|(?:new Date|Date\.\w+)\([^()]*\)(?:\.getTime\(\))?`
  const numberBefore = new RegExp(
    String.raw`(?:(?:\b\d[\d_.e]*|\btimestamp|Date\.now\(\)${dateCall})[\s)]*${COMPARISON}|(?<!-)-|\*)\s*$`,
  )
  const tokens = new RegExp(
    String.raw`${STRING}|${REGEX}|(?<![\p{L}\d_$.])(${PATH}+|(?:key|value)(?![\p{L}\d_$]))`,
    'gu',
  )
  return expression.replace(tokens, (token, path: string | undefined, at: number) => {
    const [before, after] = [expression.slice(Math.max(0, at - 100), at), expression.slice(at + token.length)]
    if (path === undefined || /^\s*(?:[([.]|\?\.)/.test(after)) return token
    const isConcatenated = STRING_AFTER.test(after) || STRING_BEFORE.test(before)
    const isCalculated = !isConcatenated && (CALCULATION_AFTER.test(after) || CALCULATION_BEFORE.test(before))
    return isCalculated || numberAfter.test(after) || numberBefore.test(before) ? `${STORED_NUMBER}(${path})` : token
  })
}

/**
 * JavaScript source that runs in the filter's script engine and returns the functions `storedNumber` and `select`.
 * `select(names, texts)` is called before a record is tested. It defines a property for each Avro union branch name
 * that returns the value itself, so that `value.note.string` equals `value.note`. The properties are defined on
 * `Object.prototype`, so strings and numbers have them too and `===` still works.
 */
export const AVRO_ADAPTER = String.raw`(() => {
  "use strict"
  let branches = [], wholeTexts = []
  const isScalarName = (name) => /^(string|bytes|int|long|float|double|boolean)$/.test(name)
  const storedNumber = (value) => {
    const [, date, time, fraction] = (typeof value === 'string' &&
      /^(\d{4}-\d\d-\d\d)?T?(?:(\d\d:\d\d:\d\d)\.(\d{3}|\d{6}|\d{9}))?Z?$/.exec(value)) || []
    const ms = date || time ? Date.parse((date ?? '1970-01-01') + 'T' + (time ?? '00:00:00') + 'Z') : NaN
    if (Number.isNaN(ms)) return value
    return time ? Number(BigInt(ms / 1000) * 10n ** BigInt(fraction.length) + BigInt(fraction)) : ms / 86400000
  }
  const parsedOrSame = (text) => {
    try { return JSON.parse(text) } catch (error) { if (error instanceof SyntaxError) return text; throw error }
  }
  const unwrap = (name, value) => {
    if (typeof value === 'object') {
      // A union of several types keeps its wrapper, and has no member for its other branches.
      const [key = '', another] = Object.keys(value)
      const isWrapper = another === undefined && (isScalarName(key) || key === 'array' || (name !== 'map' && /\.|^map$/.test(key)))
      return isWrapper || isScalarName(name) ? undefined : value
    }
    // A key or value that is a number or a boolean arrives as its JSON text.
    const plain = name !== 'string' && wholeTexts.includes(value) ? parsedOrSame(value) : value
    return name === 'int' || name === 'long' ? storedNumber(plain) : plain
  }
  const select = (names, texts) => {
    branches = names
    wholeTexts = texts
    for (const name of names) {
      if (name in Object.prototype || /^(get|set|value)$/.test(name)) continue
      Object.defineProperty(Object.prototype, name, {
        get() { return branches.includes(name) ? unwrap(name, this) : undefined },
        set(value) { Object.defineProperty(this, name, { value, writable: true, enumerable: true, configurable: true }) },
      })
    }
  }
  return { storedNumber, select }
})()`
