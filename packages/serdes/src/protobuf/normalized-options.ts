import type { Option, OptionValue } from './file.ts'
import type { LinkedFile } from './linked-file.ts'

/**
 * Sorts options by name and qualifies extension names. Options that set parts of one value, such as `(rules).level = 1`
 * and `(rules).name = "a"`, are merged.
 */
export function normalizedOptions(linked: LinkedFile, options: readonly Option[], scope: string): readonly Option[] {
  const byName = new Map<string, Option[]>()
  for (const option of options) {
    const { name, value, isRepeated } = qualified(linked, option, scope)
    const same = byName.get(name)
    const last = same?.[0]
    if (same === undefined || last === undefined) byName.set(name, [{ name, value }])
    else if (isRepeated) same.push({ name, value })
    else same[0] = { name, value: merged(last.value, value) }
  }
  // Sorting ignores parentheses, and repeated options keep their order.
  const sorted = [...byName].sort(([one], [other]) => byText(bare(one), bare(other)))
  return sorted.flatMap(([, same]) => same.map(({ name, value }) => ({ name, value: normalizedValue(value) })))
}

interface Qualified extends Option {
  readonly isRepeated: boolean
}

function qualified(linked: LinkedFile, { name, value }: Option, scope: string): Qualified {
  const [, extension, rest = ''] = /^\(([^)]*)\)(.*)$/.exec(name) ?? []
  const found = extension === undefined ? undefined : linked.findExtension(extension, scope)
  if (found === undefined) return { name, value, isRepeated: true }
  const path = (rest.match(/\([^)]*\)|[^.]+/g) ?? []).map((one) => one.replace(/^\((.*)\)$/, '[$1]'))
  const inner = path.reduceRight<OptionValue>((one, field) => ({ kind: 'message', fields: [[field, one]] }), value)
  return { name: `(${found.fullName})`, value: inner, isRepeated: found.isRepeated }
}

function merged(one: OptionValue, other: OptionValue): OptionValue {
  if (one.kind !== 'message' || other.kind !== 'message')
    return { kind: 'list', values: [...valuesOf(one), ...valuesOf(other)] }
  const fields = new Map(one.fields)
  for (const [name, value] of other.fields) {
    const known = fields.get(name)
    fields.set(name, known === undefined ? value : merged(known, value))
  }
  return { kind: 'message', fields: [...fields] }
}

function valuesOf(value: OptionValue): readonly OptionValue[] {
  return value.kind === 'list' ? value.values : [value]
}

function normalizedValue(value: OptionValue): OptionValue {
  switch (value.kind) {
    case 'text':
      return value
    case 'word':
      return { ...value, text: plainNumber(value.text) }
    case 'list': {
      const [first, ...others] = value.values.map(normalizedValue)
      return first !== undefined && others.length === 0 ? first : { ...value, values: first ? [first, ...others] : [] }
    }
    case 'message': {
      const fields = value.fields
        .filter(([, one]) => one.kind !== 'list' || one.values.length > 0)
        .map(([name, one]) => [name, normalizedValue(one)] as const)
      return { ...value, fields: fields.sort(([one], [other]) => byText(one, other)) }
    }
  }
}

/** Formats a number with at most three decimals, as Confluent's registry does, unless that would change its value. */
function plainNumber(text: string): string {
  const [, sign = '', digits] = /^(-?)(0[xX][\da-fA-F]+|\d+)$/.exec(text) ?? []
  if (digits !== undefined) {
    const whole = BigInt(/^0\d/.test(digits) ? `0o${digits}` : digits)
    return `${whole === 0n ? '' : sign}${whole}`
  }
  const number = /^-?[\d.]/.test(text) ? Number(text) : Number.NaN
  if (!Number.isFinite(number) || Math.abs(number) >= 1e21) return text
  const short = number.toFixed(3).replace(/\.?0+$/, '')
  return Number(short) === number ? short : text
}

function bare(name: string): string {
  return name.replace(/[()]/g, '')
}

export function byText(one: string, other: string): number {
  if (one === other) return 0
  return one < other ? -1 : 1
}
