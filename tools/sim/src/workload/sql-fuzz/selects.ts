import {
  type Code,
  cast,
  code,
  drawAggregate,
  drawCondition,
  drawExpression,
  type Expression,
  typed,
} from './expressions.ts'
import { ROUND_MS } from './input.ts'
import { canHold, graceFor } from './joins.ts'
import { and, closedUntil, type Drawing, type From, listShapes, type Relation } from './relation.ts'

/** Draws a SELECT. Returns undefined if it does not apply to the input. */
export type DrawSelect = (drawing: Drawing, from: From, having: DrawFilter) => Relation | undefined
export type DrawFilter = (scope: readonly Expression[]) => Code

const clause = (word: string, body: Code) => (body.sql === '' ? body : code` ${word} ${body}`)
const rowsOf = (from: From) => code`FROM ${from}${clause('WHERE', from.where)}`

/** Draws up to `max` different expressions. The first often has the type of the sources' keys, which allows joins. */
function drawList({ random, keyType }: Drawing, { scope }: From, max: number): Expression[] {
  const joinable = scope.filter(({ type }) => type === keyType)
  const first = random.pick(joinable.length > 0 && random.chance(0.7) ? joinable : scope)
  const others = random.shuffled(scope.filter((one) => one !== first)).slice(0, random.integer(max))
  return [first, ...others].map((column) => drawExpression(random, scope, column))
}

/** Names the columns of a result. AS_VALUE keeps a value that equals a key column from being taken for it. */
function nameColumns(drawing: Drawing, from: From, key: readonly Expression[], values: readonly Expression[]) {
  const all = [...key, ...values.map((one) => ({ ...one, sql: `AS_VALUE(${one.sql})` }))]
  const columns = all.map(({ type }) => ({ name: drawing.nextName('C'), type }))
  const { type, isTimed, holds, windowBytes, inputs, shapes } = from
  return {
    items: code`${all.map((one, index) => code`${one} AS ${columns[index]!.name}`)}`,
    result: {
      type,
      isTimed,
      holds,
      windowBytes,
      inputs,
      shapes,
      columns,
      keyWidth: key.length,
      name: drawing.nextName('Q'),
    },
  }
}

const withTime = (items: Code, time: string): Code => ({ ...items, lite: `${items.lite}, ${time} AS rt` })
const TABLE = { type: 'TABLE', isTimed: false, windowBytes: 0 } as const

export const project: DrawSelect = (drawing, from) => {
  const { items, result } = nameColumns(drawing, from, from.key, drawList(drawing, from, 4))
  return { ...result, ...code`SELECT ${withTime(items, from.time)} ${rowsOf(from)}` }
}

export const partitionBy: DrawSelect = (drawing, from) => {
  if (from.windowBytes > 0) return undefined
  const key = drawList(drawing, from, 2)
  const { items, result } = nameColumns(drawing, from, key, drawList(drawing, from, 3))
  const { sql, lite } = code`SELECT ${withTime(items, from.time)} ${rowsOf(from)}`
  return { ...result, lite, sql: `${sql} PARTITION BY ${code`${key}`.sql}` }
}

export const explode: DrawSelect = (drawing, from) => {
  const values = drawList(drawing, from, 2)
  const [a, b] = [values[0]!, drawExpression(drawing.random, from.scope, values[0])]
  const element = typed(a.type, {
    sql: `EXPLODE(ARRAY[${a.sql}, ${b.sql}])`,
    lite: `IIF(e.value, ${a.lite}, ${b.lite})`,
  })
  const { items, result } = nameColumns(drawing, from, from.key, [...values, element])
  const rows = rowsOf({ ...from, lite: `${from.lite} JOIN json_each('[0, 1]') e` })
  return { ...result, ...code`SELECT ${withTime(items, from.time)} ${rows}` }
}

/** Deduplication may keep any of the duplicate rows, so the query selects only the columns in which they are equal. */
export const deduplicate: DrawSelect = (drawing, from) => {
  const { random } = drawing
  if (from.windowBytes > 0 || from.inputs.length > 1) return undefined
  const values = drawList(drawing, from, 2)
  const { items, result } = nameColumns(drawing, from, from.key, values)
  const by = code`${[...from.key, ...values]}`
  const qualify = `SELECT ${items.sql} ${rowsOf(from).sql} QUALIFY ROW_NUMBER() OVER (PARTITION BY ${by.sql}`
  const select = (time: string) => code`SELECT DISTINCT ${withTime(items, time)} ${rowsOf(from)}`
  if (!from.isTimed || random.chance(0.4))
    return { ...result, ...select('0'), isTimed: false, ...(random.chance(0.5) && { sql: `${qualify}) = 1` }) }
  // All rows of a slot of time are within WITHIN of each other.
  const slotMs = random.pick([1, 4_000])
  const withinMs = Math.max(slotMs, graceFor(drawing))
  const sql = `${qualify}, ROWTIME / ${slotMs}) = 1 WITHIN ${withinMs} MILLISECONDS`
  const shapes = listShapes({ 'deduplication-of-old-copies': from.inputs[0]!.source !== undefined }, from)
  return { ...result, ...select(`${from.time} / ${slotMs}`), sql, shapes, isTimed: slotMs === 1 }
}

