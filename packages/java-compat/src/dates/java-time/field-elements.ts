import { type Element, type Parsed, startsWithIgnoringCase } from './element.ts'
import { FIELDS, type FieldName } from './fields.ts'

/** Stores a value, unless it is out of range or contradicts an earlier occurrence of its field. */
function store({ values }: Parsed, name: FieldName, value: number): boolean {
  if (value < FIELDS[name].min || value > FIELDS[name].max || (values[name] ?? value) !== value) return false
  values[name] = value
  return true
}

function countDigits(text: string, start: number): number {
  let end = start
  while (text.charCodeAt(end) >= 0x30 && text.charCodeAt(end) <= 0x39) end++
  return end - start
}

/** @param hasPlusIfLong Whether a number with more than `minDigits` digits starts with `+`, as a four-letter year does. */
export function numberElement(name: FieldName, minDigits: number, maxDigits: number, hasPlusIfLong = false): Element {
  const { get } = FIELDS[name]
  return {
    fixedDigits: minDigits === maxDigits ? minDigits : undefined,
    print({ moment }) {
      const value = get(moment)
      const digits = String(Math.abs(value)).padStart(minDigits, '0')
      return value < 0 ? `-${digits}` : hasPlusIfLong && digits.length > minDigits ? `+${digits}` : digits
    },
    parse(text, start, parsed, reservedDigits) {
      const sign = text[start] === '-' || text[start] === '+' ? text[start] : undefined
      const first = sign === undefined ? start : start + 1
      const available = countDigits(text, first)
      const count = Math.min(Math.max(available - reservedDigits, minDigits), maxDigits)
      if (available < count) return -1
      const value = Number(text.slice(first, first + count))
      if (sign === '-' ? value === 0 : (sign === '+') !== (hasPlusIfLong && count > minDigits)) return -1
      return store(parsed, name, sign === '-' ? -value : value) ? first + count : -1
    },
  }
}

/** An element with a fixed number of digits that are not the field's value itself. */
function digitsElement(
  name: FieldName,
  count: number,
  toDigits: (value: number) => string,
  toValue: (digits: number) => number,
): Element {
  const { get } = FIELDS[name]
  return {
    fixedDigits: count,
    print: ({ moment }) => toDigits(get(moment)),
    parse: (text, start, parsed) =>
      countDigits(text, start) >= count && store(parsed, name, toValue(Number(text.slice(start, start + count))))
        ? start + count
        : -1,
  }
}

/** Two digits are parsed as a year from 2000 to 2099. */
export function twoDigitYearElement(name: FieldName): Element {
  return digitsElement(
    name,
    2,
    (year) => String(Math.abs(year) % 100).padStart(2, '0'),
    (digits) => 2000 + digits,
  )
}

export function fractionElement(count: number): Element {
  return digitsElement(
    'nano',
    count,
    (nano) => String(nano).padStart(9, '0').slice(0, count),
    (digits) => digits * 10 ** (9 - count),
  )
}

/** @param names The name of each value of the field, from its smallest one. */
export function nameElement(name: FieldName, names: readonly string[]): Element {
  const { get, min } = FIELDS[name]
  return {
    print: ({ moment }) => names[get(moment) - min]!,
    parse(text, start, parsed) {
      const index = names.findLastIndex((candidate) => startsWithIgnoringCase(text, start, candidate))
      return index >= 0 && store(parsed, name, index + min) ? start + names[index]!.length : -1
    },
  }
}
