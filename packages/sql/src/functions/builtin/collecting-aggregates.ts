/**
 * Aggregates that keep values. A step copies the state's array or map at most once and never copies the values in it.
 * States are stored in changelog topics, so their shapes must not change.
 */
import { SqlError } from '../../errors.ts'
import { type Comparator, comparatorFor, identityOf, isEqualValue } from '../../types/compare.ts'
import { arrayType, structType } from '../../types/sql-type.ts'
import type { Value } from '../../types/value.ts'
import { type Accumulator, type AggregateOverload, aggregate, type CallSite } from '../definition.ts'
import { checkElementCount, MAX_ELEMENTS } from '../work-limit.ts'
import { createDistinctCount } from './distinct-count.ts'

const MAX_HISTOGRAM_KEYS = 1000

type Values = readonly Value[]

export const COLLECTING_AGGREGATES = [
  aggregate(
    'COUNT_DISTINCT',
    'Counts the distinct values that are not null. Above 2,048, the count is an estimate with a standard error of 0.8%.',
    {
      parameters: 'value ANY',
      returns: 'BIGINT',
      supportsTables: false,
      create: createDistinctCount,
    },
  ),
  aggregate(
    'COLLECT_LIST',
    'Collects all values, including nulls. It ignores further values once it has `ksql.functions.collect_list.limit` of them.',
    {
      parameters: 'value T',
      returns: 'ARRAY<T>',
      supportsTables: true,
      create: (site) => createList(readLimit(site, 'ksql.functions.collect_list.limit'), site),
    },
  ),
  aggregate(
    'COLLECT_SET',
    'Collects the distinct values, including null. It ignores further values once it has `ksql.functions.collect_set.limit` of them.',
    {
      parameters: 'value T',
      returns: 'ARRAY<T>',
      supportsTables: false,
      create: (site) => createSet(readLimit(site, 'ksql.functions.collect_set.limit')),
    },
  ),
  aggregate(
    'HISTOGRAM',
    'Counts how often each string occurs. It ignores new strings once it has 1,000, which is logged.',
    {
      parameters: 'value STRING',
      returns: 'MAP<STRING, BIGINT>',
      supportsTables: true,
      create: createHistogram,
    },
  ),
  aggregate('ATTR', 'Returns the value if all rows of the group have the same one, and otherwise null.', {
    parameters: 'value T',
    returns: 'T',
    supportsTables: true,
    create: createAttribute,
  }),
  aggregate(
    'TOPK',
    'Returns the k largest values that are not null, in descending order. With more columns, each element is a struct of `sort_col`, `col0`, `col1` and so on.',
    topValues(false),
    {
      parameters: 'value SORTABLE, column ANY, others ANY..., CONST k INT',
      returns: 'ARRAY<ANY>',
      resultType: (types) =>
        arrayType(
          structType(
            types.slice(0, -1).map((type, index) => ({ name: index === 0 ? 'sort_col' : `col${index - 1}`, type })),
          ),
        ),
      supportsTables: false,
      check: checkCount,
      create({ types, constants }) {
        const compare = comparatorFor(types[0]!)!
        const top = createTop(constants[0] as number, (a, b) => compare((a as Values)[0]!, (b as Values)[0]!), false)
        return { ...top, add: (state: Values, ...row: Value[]) => (row[0] === null ? state : top.add(state, row)) }
      },
    },
  ),
  aggregate(
    'TOPKDISTINCT',
    'Returns the k largest distinct values that are not null, in descending order.',
    topValues(true),
  ),
  aggregate(
    'EARLIEST_BY_OFFSET',
    'Returns the first value, or the first n values, in the order of processing. It skips nulls unless `ignoreNulls` is false.',
    ...byOffset('earliest'),
  ),
  aggregate(
    'LATEST_BY_OFFSET',
    'Returns the last value, or the last n values, in the order of processing. It skips nulls unless `ignoreNulls` is false.',
    ...byOffset('latest'),
  ),
]

function readLimit({ settings }: CallSite, name: string): number {
  const text = settings[name]
  if (text === undefined) return Infinity
  if (!/^-?\d+$/.test(text)) throw new SqlError('invalid-property', `${name} must be an integer, but it is '${text}'.`)
  return Number(text) < 0 ? Infinity : Number(text)
}

function checkCount(_types: unknown, [count, ...others]: Values): void {
  if (typeof count === 'number' && count >= 1 && count <= MAX_ELEMENTS && !others.includes(null)) return
  const problem = others.includes(null)
    ? 'A constant must not be NULL.'
    : `The number of values must be from 1 to ${MAX_ELEMENTS}, but it is ${count}.`
  throw new SqlError('invalid-arguments', problem)
}

function appendUpTo(limit: number, list: Values, added: Values): Values {
  if (list.length >= limit) return list
  const result = list.concat(added.length > limit - list.length ? added.slice(0, limit - list.length) : added)
  checkElementCount(result.length)
  return result
}

function createList(limit: number, { report }: CallSite): Accumulator<Values> {
  return {
    init: () => [],
    add: (list, value: Value) => appendUpTo(limit, list, [value]),
    remove(list, value: Value) {
      const index = list.findLastIndex((element) => isEqualValue(element, value))
      if (index >= 0 && list.length >= limit)
        report?.(
          'a value has left a full list, and ignored values cannot replace it. Rebuild the table with a higher ksql.functions.collect_list.limit.',
        )
      return index < 0 ? list : list.toSpliced(index, 1)
    },
    merge: (a, b) => appendUpTo(limit, a, b),
    result: (list) => list,
  }
}