/** The query sorts by every selected column, so tied rows are identical and their order does not matter. */
export const rank: DrawSelect = (drawing, from) => {
  const { random } = drawing
  const [by, values] = [random.chance(0.2) ? [] : drawList(drawing, from, 2), drawList(drawing, from, 3)]
  const order = values.map(
    (one) => code`${one} ${random.pick(['ASC', 'DESC'])} NULLS ${random.pick(['FIRST', 'LAST'])}`,
  )
  const place = typed('BIGINT', code`ROW_NUMBER() OVER (${clause('PARTITION BY', code`${by}`)} ORDER BY ${order})`)
  const count = random.pick([1, 2, 3])
  const { items, result } = nameColumns(drawing, from, count > 1 || by.length === 0 ? [...by, place] : by, values)
  const hasKey = result.keyWidth > 1 ? 'TRUE' : `${result.columns[0]!.name} IS NOT NULL`
  return {
    ...result,
    ...TABLE,
    sql: code`SELECT ${items} ${rowsOf(from)} QUALIFY ${place} <= ${count}`.sql,
    lite: code`SELECT * FROM (SELECT ${items}, ${place} AS rt ${rowsOf(from)}) WHERE rt <= ${count} AND ${hasKey}`.lite,
  }
}

function drawGroups(drawing: Drawing, from: From) {
  const { random } = drawing
  const key = random.chance(0.3) ? random.pick(from.joinedOn ?? [from.key]) : drawList(drawing, from, 2)
  const source = key === from.key && from.inputs.length === 1 ? from.inputs[0]!.source : undefined
  // The records of a key have no order across partitions.
  const arrival = source !== undefined && source.partitioner !== 'grown' ? 'seq' : undefined
  const drawValues = () =>
    drawList(drawing, from, 4).map((one) => drawAggregate(random, one, from.type === 'TABLE', arrival))
  const where = key.map((one) => code`${one} IS NOT NULL`).reduce(and, from.where)
  return { key, drawValues, rows: { sql: rowsOf(from).sql, lite: rowsOf({ ...from, where }).lite } }
}

export const aggregate: DrawSelect = (drawing, from, drawHaving) => {
  const { key, drawValues, rows } = drawGroups(drawing, from)
  const values = drawValues()
  const { items, result } = nameColumns(drawing, from, key, values)
  // A group of a table stays, with a count of 0, when its last row has left.
  const having = and(from.type === 'TABLE' ? code`COUNT(*) <> 0` : code``, drawHaving(values))
  return {
    ...result,
    ...TABLE,
    ...code`SELECT ${withTime(items, '0')} ${rows} GROUP BY ${key}${clause('HAVING', having)}`,
  }
}

/** Counts rows in random buckets. The total is right only if each row is retracted from the bucket that it was added to. */
export const countByChance: DrawSelect = (drawing, from) => {
  const { key, rows } = drawGroups(drawing, from)
  const outer = key.map((one, index) => ({ ...one, sql: `G${index}` }))
  const { items, result } = nameColumns(drawing, from, outer, [cast('INT', { sql: 'SUM(ABS(N))', lite: 'COUNT(*)' })])
  const bucket = drawing.random.pick(['CAST(RANDOM() * 3 AS INT)', 'UNIX_TIMESTAMP() % 3'])
  const groups = key.map((one, index) => code`${one} AS G${index}`)
  const inner = code`SELECT ${groups}, ${bucket} AS B, COUNT(*) AS N ${rows} GROUP BY ${key}, ${bucket}`
  return {
    ...result,
    ...TABLE,
    sql: code`SELECT ${items} FROM (${inner}) GROUP BY ${outer} HAVING SUM(ABS(N)) > 0`.sql,
    lite: code`SELECT ${items}, 0 AS rt ${rows} GROUP BY ${key}`.lite,
  }
}

export const windowUpdates: DrawSelect = (drawing, from, having) => drawWindow(drawing, from, having, false)
export const windowFinals: DrawSelect = (drawing, from, having) =>
  canHold(drawing, from.holds) ? drawWindow(drawing, from, having, true) : undefined

