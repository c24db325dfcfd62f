import { createHash } from 'node:crypto'
import { EvaluationError, quoteExcerpt } from '../../types/evaluation-error.ts'
import type { Int64 } from '../../types/integer-math.ts'
import { collatorFor } from '../../types/sort-order.ts'
import { lenient, scalar, strict } from '../definition.ts'
import { checkLength } from '../work-limit.ts'

type Cases = 'ascii' | 'simple' | 'full'

function toLower(text: string, cases: Cases): string {
  if (cases === 'full') return text.toLowerCase()
  return text.replace(
    cases === 'ascii' ? /[A-Z]/g : /\p{Changes_When_Lowercased}/gu,
    (one) => [...one.toLowerCase()][0]!,
  )
}

function toUpper(text: string, cases: Cases): string {
  if (cases === 'full') return text.toUpperCase()
  return text.replace(cases === 'ascii' ? /[a-z]/g : /\p{Changes_When_Uppercased}/gu, (one) => {
    const [upper, ...more] = one.toUpperCase()
    if (more.length === 0) return upper!
    // Of the letters that become several, only the Greek ones with an iota below have a capital of their own.
    const step = /[ᾀ-ᾇᾐ-ᾗᾠ-ᾧ]/.test(one) ? 8 : /[ᾳῃῳ]/.test(one) ? 9 : 0
    return String.fromCodePoint(one.codePointAt(0)! + step)
  })
}

function substring(text: string, from: Int64, count?: Int64): string {
  if (count !== undefined && count < 0) throw new EvaluationError('The length of a substring is negative.')
  const start = Number(from) - 1
  return [...text]
    .slice(Math.max(0, start), count === undefined ? undefined : Math.max(0, start + Number(count)))
    .join('')
}

function trim(text: string, characters: string, side: 'b' | 'l' | 'r'): string {
  const [all, removed] = [[...text], new Set(characters)]
  const isKept = (one: string) => !removed.has(one)
  if (!all.some(isKept)) return ''
  return all
    .slice(side === 'r' ? 0 : all.findIndex(isKept), side === 'l' ? undefined : all.findLastIndex(isKept) + 1)
    .join('')
}

function splitPart(text: string, separator: string, number: Int64): string {
  if (number === 0) throw new EvaluationError('The position of split_part is zero.')
  return (separator === '' ? [text] : text.split(separator)).at(Number(number) - (number > 0 ? 1 : 0)) ?? ''
}

function join(separator: string | null, ...parts: (string | null)[]): string | null {
  const joined = separator === null ? null : parts.filter((part) => part !== null).join(separator)
  checkLength(joined?.length ?? 0)
  return joined
}

function pad(text: string, length: Int64, filler: string, isLeft: boolean): string {
  const [kept, fill] = [[...text].slice(0, Math.max(0, Number(length))), [...filler]]
  const count = fill.length === 0 ? 0 : Math.max(0, Number(length) - kept.length)
  checkLength(count)
  const padding = Array.from({ length: count }, (_, index) => fill[index % fill.length])
  return (isLeft ? [...padding, ...kept] : [...kept, ...padding]).join('')
}

export const POSTGRES_STRING_FUNCTIONS = [
  scalar('LOWER', 'Converts to lower case.', strict('text STRING, cases STRING', 'STRING', toLower)),
  scalar('UPPER', 'Converts to upper case.', strict('text STRING, cases STRING', 'STRING', toUpper)),
  scalar('SUBSTRING', 'Returns a part.', strict('text STRING, start BIGINT, count BIGINT?', 'STRING', substring)),
  scalar(
    'TRIM',
    'Removes characters at the ends.',
    strict('text STRING, characters STRING, side STRING', 'STRING', trim),
  ),
  scalar('SPLIT_PART', 'Returns a field.', strict('text STRING, separator STRING, number BIGINT', 'STRING', splitPart)),
  scalar('JOIN', 'Joins the strings that are not null.', lenient('separator STRING, parts STRING...', 'STRING', join)),
  scalar(
    'LENGTH',
    'Counts the characters.',
    strict('text STRING', 'BIGINT', (text: string) => [...text].length),
  ),
  scalar(
    'LEFT',
    'Returns the first characters, or all but the last ones.',
    strict('text STRING, count BIGINT', 'STRING', (text: string, count: Int64) =>
      [...text].slice(0, Number(count)).join(''),
    ),
  ),
  scalar(
    'RIGHT',
    'Returns the last characters, or all but the first ones.',
    strict('text STRING, count BIGINT', 'STRING', (text: string, count: Int64) =>
      count === 0 ? '' : [...text].slice(-Number(count)).join(''),
    ),
  ),
  scalar(
    'STRPOS',
    'Returns the position of a part, or 0.',
    strict('text STRING, part STRING', 'BIGINT', (text: string, part: string) =>
      text.includes(part) ? [...text.slice(0, text.indexOf(part))].length + 1 : 0,
    ),
  ),
  scalar(
    'REPLACE',
    'Replaces each occurrence of a part.',
    strict(
      'text STRING, part STRING, replacement STRING',
      'STRING',
      (text: string, part: string, replacement: string) =>
        part === '' ? text : join(replacement, ...text.split(part)),
    ),
  ),
  scalar(
    'TO_SORTABLE',
    'Returns a string with one character for each byte, because the engine sorts by UTF-16.',
    strict('text STRING', 'STRING', (text: string) => Buffer.from(text).toString('latin1')),
  ),
  scalar(
    'FROM_SORTABLE',
    'Reverses TO_SORTABLE.',
    strict('text STRING', 'STRING', (text: string) => Buffer.from(text, 'latin1').toString()),
  ),
  scalar(
    'PAD',
    'Fills or cuts to a length.',
    strict('text STRING, length BIGINT, filler STRING, isLeft BOOLEAN', 'STRING', pad),
  ),
  scalar('ENUM_POSITION', 'Returns the position of a label.', {
    parameters: 'label STRING, CONST labels STRING',
    returns: 'BIGINT',
    create({ constants: [json] }) {
      const labels = JSON.parse(json as string) as string[]
      return (label: string) => {
        if (labels.includes(label)) return labels.indexOf(label)
        throw new EvaluationError(
          `The enum's label ${quoteExcerpt(label)} is new, so its place in the order is not known.`,
        )
      }
    },
  }),
  scalar('ENUM_LABEL', 'Reverses ENUM_POSITION.', {
    parameters: 'position BIGINT, CONST labels STRING',
    returns: 'STRING',
    create({ constants: [json] }) {
      const labels = JSON.parse(json as string) as string[]
      return (position: number) => labels[position]!
    },
  }),
  scalar('COLLATE', 'Returns a number whose sign says which string is greater in an ICU locale.', {
    parameters: 'a STRING, b STRING, CONST locale STRING',
    returns: 'INT',
    create: ({ constants: [locale] }) => collatorFor(locale as string),
  }),
  scalar(
    'MD5',
    'Returns the hash in hexadecimal digits.',
    strict('text STRING', 'STRING', (text: string) => createHash('md5').update(text).digest('hex')),
  ),
]
