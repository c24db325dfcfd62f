import { code, drawCondition, drawExpression, type Expression, typed } from './expressions.ts'
import { DAY_MS, ROUND_COUNT } from './input.ts'
import { and, closedUntil, type Drawing, type From, listShapes } from './relation.ts'

/** Returns the smallest grace period with which no row may be late. */
export function graceFor({ disorderMs }: Drawing): number {
  return disorderMs === DAY_MS ? 2 * DAY_MS : disorderMs
}

export function canHold({ disorderMs }: Drawing, holds: number): boolean {
  return disorderMs < DAY_MS && holds < ROUND_COUNT - 1
}

const isColumn = ({ sql }: Expression) => /^\w+\.\w+$/.test(sql)

/** Picks a random join that is valid for the two inputs. Returns `undefined` if no join is valid. */
export function drawJoin(drawing: Drawing, left: From, right: From): From | undefined {
  const { random } = drawing
  const isWindowed = right.type === 'STREAM'
  if (left.windowBytes + right.windowBytes > 0 || (isWindowed && !(left.isTimed && right.isTimed))) return undefined
  const drawn = isWindowed ? random.shuffled(right.scope).slice(0, random.pick([1, 1, 1, 2])) : right.key
  // If the equalities name the key of the right side, the generated key columns have its order.
  const rightKey = right.scope.filter((column) => drawn.includes(column))
  const hasSameKey = left.key.map(({ type }) => type).join() === rightKey.map(({ type }) => type).join()
  const candidates = rightKey.map(({ type }) => left.scope.filter((column) => column.type === type))
  if (candidates.some(({ length }) => length === 0)) return undefined
  const leftKey =
    hasSameKey && isColumn(left.key[0]!) && random.chance(0.7)
      ? random.pick(left.joinedOn ?? [left.key])
      : candidates.map((columns) => drawExpression(random, left.scope, random.pick(columns)))
  if (new Set(leftKey.map(({ sql }) => sql)).size < leftKey.length) return undefined
  const isSame = (key: readonly Expression[] = []) => code`${key}`.sql === code`${leftKey}`.sql
  const isForeign = left.type === 'TABLE' && !(isColumn(left.key[0]!) && (left.joinedOn ?? [left.key]).some(isSame))
  if (isForeign && left.inputs.length > 1) return undefined

  const isOptional = isSame(left.optionalKey)
  let holds = Math.max(left.holds, right.holds)
  const kinds = [
    'INNER',
    'LEFT',
    ...(isForeign || left.type !== right.type ? [] : ['RIGHT', ...(isOptional && !isWindowed ? [] : ['FULL'])]),
  ]
  const kind = isWindowed && !canHold(drawing, holds) ? 'INNER' : random.pick(kinds)
  const scope = [...left.scope, ...right.scope]
  // A table cannot have two rows with one key, so nulls in the keys of a full join of tables are equal.
  const equals = { sql: '=', lite: kind === 'FULL' && !isWindowed ? 'IS' : '=' }
  let on = leftKey.map((one, index) => code`${one} ${equals} ${rightKey[index]!}`).reduce(and)
  if ((kind === 'INNER' || (kind === 'LEFT' && !isWindowed)) && random.chance(0.3))
    on = and(on, code`NOT ${drawCondition(random, scope)}`)
  let { time, roundTime, where } = left
  let within = ''
  if (isWindowed) {
    const [beforeMs, afterMs] = [random.pick([0, 1_000, 4_000]), random.pick([500, 4_000])]
    const graceMs = graceFor(drawing)
    within = ` WITHIN (${beforeMs} MILLISECONDS, ${afterMs} MILLISECONDS) GRACE PERIOD ${graceMs} MILLISECONDS`
    on = { ...on, lite: `${on.lite} AND ${right.time} BETWEEN ${time} - ${beforeMs} AND ${time} + ${afterMs}` }
    time = `MAX(COALESCE(${time}, 0), COALESCE(${right.time}, 0))`
    roundTime = code`COALESCE(${roundTime}, ${right.roundTime})`
    if (kind !== 'INNER') where = code`${roundTime} < ${closedUntil(++holds)}`
  }
  const isOnRightKey = right.inputs[0]!.source !== undefined && code`${rightKey}`.sql === code`${right.key}`.sql
  const isOnLeftKey = (left.joinedOn ?? [left.key]).some(isSame)
  const readsAgain = left.inputs.some(({ name }) => name === right.inputs[0]!.name)
  const shapes = listShapes(
    {
      'outer-join-returns-to-its-task': left.holdsInPlace && readsAgain && isOnRightKey && !isOnLeftKey,
      'join-with-table-of-query': left.type !== right.type && right.inputs[0]!.hasTopic,
    },
    left,
  )
  const keepsKey = isOptional && leftKey.every(isColumn)
  const key = rightKey.map(({ type, sql, lite }, index) => {
    const other = leftKey[index]!
    const name = kind === 'FULL' ? `ROWKEY${index === 0 ? '' : `_${index}`}` : isColumn(other) ? other.sql : sql
    const own = (keepsKey ? left.key[index]! : other).lite
    return typed(type, { sql: name, lite: `IIF(${isWindowed ? left.roundTime.lite : own} IS NULL, ${lite}, ${own})` })
  })
  return {
    ...left,
    ...code`${left} ${kind} JOIN ${right}${{ sql: within, lite: '' }} ON ${on}`,
    scope,
    time,
    roundTime,
    where,
    shapes,
    holdsInPlace:
      isWindowed && kind !== 'INNER' && isOnRightKey && isOnLeftKey && left.inputs.every(({ source }) => source),
    holds,
    key: isForeign ? left.key : key,
    optionalKey: isForeign ? [] : kind === 'LEFT' ? rightKey : kind === 'RIGHT' ? leftKey : [],
    joinedOn: isForeign ? [left.key] : [leftKey, rightKey],
    inputs: [...left.inputs, ...right.inputs],
  }
}