function drawWindow(drawing: Drawing, from: From, drawHaving: DrawFilter, isFinal: boolean): Relation | undefined {
  const { random } = drawing
  if (!from.isTimed) return undefined
  const { key, drawValues, rows } = drawGroups(drawing, from)
  const kind = random.pick(['TUMBLING', 'HOPPING', 'SESSION'] as const)
  const sizeMs = random.pick([1_000, 3_000, 10_000])
  const advanceMs = kind === 'HOPPING' ? sizeMs * random.pick([0.4, 0.5]) : sizeMs
  const values = drawValues()
  const { time } = from
  const keyed = `json_array(${code`${key}`.lite})`
  // A session starts at each time that is further than the gap from the previous time of its key.
  const starts = `SELECT *, LEAD(t, 1, 1e18) OVER (PARTITION BY k ORDER BY t) AS next FROM (
    SELECT ${keyed} AS k, ${time} AS t, LAG(${time}, 1, 0) OVER (PARTITION BY ${keyed} ORDER BY ${time}) AS previous ${rows.lite}
  ) WHERE t - previous > ${sizeMs}`
  const start = kind === 'SESSION' ? 'w.t' : `((${time} / ${advanceMs} - w.value) * ${advanceMs})`
  const [end, windows] =
    kind === 'SESSION'
      ? [`MAX(${time})`, `(${starts}) w ON w.k = ${keyed} AND ${time} >= w.t AND ${time} < w.next`]
      : [`(${start} + ${sizeMs})`, `json_each('[0, 1, 2]') w ON ${time} < ${start} + ${sizeMs}`]
  // Every round must produce the same values, so that it reaches the same partitions.
  const bounds = [
    { sql: 'WINDOWSTART', lite: start },
    { sql: 'WINDOWEND', lite: end },
  ].map((bound) => cast('INT', code`${bound} % ${ROUND_MS} / 250`))
  const { items, result } = nameColumns(drawing, from, key, [...values, ...bounds])
  const holds = from.holds + (isFinal ? 1 : 0)
  const isClosed = isFinal ? code`MAX(${from.roundTime}) < ${closedUntil(holds)}` : code``
  const having = clause('HAVING', and(isClosed, drawHaving(values)))
  const expires = random.chance(0.5)
  const size = `${kind === 'SESSION' ? '' : 'SIZE '}${sizeMs} MILLISECONDS${kind === 'HOPPING' ? `, ADVANCE BY ${advanceMs} MILLISECONDS` : ''}`
  const window = `WINDOW ${kind} (${size}${expires ? '' : ', RETENTION 5 DAYS'}, GRACE PERIOD ${graceFor(drawing)} MILLISECONDS)`
  return {
    ...result,
    ...TABLE,
    holds,
    isFinal,
    shapes: listShapes(
      {
        'window-after-final-results':
          from.inputs[0]!.isFinal && from.inputs[0]!.inputs.length === 1 && sizeMs === 1_000,
        'window-on-key-of-outer-join':
          from.holdsInPlace &&
          key !== from.optionalKey &&
          from.optionalKey?.length === 1 &&
          from.joinedOn?.includes(key),
        'window-after-query': from.inputs.some(({ hasTopic, isTimed }) => hasTopic && isTimed),
        'window-after-query-that-holds-results': from.inputs.some(({ hasTopic, holds }) => hasTopic && holds > 0),
      },
      from,
    ),
    expires,
    isTimed: isFinal,
    windowBytes: kind === 'SESSION' ? 16 : 8,
    sql: code`SELECT ${items} FROM ${from} ${window}${clause('WHERE', from.where)} GROUP BY ${key}${having}${isFinal ? ' EMIT FINAL' : ''}`
      .sql,
    lite: code`SELECT ${items}, MAX(${time}) AS rt ${rows.lite.replace(from.lite, `$& JOIN ${windows}`)} GROUP BY ${key}, ${start}${having}`
      .lite,
  }
}

/** Merges two streams. Returns undefined if the second lacks a type that the first selects. */
export function unite(drawing: Drawing, first: From, second: From): Relation | undefined {
  const { random } = drawing
  const typesOf = ({ key }: From) => key.map(({ type }) => type).join()
  const values = drawList(drawing, first, 3)
  const others = values.flatMap(({ type }) => random.shuffled(second.scope).find((one) => one.type === type) ?? [])
  if (first.windowBytes + second.windowBytes > 0 || typesOf(first) !== typesOf(second) || others.length < values.length)
    return undefined
  const [a, b] = [nameColumns(drawing, first, first.key, values), nameColumns(drawing, second, second.key, others)]
  const filtered = { ...second, where: and(second.where, drawCondition(random, second.scope)) }
  return {
    ...a.result,
    ...code`SELECT ${withTime(a.items, first.time)} ${rowsOf(first)} UNION ALL SELECT ${withTime(b.items, second.time)} ${rowsOf(filtered)}`,
    isTimed: first.isTimed && second.isTimed,
    holds: Math.max(first.holds, second.holds),
    inputs: [...first.inputs, ...second.inputs],
  }
}