function createSet(limit: number): Accumulator<Values> {
  return {
    init: () => [],
    add: (set, value: Value) =>
      set.some((element) => isEqualValue(element, value)) ? set : appendUpTo(limit, set, [value]),
    merge(a, b) {
      const known = new Set(a.map(identityOf))
      return appendUpTo(
        limit,
        a,
        b.filter((element) => !known.has(identityOf(element))),
      )
    },
    result: (set) => set,
  }
}

type Counts = ReadonlyMap<Value, number>

function createHistogram({ report }: CallSite): Accumulator<Counts> {
  const change = (counts: Counts, deltas: Iterable<readonly [Value, number]>) => {
    const result = new Map(counts)
    for (const [key, delta] of deltas) {
      const count = (result.get(key) ?? 0) + delta
      if (count <= 0) result.delete(key)
      else if (result.size < MAX_HISTOGRAM_KEYS || result.has(key)) result.set(key, count)
      else
        report?.(
          `a string is not counted, because its group has ${MAX_HISTOGRAM_KEYS} others. GROUP BY the string instead.`,
        )
    }
    return result
  }
  return {
    init: () => new Map(),
    add: (counts, key: Value) => change(counts, [[key, 1]]),
    remove: (counts, key: Value) => change(counts, [[key, -1]]),
    merge: change,
    result: (counts) => counts,
  }
}

type Tally = readonly (readonly [value: Value, count: number])[]

function createAttribute(): Accumulator<Tally> {
  const change = (tally: Tally, value: Value, delta: number): Tally => {
    const index = tally.findIndex(([known]) => isEqualValue(known, value))
    if (index < 0) {
      checkElementCount(tally.length + 1)
      return delta < 0 ? tally : [...tally, [value, delta]]
    }
    const count = tally[index]![1] + delta
    return count > 0 ? tally.with(index, [value, count]) : tally.toSpliced(index, 1)
  }
  return {
    init: () => [],
    add: (tally, value: Value) => change(tally, value, 1),
    remove: (tally, value: Value) => change(tally, value, -1),
    merge(a, b) {
      const entries = new Map(a.map((entry) => [identityOf(entry[0]), entry]))
      for (const [value, count] of b)
        entries.set(identityOf(value), [value, count + (entries.get(identityOf(value))?.[1] ?? 0)])
      return [...entries.values()]
    },
    result: (tally) => (tally.length === 1 ? tally[0]![0] : null),
  }
}

function topValues(isDistinct: boolean): AggregateOverload {
  return {
    parameters: 'value SORTABLE, CONST k INT',
    returns: 'ARRAY<SORTABLE>',
    supportsTables: false,
    check: checkCount,
    create: ({ types, constants }) => createTop(constants[0] as number, comparatorFor(types[0]!)!, isDistinct),
  }
}

function createTop(size: number, compare: Comparator, isDistinct: boolean) {
  return {
    init: (): Values => [],
    add(top: Values, value: Value): Values {
      if (value === null) return top
      const index = top.findLastIndex((element) => compare(element, value) >= 0) + 1
      if (index >= size || (isDistinct && index > 0 && compare(top[index - 1]!, value) === 0)) return top
      const result = top.toSpliced(index, 0, value)
      if (result.length > size) result.pop()
      return result
    },
    merge: (a: Values, b: Values): Values =>
      a
        .concat(b)
        .sort((x, y) => compare(y, x))
        .filter((value, index, all) => !isDistinct || index === 0 || compare(all[index - 1]!, value) !== 0)
        .slice(0, size),
    result: (top: Values) => top,
  }
}

/** The sequence number orders the values of two session windows when they merge. */
type Sequenced = readonly [sequence: number, value: Value]

function byOffset(end: 'earliest' | 'latest'): AggregateOverload[] {
  const single: AggregateOverload = {
    parameters: 'value T, CONST ignoreNulls BOOLEAN?',
    returns: 'T',
    supportsTables: false,
    check: (types, constants) => checkCount(types, [1, ...constants]),
    create: ({ constants, now }) => ({
      ...createSequence(end, 1, constants[0] !== false, now),
      result: (state: readonly Sequenced[]) => state[0]?.[1] ?? null,
    }),
  }
  const several: AggregateOverload = {
    parameters: 'value T, CONST n INT, CONST ignoreNulls BOOLEAN?',
    returns: 'ARRAY<T>',
    supportsTables: false,
    check: checkCount,
    create: ({ constants, now }) => createSequence(end, constants[0] as number, constants[1] !== false, now),
  }
  return [single, several]
}

function createSequence(
  end: 'earliest' | 'latest',
  size: number,
  skipsNulls: boolean,
  now: () => number,
): Accumulator<readonly Sequenced[]> {
  let sequence = 0
  return {
    init: () => [],
    add(state, value: Value) {
      if ((value === null && skipsNulls) || (end === 'earliest' && state.length >= size)) return state
      // The clock keeps the numbers growing after a restart, and after the partition has moved to another server.
      sequence = Math.max(sequence + 1, Math.floor(now() * 1000), (state.at(-1)?.[0] ?? 0) + 1)
      const entry: Sequenced = [sequence, value]
      if (size === 1) return [entry]
      const result = state.slice(state.length >= size ? 1 : 0)
      result.push(entry)
      return result
    },
    merge(a, b) {
      const all = [...a, ...b].sort((x, y) => x[0] - y[0])
      return end === 'earliest' ? all.slice(0, size) : all.slice(-size)
    },
    result: (state) => state.map(([, value]) => value),
  }
}
