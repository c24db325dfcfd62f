/** The casts and functions that parse strings. Stored plans also call earlier ones, which keep their rules. */
import { DAY_MS } from '@ottla/java-compat/dates'
import { TimeZone } from '@ottla/java-compat/time-zone'
import { fitDecimal, toDecimal } from '../../types/decimal-math.ts'
import { EvaluationError, quoteExcerpt } from '../../types/evaluation-error.ts'
import {
  castDate,
  castInteger,
  castTime,
  castTimestamp,
  readDouble,
  readJdbcTimestamp,
} from '../../types/flink-parsers.ts'
import { parseSqlTime } from '../../types/sql-text.ts'
import { TIME, TIMESTAMP } from '../../types/sql-type.ts'
import { trim } from '../../types/text.ts'
import type { Value } from '../../types/value.ts'
import { createPatternCompiler, createZoneFinder } from '../builtin/times.ts'
import { scalar, strict } from '../definition.ts'
import { patternMismatch } from '../time-patterns.ts'
import { createFormats, DEFAULT_PATTERN } from './times.ts'

/**
 * Says what happens to a string that Flink cannot parse: `try` returns null, and `call` fails. A `cast` would fail
 * Flink's job, so it may accept the other common notations of times.
 */
export type ParseMode = 'cast' | 'try' | 'call'

function parsing(kind: string, parse: (text: string) => Value | undefined, parseOther?: (text: string) => Value) {
  const convert = (text: string, mode: ParseMode) => {
    const value = parse(text) ?? (mode === 'cast' ? parseOther?.(text) : undefined)
    if (value !== undefined || mode === 'try') return value ?? null
    throw new EvaluationError(`${quoteExcerpt(text)} is not a valid ${kind}.`)
  }
  return scalar(`READ_${kind}`, `Converts a string to a ${kind}.`, strict('text STRING, mode STRING', kind, convert))
}

function orMismatch(timeMs: number | undefined, text: string, pattern: string): number {
  if (timeMs === undefined) throw patternMismatch(text, pattern)
  return timeMs
}

export const FLINK_PARSING_FUNCTIONS = [
  parsing('INTEGER', (text) => castInteger(text, 32)),
  parsing('BIGINT', (text) => castInteger(text, 64)),
  parsing('DOUBLE', readDouble),
  parsing('DATE', castDate, (text) => Math.floor(parseSqlTime(text, TIMESTAMP) / DAY_MS)),
  parsing('TIME', castTime, (text) => parseSqlTime(text, TIME)),
  parsing('TIMESTAMP', castTimestamp, (text) => parseSqlTime(text, TIMESTAMP)),
  scalar(
    'READ_IF_DECIMAL',
    'Returns a string if it can be cast to a DECIMAL, and otherwise null.',
    strict('text STRING, precision INT, scale INT', 'STRING', (text: string, precision: number, scale: number) => {
      try {
        fitDecimal(toDecimal(trim(text)), { kind: 'DECIMAL', precision, scale }, 'half-up')
        return text
      } catch (error) {
        if (error instanceof EvaluationError) return null
        throw error
      }
    }),
  ),
  scalar('READ_BY_PATTERN', 'Parses a timestamp with a DateTimeFormatter pattern, or else in the usual notation.', {
    parameters: 'text STRING, pattern STRING',
    returns: 'TIMESTAMP',
    create() {
      const compile = createPatternCompiler()
      return (text: string, pattern: string) =>
        orMismatch(compile(pattern).parse(text, TimeZone.utc)?.localMs ?? readJdbcTimestamp(trim(text)), text, pattern)
    },
  }),
  scalar('READ_LENIENTLY', 'Parses a timestamp with a SimpleDateFormat pattern.', {
    parameters: 'text STRING, pattern STRING',
    returns: 'TIMESTAMP',
    create() {
      const formats = createFormats()
      return (text: string, pattern: string) => orMismatch(formats(pattern).parse(text), text, pattern)
    },
  }),
  scalar(
    'READ_SECONDS',
    'Returns the seconds of a time since 1970, or the smallest BIGINT if it does not fit the pattern.',
    {
      parameters: 'text STRING, pattern STRING?, CONST zone STRING?',
      returns: 'BIGINT',
      create({ constants }) {
        const formats = createFormats(constants[0])
        return (text: string, pattern = DEFAULT_PATTERN) => {
          const timeMs = formats(pattern).parse(text)
          return timeMs === undefined ? -(2n ** 63n) : Math.trunc(timeMs / 1000)
        }
      },
    },
  ),
  scalar('READ_AND_FORMAT', 'Writes a time in the usual notation with another pattern, and for another zone.', {
    parameters: 'text STRING, pattern STRING, from STRING?, to STRING?',
    returns: 'STRING',
    create() {
      const [formats, findZone] = [createFormats(), createZoneFinder()]
      const usual = formats(DEFAULT_PATTERN)
      return (text: string, pattern: string, from = 'UTC', to = 'UTC') => {
        const localMs = orMismatch(usual.parse(text), text, DEFAULT_PATTERN)
        return formats(pattern).format(findZone(to).toLocal(findZone(from).toInstant(localMs, 'later')))
      }
    },
  }),
]
